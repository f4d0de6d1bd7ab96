"""Loads a store and its client until their JIT compilers rest. On a slow machine that takes three nodes some minutes."""

import contextlib
import os
import time
import types
from collections.abc import Callable, Iterator
from typing import Any

import builds
from machine import Window
from measure import load_of, warm
from report import progress

CALLS = 64
# Code that runs once for each batch becomes hot late, so one quiet slice is often followed by busy ones.
QUIET_SLICES = 5
# Servers are idle when together they take less than this share of a core. Those that never are get no more than some seconds.
IDLE_CPU = 0.15
IDLE_PROBE_SECONDS = 0.5
MOST_IDLE_PROBES = 10


def processes_of(subject: Any) -> Any:
    """Its servers and a client that keeps running, as builds.py takes them."""
    return types.SimpleNamespace(servers=[*subject.servers, *([subject.generator] if subject.load == "java" else [])])


@contextlib.contextmanager
def compilers_first(processes: Any) -> Iterator[None]:
    """Among hundreds of busy threads a compiler would get so little time that it seems to rest."""
    builds.favour_compilers([processes])
    yield
    # Only root may take that back. For anybody else the servers and their client stay equal among themselves.
    for thread in builds.threads(processes):
        with contextlib.suppress(OSError):
            os.setpriority(os.PRIO_PROCESS, int(thread.name), os.nice(0))


def settle(subject: Any, ops: tuple[str, ...], options: Any) -> None:
    """Sends all kinds of request until the compilers rest, for at most as long as other modes settle."""
    processes = processes_of(subject)

    def send_all() -> None:
        for op in ops:
            warm(subject, load_of(options, op, CALLS), options.warmup)

    with compilers_first(processes) if subject.load != "etcd" else contextlib.nullcontext():
        until_compilers_rest(subject.name, processes, send_all, options.settle * subject.nodes * len(ops))


def await_idle(servers: list[Any]) -> None:
    """What a store has put off, such as a compaction or a snapshot, is done in nobody's turn."""
    for _ in range(MOST_IDLE_PROBES):
        window = Window(servers)
        time.sleep(IDLE_PROBE_SECONDS)
        if window.close()["cpu"] < IDLE_CPU:
            return


def until_compilers_rest(name: str, processes: Any, load: Callable[[], None], most_seconds: float) -> None:
    """Repeats a slice of load."""
    deadline = time.monotonic() + most_seconds
    quiet = 0
    while True:
        with compiling(processes) as found:
            load()
        progress(f"{name}: compilers take {found['compiling_percent']:.0f}%")
        quiet = quiet + 1 if found["compiling_percent"] < 100 * builds.COMPILING else 0
        if quiet == QUIET_SLICES:
            return
        if time.monotonic() > deadline:
            progress(f"{name}: the compilers do not rest yet, so its figures are too low: raise --settle")
            return


@contextlib.contextmanager
def compiling(processes: Any) -> Iterator[dict[str, float]]:
    """After the block, the share of their processor time that went to compilers."""
    compiled, used = builds.compiling_seconds(processes), builds.all_seconds(processes)
    found: dict[str, float] = {}
    yield found
    found["compiling_percent"] = 100 * (builds.compiling_seconds(processes) - compiled) / (builds.all_seconds(processes) - used)
