"""Three nodes of Kvorum, etcd and Cassandra, each loaded by its own client. In turns, with ratios."""

import contextlib
import itertools
import statistics
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cassandra import Cassandra3
from client import CLIENT_MODULE, CLIENT_SOURCES, compile_client, java_client, running
from fill import fill
from machine import Failure, Window
from measure import load_of, measure_once, median
from report import progress, table
from settling import compiling, processes_of, settle
from subjects import Etcd3, Kvorum3


class KvorumDisk3(Kvorum3):
    name = "kvorum-disk-3"
    title = "Kvorum on disk, 3 nodes"
    prefix = "disk-"

    def command(self, index: int) -> list[Any]:
        return [*super().command(index), "--set", "storage.engine=disk"]


# The ratios are those of the first to each of the others.
SUBJECTS = (Kvorum3, KvorumDisk3, Etcd3, Cassandra3)
OPS = ("PUT", "GET", "CREATE", "ADD_TO_ONE")
# Cassandra has only the first group.
GROUPS = (("PUT", "GET", "CREATE"), ("ADD_TO_ONE",))
CALLS = 64
# As much as a Cassandra node has. The conditional inserts of a run are millions of keys.
JAVA_OPTS = ["-Xmx3g"]
# Servers are idle when together they take less than this share of a core. Those that never are get no more than some seconds.
IDLE_CPU = 0.15
IDLE_PROBE_SECONDS = 0.5
MOST_IDLE_PROBES = 10


def run(context: Any) -> None:
    options = context.options
    kinds = [kind for kind in SUBJECTS if kind.name in options.subjects]
    kinds += [baseline(number, jar) for number, jar in enumerate(options.baseline or [], 1)]
    cells: dict[tuple[str, str], dict[str, Any]] = {}
    with context.started_together(kinds, java_opts=JAVA_OPTS) as stores, contextlib.ExitStack() as clients:
        subjects = [clients.enter_context(by_own_client(store)) for store in stores]
        for subject in subjects:
            if {"PUT", "GET"} & set(options.ops):
                fill(subject, options.keys, options.value_bytes, CALLS)
        for ops in ([op for op in options.ops if op in group] for group in GROUPS):
            able = [subject for subject in subjects if ops and not (isinstance(subject, Cassandra3) and ops[0] not in GROUPS[0])]
            for subject in able:
                settle(subject, tuple(ops), options)
            for op, number in itertools.product(ops, range(options.rounds)):
                for subject, figures in zip(able, one_round(able, op, number, options), strict=True):
                    cells.setdefault((op, subject.name), {"subject": subject.name, "op": op, "rounds": []})["rounds"].append(figures)
                context.save({"cells": list(cells.values())})
    if not cells:
        raise Failure(f"{Cassandra3.name} has only {', '.join(GROUPS[0])}: name other --ops or --subjects")
    show(list(cells.values()))


def baseline(number: int, jar: Path) -> type[Kvorum3]:
    return type("Baseline", (Kvorum3,), {"name": f"baseline-{number}", "prefix": f"baseline{number}-", "jar": jar})


def client_of(store: Any) -> tuple[Path, Path]:
    """The jar and the sources of a store's client. A baseline that lies in the target folder of its checkout brings its own."""
    if store.jar and (sources := store.jar.parent.parent / CLIENT_MODULE).is_dir():
        progress(f"{store.name}: with the client in {sources}")
        return store.jar, sources
    return store.options.jar, CLIENT_SOURCES


@contextlib.contextmanager
def by_own_client(store: Any) -> Iterator[Any]:
    if isinstance(store, Kvorum3):
        jar, sources = client_of(store)
        classes = compile_client(jar, store.stage.directory(f"{store.prefix}client"), sources)
        with java_client(store, store.nodes, classes, jar) as subject:
            subject.name = store.name
            yield subject
    elif isinstance(store, Cassandra3):
        with running(store.driver_command(store.nodes)) as generator:
            vars(store).update(generator=generator)
            yield store
    else:
        yield store


def await_idle(servers: list[Any]) -> None:
    """What a store has put off, such as a compaction or a snapshot, is done in nobody's turn."""
    for _ in range(MOST_IDLE_PROBES):
        window = Window(servers)
        time.sleep(IDLE_PROBE_SECONDS)
        if window.close()["cpu"] < IDLE_CPU:
            return


def one_round(subjects: list[Any], op: str, number: int, options: Any) -> list[dict[str, Any]]:
    """The stores take turns in being the first. The figures are in the order of the subjects."""
    measured = {}
    for i in ((number + place) % len(subjects) for place in range(len(subjects))):
        subject = subjects[i]
        progress(f"{subject.name}: {op}, {number + 1} of {options.rounds}")
        others = [server for other in subjects if other is not subject for server in other.servers]
        await_idle(others)
        beside = Window(others)
        with compiling(processes_of(subject)) as found:
            cell = measure_once(subject, load_of(options, op, CALLS), options)
        measured[i] = {**cell, **found, "others_cpu": beside.close()["cpu"]}
    return [measured[i] for i in range(len(subjects))]


def show(cells: list[dict[str, Any]]) -> None:
    """Only calls that succeeded make a rate. Failures are counted, and any other flaw of a round makes its cell invalid."""
    rates, costs = [], []
    for cell in cells:
        rounds, what = cell["rounds"], [cell["subject"], cell["op"]]
        first = next(each for each in cells if each["op"] == cell["op"])
        flaw = flaw_of(cell)
        if flaw:
            rates.append([*what, f"invalid: {flaw}", *[""] * 5])
            continue
        spread: list[float | None] = [None] * 3
        if cell is not first and not flaw_of(first):
            ratios = [ours["good_per_second"] / other["good_per_second"] for ours, other in zip(first["rounds"], rounds, strict=True)]
            spread = [statistics.median(ratios), min(ratios), max(ratios)]
        rates.append([*what, median(rounds, "good_per_second"), *spread, median(rounds, "p99_ms"), sum(each["failed"] for each in rounds)])
        costs.append([*what, *(median(rounds, name) for name in ("cpu_us", "compiling_percent", "others_cpu", "stolen_percent"))])
    headers = ["store", "op", "requests/s", f"ratio of {cells[0]['subject']}", "lowest", "highest", "p99 ms", "failed"]
    table(f"Each store by its own client, {CALLS} calls at once, in turns: medians of the rounds", headers, rates)
    headers = ["store", "op", "servers' µs", "compiling %", "other stores' CPU", "stolen %"]
    table("Processor time for a request, and what else took the processors: medians of the rounds", headers, costs)


def flaw_of(cell: dict[str, Any]) -> str | None:
    flawed = (each for each in cell["rounds"] if each["invalid"] and (each["failed"] == 0 or each["good_per_second"] == 0))
    return next((each["invalid"] for each in flawed), None)
