"""The processor time of a request beside that of other builds of Kvorum, to a percent or two.

A shared machine changes its speed from one second to the next by more than the difference that is looked for. So all builds are
loaded at once, and their servers take turns on one core, a few milliseconds each.
"""

import contextlib
import dataclasses
import os
import statistics
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from fill import fill
from generators import with_its_keys, wrk_command, wrk_result
from machine import Failure, ended, start_client
from measure import load_of
from report import progress, table
from subjects import Kvorum1, Kvorum3

CONNECTIONS = 64
OPS = ("PUT", "GET")
# Where a conditional write runs depends on the node that gets it, so every node gets these.
AT_EVERY_NODE = ("CREATE", "ADD_TO_ONE")
ALL_OPS = (*OPS, *AT_EVERY_NODE)
# A snapshot would fall into the round of one build and not of the other.
SETTINGS = ["snapshot.intervalSeconds=86400"]
# The JVMs have settled when their compilers take less than this share of their time.
COMPILING = 0.05
MOST_WARMUPS = 200
NICE = 6
FIGURES = ["µs", "other's", "ratio", "lowest", "highest"]


def run(context: Any) -> None:
    options = context.options
    jars = jars_of(options)
    cells: list[dict[str, Any]] = []
    for kind in (kind for kind in (Kvorum1, Kvorum3) if kind.name in options.subjects):
        given = [{"jar": jar, "prefix": f"build{i}-", "settings": SETTINGS} for i, jar in enumerate(jars)]
        kinds = [type(kind.__name__, (kind,), each) for each in given]
        starts = [one_start(context, kinds, number) for number in range(options.starts)]
        cells += [{"subject": kind.name, "op": op, "cpu_us": [each for start in starts for each in start[op]]} for op in options.ops]
        context.save({"jars": [str(jar) for jar in jars], "cells": cells})
    show(cells, jars)


def jars_of(options: Any) -> list[Path]:
    """The one that is measured comes first."""
    return [options.jar, *(options.baseline or [options.jar])]


def one_start(context: Any, kinds: list[Any], number: int) -> dict[str, list[list[float]]]:
    """For each operation and round the microseconds of a request, in the order of the kinds."""
    options = context.options
    # The builds take turns in being the first to start.
    order = [(number + i) % len(kinds) for i in range(len(kinds))]
    measured: dict[str, list[list[float]]] = {op: [] for op in options.ops}
    with context.started_together([kinds[i] for i in order]) as subjects:
        for subject in subjects:
            fill(subject, options.keys, options.value_bytes, 256)
        # In a quick run the compilers never rest, and those of many JVMs would leave no time to requests.
        if not options.quick:
            favour_compilers(subjects)
        settle(subjects, options, options.ops)
        with contextlib.nullcontext() if options.quick else on_one_core(subjects):
            for op in options.ops * options.rounds:
                found = costs(subjects, load_of(options, op, CONNECTIONS), options.seconds)
                measured[op].append([found[order.index(i)] for i in range(len(kinds))])
                told = ", ".join(f"{kind.name} {us:.2f} µs" for kind, us in zip(kinds, measured[op][-1], strict=True))
                progress(f"start {number + 1}, {op}: {told}")
    return measured


def favour_compilers(subjects: list[Any]) -> None:
    """They get the processors first, and so rest sooner. It bends no processor time, but would bend requests a second."""
    for subject in subjects:
        for thread in threads(subject):
            with contextlib.suppress(OSError):
                if not is_compiler(thread):
                    os.setpriority(os.PRIO_PROCESS, int(thread.name), NICE)


def settle(subjects: list[Any], options: Any, ops: Sequence[str] = OPS) -> None:
    """Until its compilers rest, a JVM differs from its twin by a third."""
    for _ in range(1 if options.quick else MOST_WARMUPS):
        before = [(compiling_seconds(subject), all_seconds(subject)) for subject in subjects]
        for op in ops:
            load_all(subjects, load_of(options, op, CONNECTIONS), options.warmup)
        share = max(
            (compiling_seconds(subject) - compiled) / (all_seconds(subject) - used)
            for subject, (compiled, used) in zip(subjects, before, strict=True)
        )
        progress(f"compilers take up to {share:.0%}")
        if share < COMPILING:
            return
    progress("the compilers do not rest yet, so the figures are rough: leave out --quick, or raise --warmup")


