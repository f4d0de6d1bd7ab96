"""New nodes by plain `java -jar`: the processor time and the wall time until their first PUT is answered."""

import itertools
import statistics
import time
import urllib.request
from pathlib import Path
from typing import Any

from builds import all_seconds, compiling_seconds
from report import progress, table
from subjects import Kvorum, Kvorum1, Kvorum3, get

DEFAULTS = {"starts": 3}


class Plain(Kvorum):
    """Nodes without jvm.options. Their logs tell when they are ready, because probes would add to their work."""

    def jvm(self) -> list[str]:
        return ["java", *self.options.java_opts]

    def await_ready(self) -> None:
        for server in self.servers:
            self.await_answer(server, lambda log=server.log: b" is ready at " in log.read_bytes())

    def version(self) -> str:
        return "not asked"


class Plain1(Plain, Kvorum1):
    pass


class Plain3(Plain, Kvorum3):
    pass


SUBJECTS = (Plain1, Plain3)


def run(context: Any) -> None:
    options = context.options
    jars = [options.jar, *(options.baseline or [])]
    results = {}
    for kind in (kind for kind in SUBJECTS if kind.name in options.subjects):
        starts: list[list[dict[str, float]]] = [[] for _ in jars]
        # The jars take turns in being the first.
        for number, place in itertools.product(range(options.starts), range(len(jars))):
            turn = (number + place) % len(jars)
            starts[turn].append(one_start(context, kind, jars[turn]))
        results[kind.name] = starts
        context.save({"jars": [str(jar) for jar in jars], "starts": results})
        show(kind.title, *starts)


def one_start(context: Any, kind: type, jar: Path) -> dict[str, float]:
    began = time.monotonic()
    with context.started(kind, java_opts=(), jar=jar) as nodes:
        put = urllib.request.Request(f"{nodes.url}/kv/key", b'{"value":1}', {"Content-Type": "application/json"}, method="PUT")
        attempts = 0

        def is_written() -> bool:
            nonlocal attempts
            attempts += 1
            return bool(get(put, seconds=30))

        nodes.await_answer(nodes.servers[0], is_written)
        figures = {
            "processor s": all_seconds(nodes),
            "of these in JIT compilers": compiling_seconds(nodes),
            "wall s": time.monotonic() - began,
            "PUTs sent": attempts,
        }
        progress(f"{jar}: {figures['processor s']:.1f} processor seconds")
        return figures


def show(title: str, measured: list[dict[str, float]], *baselines: list[dict[str, float]]) -> None:
    headers = ["figure", "this jar"]
    rows: dict[str, list[float | None]] = {name: [statistics.median(start[name] for start in measured)] for name in measured[0]}
    for number, baseline in enumerate(baselines, 1):
        headers += [f"baseline-{number}", "ratio"]
        for name, row in rows.items():
            ratios = [ours[name] / theirs[name] for ours, theirs in zip(measured, baseline, strict=True) if theirs[name]]
            row += [statistics.median(start[name] for start in baseline), statistics.median(ratios) if ratios else None]
    table(f"{title}, until the first PUT is answered: medians of the starts", headers, [[name, *row] for name, row in rows.items()])
