"""Builds and runs the load generator that uses the Java client."""

import contextlib
import copy
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from generators import answer_of, tell
from machine import ended, run_client, start_client
from report import progress

# The time of a compiler thread that has ended could not be told from that of the calls. Nodes keep both of theirs anyway.
JAVA = ("java", "-Xms512m", "-Xmx512m", "-XX:-UseDynamicNumberOfCompilerThreads")
GENERATORS = Path(__file__).resolve().parents[1] / "client"
CLIENT_MODULE = Path("src/modules/client/src/main/java")
CLIENT_SOURCES = Path(__file__).resolve().parents[3] / CLIENT_MODULE


def client_of(store: Any) -> tuple[Path, Path]:
    """The jar and the sources of a store's client. A baseline that lies in the target folder of its checkout brings its own."""
    if store.jar and (sources := store.jar.parent.parent / CLIENT_MODULE).is_dir():
        progress(f"{store.name}: with the client in {sources}")
        return store.jar, sources
    return store.options.jar, CLIENT_SOURCES


def compile_client(jar: Path, classes: Path, sources: Path = CLIENT_SOURCES) -> Path:
    """Against the jar that is measured, which has all that the client needs."""
    progress("compiling the Java client")
    run_client(["javac", "-proc:none", "-d", classes, "-cp", jar, "-sourcepath", sources, *GENERATORS.glob("*.java")], 300)
    return classes


def java_command(nodes: Any, main: str, endpoints: int, classes: Path, jar: Path | None = None) -> list[Any]:
    """Of a load generator that knows the first so many nodes."""
    urls = ",".join(nodes.url_of(i) for i in range(endpoints))
    return [*JAVA, "-cp", f"{classes}:{jar or nodes.options.jar}", main, urls]


@contextlib.contextmanager
def running(command: list[Any]) -> Iterator[Any]:
    """A load generator that takes the commands of client/Loads.java, once it is connected."""
    with ended(start_client(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)) as generator:
        tell(generator, "connect")
        answer_of(generator)
        yield generator


@contextlib.contextmanager
def java_client(nodes: Any, endpoints: int, classes: Path, jar: Path | None = None) -> Iterator[Any]:
    """The same nodes, as a subject that the Java client loads through so many of them."""
    with running(java_command(nodes, "KvorumStore", endpoints, classes, jar)) as generator:
        subject = copy.copy(nodes)
        vars(subject).update(name="Java client", load="java", generator=generator)
        yield subject