@contextlib.contextmanager
def on_one_core(subjects: list[Any]) -> Iterator[None]:
    """The load generators get the other cores, if there are any."""
    cores = os.sched_getaffinity(0)
    for subject in subjects:
        for thread in threads(subject):
            with contextlib.suppress(OSError):
                os.sched_setaffinity(int(thread.name), {max(cores)})
    os.sched_setaffinity(0, cores - {max(cores)} or cores)
    try:
        yield
    finally:
        os.sched_setaffinity(0, cores)


def load_all(subjects: list[Any], load: Any, seconds: int) -> list[list[dict[str, Any]]]:
    """For each subject the results of its load generators."""
    with contextlib.ExitStack() as running:
        clients = [
            [running.enter_context(ended(start_client(command, stdout=subprocess.PIPE))) for command in commands_of(subject, load, seconds)]
            for subject in subjects
        ]
        return [[wrk_result(client.communicate(timeout=seconds + 60)[0], load) for client in each] for each in clients]


def commands_of(subject: Any, load: Any, seconds: int) -> list[list[Any]]:
    nodes = len(subject.servers) if load.op in AT_EVERY_NODE else 1
    share = dataclasses.replace(load, connections=load.connections // nodes)
    return [wrk_command(subject, with_its_keys(share), seconds, 1, subject.url_of(node)) for node in range(nodes)]


def costs(subjects: list[Any], load: Any, seconds: int) -> list[float]:
    """Microseconds of all servers of each for a request, without the compilers, whose work ends and is no request's."""
    before = [all_seconds(subject) - compiling_seconds(subject) for subject in subjects]
    found = []
    for subject, results, began in zip(subjects, load_all(subjects, load, seconds), before, strict=True):
        for result in results:
            if result["failed"] > 0 or result["requests"] == 0:
                failed = f"{result['failed']} of {result['requests']} requests failed {result['failures']}"
                raise Failure(f"{subject.jar or subject.name}: {failed}")
        requests = sum(result["requests"] for result in results)
        found.append(1e6 * (all_seconds(subject) - compiling_seconds(subject) - began) / requests)
    return found


def threads(subject: Any) -> list[Path]:
    return [thread for server in subject.servers for thread in Path(f"/proc/{server.pid}/task").iterdir()]


def is_compiler(thread: Path) -> bool:
    return "CompilerThre" in (thread / "comm").read_text()


def all_seconds(subject: Any) -> float:
    """By the clock that Linux keeps of each process: the ticks in /proc are a percent of a round each."""
    return sum(time.clock_gettime(~server.pid << 3 | 2) for server in subject.servers)


def compiling_seconds(subject: Any) -> float:
    nanos = 0
    for thread in threads(subject):
        with contextlib.suppress(OSError):
            if is_compiler(thread):
                nanos += int((thread / "schedstat").read_text().split()[0])
    return nanos / 1e9


def beside(rounds: list[list[float]], other: int) -> list[float | str]:
    """The FIGURES of the first of each round beside another one."""
    ratios = [each[0] / each[other] for each in rounds]
    medians = [statistics.median(each[build] for each in rounds) for build in (0, other)]
    return [*medians, *(f"{ratio:.3f}" for ratio in (statistics.median(ratios), min(ratios), max(ratios)))]


def show(cells: list[dict[str, Any]], jars: list[Path]) -> None:
    rows = [
        [f"{cell['subject']} beside {jar.name}", cell["op"], *beside(cell["cpu_us"], i)]
        for cell in cells
        for i, jar in enumerate(jars[1:], start=1)
    ]
    table("Processor time of all servers for a request: medians of the rounds", ["builds", "op", *FIGURES], rows)
