"""The Java client beside wrk on the same three nodes, with 64 and with 5,000 calls at once. In turns, with ratios."""

import contextlib
import copy
import statistics
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from fill import fill
from generators import answer_of, tell
from machine import ended, run_client, start_client
from measure import load_of, median
from report import progress, table
from settling import settle
from subjects import Kvorum3
from turns import OPS, in_turns, ratios_of

CALLS = (64, 5000)
# Also beside 5,000 calls, which are to keep the rate of 64. So many connections would only slow wrk down.
WRK_CONNECTIONS = 64
JAVA = ("java", "-Xms512m", "-Xmx512m")
GENERATORS = Path(__file__).resolve().parents[1] / "client"
CLIENT_SOURCES = Path(__file__).resolve().parents[3] / "src" / "modules" / "client" / "src" / "main" / "java"


def run(context: Any) -> None:
    options = context.options
    cells = []
    with context.started(Kvorum3) as by_wrk:
        classes = compile_client(options.jar, context.stage.directory("client"))
        fill(by_wrk, options.keys, options.value_bytes, 256)
        settle(by_wrk, OPS, options)
        loads = [(load_of(options, op, calls), load_of(options, op, WRK_CONNECTIONS)) for op in OPS for calls in CALLS]
        # wrk asks one node. Where the nodes share their processors, three that coordinate cost more than one.
        for endpoints in (by_wrk.nodes, 1):
            with java_client(by_wrk, endpoints, classes) as by_java:
                settle(by_java, OPS, options)
                cells += [{**in_turns((by_java, by_wrk), both, options), "endpoints": endpoints} for both in loads]
            context.save({"cells": cells})
    show(cells)


def compile_client(jar: Path, classes: Path) -> Path:
    """Against the jar that is measured, which has all that the client needs."""
    progress("compiling the Java client")
    run_client(["javac", "-proc:none", "-d", classes, "-cp", jar, "-sourcepath", CLIENT_SOURCES, *GENERATORS.glob("*.java")], 300)
    return classes


def java_command(nodes: Any, main: str, endpoints: int, classes: Path) -> list[Any]:
    """Of a load generator that knows the first so many nodes."""
    urls = ",".join(nodes.url_of(i) for i in range(endpoints))
    return [*JAVA, "-cp", f"{classes}:{nodes.options.jar}", main, urls]


@contextlib.contextmanager
def running(command: list[Any]) -> Iterator[Any]:
    """A load generator that takes the commands of client/Loads.java, once it is connected."""
    with ended(start_client(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)) as generator:
        tell(generator, "connect")
        answer_of(generator)
        yield generator


@contextlib.contextmanager
def java_client(nodes: Any, endpoints: int, classes: Path) -> Iterator[Any]:
    """The same nodes, as a subject that the Java client loads through so many of them."""
    with running(java_command(nodes, "KvorumStore", endpoints, classes)) as generator:
        subject = copy.copy(nodes)
        vars(subject).update(name="Java client", load="java", generator=generator)
        yield subject


def show(cells: list[dict[str, Any]]) -> None:
    """Failures are part of the answer, so they are counted, and only the calls that succeeded make a rate."""
    rates, costs = [], []
    for cell in cells:
        java, wrk = zip(*cell["rounds"], strict=True)
        ratios = ratios_of(cell["rounds"], "good_per_second")
        load = [cell["op"], cell["endpoints"], cell["connections"]]
        good = [median(rounds, "good_per_second") for rounds in (java, wrk)]
        failed = [sum(each["failed"] for each in rounds) for rounds in (java, wrk)]
        rates.append([*load, *good, statistics.median(ratios), min(ratios), max(ratios), *failed])
        both = [median(rounds, name) for name in ("cpu_us", "p99_ms") for rounds in (java, wrk)]
        costs.append([*load, median(java, "client_cpu_us"), *both])
    headers = ["op", "endpoints", "at once", "requests/s", "wrk's", "ratio", "lowest", "highest", "failed", "wrk's"]
    table(f"The Java client, and wrk with {WRK_CONNECTIONS} connections, in turns: medians of the rounds", headers, rates)
    headers = ["op", "endpoints", "at once", "client's µs", "servers' µs", "with wrk", "p99 ms", "wrk's"]
    table("Processor time for a call, and latency: medians of the rounds", headers, costs)
