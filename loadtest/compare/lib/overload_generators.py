"""The processes that offer the load of the mode overload.

A generator takes the arguments URLS CLIENTS OP PREFIX, and answers each line on its input with one of JSON. The line "RATE CALLERS" is a
step of one second. In it, RATE calls begin whether or not earlier ones have ended, or so many CALLERS wait for each result.

The answer lists all steps so far. Each has the time when it `began`, and the successes that were `completed` during it. Its other counts
are of the calls that it `offered`: `timely` and `late` successes, `failed NAME` for each error, and the functions of `once` that `ran`.

With the op `hold`, a generator takes five locks instead, and answers whether it still holds each.
"""

import contextlib
import dataclasses
import json
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from client import JAVA
from features_callers import Caller, Workshop
from machine import Failure
from subjects import Etcd

SOURCES = Path(__file__).resolve().parents[1] / "overload"
# A client may queue a minute of calls. The optimizing compiler would take the processors from the nodes in each cell anew.
JAVA_FLAGS = ("-Xmx2g", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1")

Step = dict[str, float]


@dataclasses.dataclass(frozen=True)
class Source:
    """Where the load of a cell comes from. So many `callers` measure the capacity."""

    name: str
    language: str
    clients: int
    callers: int
    ops: tuple[str, ...] = ("put", "add", "once", "lock")
    is_plain: bool = False
    is_beside_etcd: bool = False

    def quiet(self) -> "Source":
        return dataclasses.replace(self, clients=1, is_plain=False)


class Generator(Caller):
    def tell(self, rate: int = 0, callers: int = 0) -> list[Any]:
        assert self.process
        with contextlib.suppress(BrokenPipeError):
            print(rate, callers, file=self.process.stdin, flush=True)
        line = next(self.answers, None)
        if line is None:
            raise Failure(f"the load generator {self.name} ended; its last lines:\n{self.end_of_log()}")
        return list(json.loads(line))


def program(store: Any, source: Source, workshop: Workshop, arguments: list[Any]) -> list[Any]:
    if isinstance(store, Etcd):
        return java("EtcdLoad", str(store.options.ycsb / "jetcd" / "*"), workshop) + arguments
    if source.language == "java":
        return java("KvorumLoad", workshop.class_path(store.source), workshop) + arguments
    clients = store.source.checkout / "src/clients"
    if source.language == "python":
        return ["env", f"PYTHONPATH={clients / 'python'}", workshop.libraries / "python/bin/python", SOURCES / "generator.py", *arguments]
    return ["node", SOURCES / "generator.mjs", *arguments, *([] if source.is_plain else [clients / "javascript/src/node.js"])]


def java(main: str, class_path: str, workshop: Workshop) -> list[Any]:
    classes = workshop.compiled(main, [SOURCES / "Generator.java", SOURCES / f"{main}.java"], class_path)
    return [*JAVA, *JAVA_FLAGS, "-cp", f"{classes}:{class_path}", main]


@contextlib.contextmanager
def generating(store: Any, source: Source, op: str, workshop: Workshop) -> Iterator[Generator]:
    """A new process, so that no call of one cell is left for the next."""
    urls = store.url if isinstance(store, Etcd) else ",".join(map(store.url_of, range(store.nodes)))
    name = f"{source.name}-{op}-{uuid.uuid4().hex[:8]}"
    command = program(store, source, workshop, [urls, source.clients, op, f"{name}:"])
    generator = store.stage.start(Generator(name, command, store.stage.root))
    try:
        yield generator
    finally:
        generator.kill()
