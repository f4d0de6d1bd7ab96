"""YCSB A to F, real values, conditional writes and locks: three nodes of Kvorum and of etcd, each by its own client."""

import contextlib
import functools
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import network
from machine import Failure
from report import progress
from settling import await_idle, compilers_first, until_compilers_rest
from subjects import Etcd3, Kvorum3
from ycsb_clients import Loaded, compiled, loaded
from ycsb_rows import Row, matching
from ycsb_tables import show_all, show_row


class KvorumDisk3(Kvorum3):
    name = "kvorum-disk-3"
    title = "Kvorum on disk, 3 nodes"
    prefix = "disk-"

    def command(self, index: int) -> list[Any]:
        return [*super().command(index), "--set", "storage.engine=disk"]


SUBJECTS = (Kvorum3, KvorumDisk3, Etcd3)
# There are many rows, so their rounds are shorter than those of other modes.
DEFAULTS = {"subjects": [Kvorum3.name, Etcd3.name], "keys": 10_000, "seconds": 3, "warmup": 1}
QUICK = {"keys": 200, "seconds": 0.3}
JAVA_OPTS = ["-Xmx2g"]
# In a quick run the optimizing compilers would only take time from the calls.
QUICK_FLAGS = ["-XX:TieredStopAtLevel=1"]
# Without these a profile blames the nearest safepoint.
PROFILE_FLAGS = ["-XX:+UnlockDiagnosticVMOptions", "-XX:+DebugNonSafepoints"]
# The first row also compiles what all rows share, so it may settle this many times as long.
FIRST_ROW_SETTLES = 6
# A client needs some seconds of reads to find out that it has come into a node's zone.
ARRIVAL_SECONDS = 8


def baseline(number: int, jar: Path) -> type[Kvorum3]:
    return type("Baseline", (Kvorum3,), {"name": f"baseline-{number}", "prefix": f"baseline{number}-", "jar": jar})


def run(context: Any) -> None:
    options = context.options
    rows = matching(options.only)
    flags = [*(QUICK_FLAGS if options.quick else []), *(PROFILE_FLAGS if options.profile else [])]
    results: list[dict[str, Any]] = []
    with context.started_together(kinds_of(options, flags), java_opts=JAVA_OPTS) as subjects, contextlib.ExitStack() as clients:
        stores = [clients.enter_context(loaded(subject, compiled(subject), flags)) for subject in subjects]
        for store in stores:
            prepare(store, rows, options)
        for row in rows:
            settle_seconds = options.settle * (FIRST_ROW_SETTLES if not results else 1)
            with in_zones(stores, row, options):
                cells = in_turns(stores, row, settle_seconds, options)
            results.append({"row": row.name, "figure": row.figure, "further_figures": row.further_figures, "cells": cells})
            context.save({"rows": results})
            show_row(results[-1])
            for subject, cell in zip(subjects, cells, strict=True):
                context.expect_alive(subject)
                if not any(each["calls"] for each in cell["rounds"]):
                    raise Failure(f"{subject.name}: no call of the row {row.name} succeeded")
    show_all(results)


def kinds_of(options: Any, flags: list[str]) -> list[Any]:
    """etcd comes last. A baseline does not get --node-flags, so the same jar as a baseline shows what they bring."""
    chosen = [kind for kind in SUBJECTS if kind.name in options.subjects]
    measured = [with_flags(kind, [*flags, *options.node_flags]) for kind in chosen if kind is not Etcd3]
    baselines = [with_flags(baseline(number, jar), flags) for number, jar in enumerate(options.baseline or [], 1)]
    return [*measured, *baselines, *([Etcd3] if Etcd3 in chosen else [])]


def with_flags(kind: type, flags: list[str]) -> type:
    return type(kind.__name__, (kind,), {"flags": flags})


def prepare(store: Loaded, rows: list[Row], options: Any) -> None:
    """Writes the keys, and shows the compilers every row: a later row would otherwise make them discard what they had compiled."""
    progress(f"{store.name}: writing the keys")
    # The first recording of a JVM discards compiled code too, so it comes before the warm-up.
    with profiled([store], "start", options):
        for row in (each for measured in rows for each in measured.warm_ups()):
            store.prepare(row, options.keys)
            if not options.quick:
                store.run(row, options.warmup)


@contextlib.contextmanager
def in_zones(stores: list[Loaded], row: Row, options: Any) -> Iterator[None]:
    with contextlib.ExitStack() as zones:
        for store in stores if row.zone and options.round_trip_ms else []:
            zones.enter_context(network.sharing_zone(store.port_in_zone(row)))
            if not options.quick:
                store.run(row, ARRIVAL_SECONDS)
        yield


def in_turns(stores: list[Loaded], row: Row, settle_seconds: int, options: Any) -> list[dict[str, Any]]:
    """The stores also take turns in being the first."""
    cells = {store: cell_of(store, [] if options.quick else warm_up(store, row, settle_seconds, options)) for store in stores}
    fsyncs = {store: store.store.fsyncs() for store in stores if row.workload in ("put", "cas", "counter", "rate", "free-lock", "lock")}
    with profiled(stores, row.name, options):
        for number in range(options.rounds):
            first = number % len(stores)
            for store in stores[first:] + stores[:first]:
                others = [server for other in stores if other is not store for server in other.store.servers]
                store.before_turn()
                if not options.quick:
                    await_idle(others)
                cells[store]["rounds"].append(store.measure(row, options.seconds, others))
    for store, before in fsyncs.items():
        if store.store.fsyncs() == before:
            raise Failure(f"{store.name} forced no write of the row {row.name} to disk")
    return list(cells.values())


def warm_up(store: Loaded, row: Row, most_seconds: int, options: Any) -> list[dict[str, Any]]:
    rounds: list[dict[str, Any]] = []

    def run_slice(load: Row) -> None:
        rounds.append(store.run(load, options.warmup))

    with compilers_first(store.processes):
        for load in row.warm_ups():
            progress(f"{store.name}: warming up with {load.name}, for at most {most_seconds} s")
            until_compilers_rest(store.name, store.processes, functools.partial(run_slice, load), most_seconds)
    return rounds


def cell_of(store: Loaded, warm_up_rounds: list[dict[str, Any]]) -> dict[str, Any]:
    return {"subject": store.name, "warm_up": warm_up_rounds, "rounds": []}


@contextlib.contextmanager
def profiled(stores: list[Loaded], name: str, options: Any) -> Iterator[None]:
    with contextlib.ExitStack() as recordings:
        for store in stores if options.profile else []:
            recordings.enter_context(store.profiled(options.out / "profiles", name))
        yield
