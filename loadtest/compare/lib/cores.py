"""What more event loops bring, and how much of a node's work stays on its home loop."""

import contextlib
import os
import statistics
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import builds
from fill import fill
from machine import Failure
from measure import load_of, median
from report import progress, table
from subjects import Kvorum1, Kvorum3, metric

# Below this a node keeps one loop by itself, and there are no cores to share out.
LEAST_PROCESSORS = 4
CONNECTIONS = (64, 512)


def run(context: Any) -> None:
    options = context.options
    servers, generators = halves()
    cells: list[dict[str, Any]] = []
    for kind in (kind for kind in (Kvorum1, Kvorum3) if kind.name in options.subjects):
        with context.started_together([with_loops(kind, loops) for loops in options.loops]) as subjects:
            for subject in subjects:
                fill(subject, options.keys, options.value_bytes, 256)
            builds.settle(subjects, options)
            with pinned(subjects, servers, generators):
                # One thread of wrk does not fill more than about two loops.
                wrks = len(generators) if generators != servers else 1
                for load in (load_of(options, op, max(1, total // wrks)) for op in builds.OPS for total in CONNECTIONS):
                    rounds = [one_round(subjects, load, wrks, number, options) for number in range(options.rounds)]
                    cells.append({"subject": kind.name, "op": load.op, "connections": load.connections * wrks, "rounds": rounds})
                    context.save({"loops": options.loops, "cells": cells})
    show(cells, options.loops)


def with_loops(kind: Any, loops: int) -> Any:
    """Without a line of log for each request, which one thread writes for all loops."""
    settings = [*builds.SETTINGS, f"node.eventLoops={loops}", "log.requests=errors"]
    return type(kind.__name__, (kind,), {"name": f"{kind.name} with {loops} loops", "prefix": f"loops{loops}-", "settings": settings})


def halves() -> tuple[set[int], set[int]]:
    """The processors of the servers and those of wrk, whole cores each. On a small machine both get all."""
    allowed = os.sched_getaffinity(0)
    cores: dict[str, set[int]] = {}
    for processor in sorted(allowed):
        siblings = Path(f"/sys/devices/system/cpu/cpu{processor}/topology/thread_siblings_list")
        cores.setdefault(siblings.read_text() if siblings.exists() else str(processor), set()).add(processor)
    if len(allowed) < LEAST_PROCESSORS or len(cores) == 1:
        return allowed, allowed
    servers = {processor for core in list(cores.values())[: (len(cores) + 1) // 2] for processor in core}
    return servers, allowed - servers


@contextlib.contextmanager
def pinned(subjects: list[Any], servers: set[int], generators: set[int]) -> Iterator[None]:
    allowed = os.sched_getaffinity(0)
    for thread in (thread for subject in subjects for thread in builds.threads(subject)):
        with contextlib.suppress(OSError):
            os.sched_setaffinity(int(thread.name), servers)
    os.sched_setaffinity(0, generators)
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


def one_round(subjects: list[Any], load: Any, wrks: int, number: int, options: Any) -> list[dict[str, float]]:
    """The subjects take turns in being the first. The figures are in the order of the subjects."""
    measured = {}
    for i in ((number + place) % len(subjects) for place in range(len(subjects))):
        progress(f"{subjects[i].name}: {load.op} at {load.connections * wrks} connections, {number + 1} of {options.rounds}")
        measured[i] = turn(subjects[i], load, wrks, options.seconds)
    return [measured[i] for i in range(len(subjects))]


def turn(subject: Any, load: Any, wrks: int, seconds: int) -> dict[str, float]:
    home, used, began = home_seconds(subject), working_seconds(subject), time.monotonic()
    results = [result for (result,) in builds.load_all([subject] * wrks, load, seconds)]
    elapsed, used = time.monotonic() - began, working_seconds(subject) - used
    homes = [after - before for before, after in zip(home, home_seconds(subject), strict=True)]
    if any(result["failed"] > 0 or result["requests"] == 0 for result in results):
        raise Failure(f"{subject.name}: requests failed: {[result['failures'] for result in results]}")
    return {
        "per_second": sum(result["requests_per_second"] for result in results),
        "cpu_us": 1e6 * used / sum(result["requests"] for result in results),
        "home_share": sum(homes) / used,
        "home_busy": max(homes) / elapsed,
    }


def working_seconds(subject: Any) -> float:
    return builds.all_seconds(subject) - builds.compiling_seconds(subject)


def home_seconds(subject: Any) -> list[float]:
    """Of each node."""
    scraped = (subject.ask(f"{subject.url_of(i)}/metrics", seconds=30) for i in range(subject.nodes))
    return [metric(metrics, "kvorum_loop_cpu_seconds_total", loop="home") for metrics in scraped]


def show(cells: list[dict[str, Any]], loops: list[int]) -> None:
    rows = []
    for cell in cells:
        for i, count in enumerate(loops):
            own = [each[i] for each in cell["rounds"]]
            ratio = statistics.median(each[i]["per_second"] / each[0]["per_second"] for each in cell["rounds"])
            figures = [median(own, name) for name in ("cpu_us", "home_share", "home_busy")]
            rows.append([cell["subject"], cell["op"], cell["connections"], count, median(own, "per_second"), ratio, *figures])
    headers = ["store", "op", "connections", "loops", "requests/s", "ratio", "servers' µs", "home's share", "home busy"]
    table("The same nodes with more event loops, in turns: medians of the rounds", headers, rows)
