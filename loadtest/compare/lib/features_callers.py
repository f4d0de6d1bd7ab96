"""The processes that make the calls of the mode features: one for each client of each store.

A caller answers each line of JSON on its input with another. `prepare` names a call and its arguments. `seconds` repeats that call for so
long, at least once, and is answered with the number of `calls` and their `median_seconds`. Either may be answered with a `failure`.
"""

import dataclasses
import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

from client import CLIENT_MODULE, JAVA
from features_rows import Row
from features_stores import EtcdStore, KvorumStore, Store
from features_values import value_of
from machine import Failure, Server, lines_of, run_client, start_client
from report import progress
from subjects import Kvorum

CALLERS = Path(__file__).resolve().parents[1] / "features"
LAUNCHER = Path("src/main/distribution/bin/kvorum")
SILENCE_SECONDS = 600
JAVAC = ("javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-encoding", "UTF-8")
# The client of Valkey that a user of each interface would take.
VALKEY_CLIENTS = {
    "python": "redis-py",
    "http": "redis-py",
    "asyncio": "redis-asyncio",
    "javascript": "ioredis",
    "java": "jedis",
    "vertx": "jedis",
    "bus": "jedis",
    "express": "connect-redis",
    "django": "django-cache",
}
JAVA_CLIENTS = ("java", "vertx", "bus", "jedis")
NODE_CLIENTS = ("javascript", "ioredis", "express", "connect-redis")


class CallFailed(Exception):
    """The caller lives on, and can measure other rows."""


@dataclasses.dataclass(frozen=True)
class Build:
    """A jar of Kvorum, and the checkout that has its clients."""

    name: str
    jar: Path
    checkout: Path


class Caller(Server):
    def start(self) -> None:
        with self.log.open("ab") as log:
            self.process = start_client(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, cwd=self.directory)
        self.answers = lines_of(self.process, SILENCE_SECONDS)

    def ask(self, **command: object) -> dict[str, Any]:
        assert self.process
        print(json.dumps(command), file=self.process.stdin, flush=True)
        line = next(self.answers, None)
        if line is None:
            raise Failure(f"the caller {self.name} ended; its last lines:\n{self.end_of_log()}")
        answer: dict[str, Any] = json.loads(line)
        if "failure" in answer:
            raise CallFailed(answer["failure"])
        return answer


class Workshop:
    """Compiles the callers and writes their values, in a directory that outlasts the stores. The measured build comes first."""

    def __init__(self, directory: Path, libraries: Path, builds: list[Build]) -> None:
        self.directory = directory
        self.libraries = libraries
        self.builds = builds

    def value_file(self, row: Row) -> str:
        file = self.directory / f"{row.feature.kind}-{row.value_bytes}"
        if not file.exists():
            file.write_bytes(value_of(row.feature.kind, row.value_bytes))
        return str(file)

    def command(self, client: str, address: str, build: Build) -> list[Any]:
        if client in JAVA_CLIENTS:
            return [*JAVA, *self.java_arguments(client, address, build)]
        if client in NODE_CLIENTS:
            module = build.checkout / "src/clients/javascript/src/node.js"
            libraries = f"NODE_PATH={self.libraries / 'node_modules'}"
            return ["env", libraries, "node", CALLERS / "javascript/caller.mjs", client, address, module]
        variables = [f"PYTHONPATH={build.checkout / 'src/clients/python'}", f"XDG_CACHE_HOME={self.libraries}"]
        program = self.launcher(build) if client == "cli" else build.jar
        return ["env", *variables, self.libraries / "python/bin/python", CALLERS / "python/caller.py", client, address, program]

    def java_arguments(self, client: str, address: str, build: Build) -> list[Any]:
        """The callers are compiled once. With a client that lacks one of their methods, only that call fails."""
        callers = self.compiled("callers", list((CALLERS / "java").glob("*.java")), self.class_path(self.builds[0]))
        return ["-cp", f"{callers}:{self.class_path(build)}", "Caller", client, address]

    def class_path(self, build: Build) -> str:
        sources = list((build.checkout / CLIENT_MODULE / "io").rglob("*.java"))
        return f"{self.compiled(f'client-{build.name}', sources, str(build.jar))}:{build.jar}:{self.libraries / 'jedis' / '*'}"

    def compiled(self, name: str, sources: list[Path], class_path: str) -> Path:
        classes = self.directory / name
        if not classes.exists():
            progress(f"compiling {name}")
            run_client([*JAVAC, "-d", classes, "-cp", class_path, *sources], 300)
        return classes

    def launcher(self, build: Build) -> Path:
        """Unpacked as from the distribution. Its place is the same in each run, so the class archive that it makes is found again."""
        home = self.libraries / "distributions" / build.name
        (home / "bin").mkdir(parents=True, exist_ok=True)
        (home / "kvorum.jar").unlink(missing_ok=True)
        (home / "kvorum.jar").symlink_to(build.jar)
        return Path(shutil.copy(build.checkout / LAUNCHER, home / "bin"))


class Embedded(Kvorum):
    """Nodes of which the first runs inside the caller that uses the event bus."""

    workshop: Workshop
    source: Build
    engine: str

    def run(self, server: Server) -> None:
        super().run(server if self.servers else Caller(server.name, self.embedding(server.directory), server.directory))

    def embedding(self, directory: Path) -> list[Any]:
        peers = [{"id": self.node(index), "address": f"127.0.0.1:{port}"} for index, port in enumerate(self.ports) if index > 0]
        settings = {
            "node": {"id": self.node(0), "dataDir": str(directory)},
            "http": {"host": "127.0.0.1", "port": self.ports[0]},
            "cluster": {"peers": peers},
            "storage": {"engine": self.engine},
        }
        return [*self.jvm(), *self.workshop.java_arguments("bus", json.dumps({"kvorum": settings}), self.source)]


class Callers:
    """Starts each caller when a row first needs it. The stage ends them together with the stores."""

    def __init__(self, stage: Any, workshop: Workshop) -> None:
        self.stage = stage
        self.workshop = workshop
        self.running: dict[str, Caller] = {}

    def of(self, store: Store, interface: str) -> Caller:
        subject, build = store.subject, self.workshop.builds[0]
        if isinstance(store, KvorumStore):
            if interface == "bus":
                embedding: Caller = subject.servers[0]
                return embedding
            client, address, build = interface, ",".join(store.urls()), subject.source
        elif isinstance(store, EtcdStore):
            client, address = "etcdctl", subject.url
        else:
            client, address = subject.cli_command()[0] if interface == "cli" else VALKEY_CLIENTS[interface], str(subject.port)
        name = f"{store.name}-{client}"
        if name not in self.running:
            self.running[name] = self.stage.start(Caller(name, self.workshop.command(client, address, build), self.stage.directory(name)))
        return self.running[name]
