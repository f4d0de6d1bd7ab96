"""The stores of the mode ycsb, each with the JVM that loads it through its own client."""

import contextlib
import types
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import builds
import network
from client import JAVA, running, client_of
from generators import answer_of, tell
from machine import Window, run_client
from report import progress
from settling import compiling
from subjects import Etcd
from ycsb_rows import Row

SOURCES = Path(__file__).resolve().parents[1] / "ycsb"
# This collector takes the least from the servers.
CLIENT_FLAGS = ("-XX:+UseParallelGC",)


class Loaded:
    """A store and the process that loads it."""

    def __init__(self, store: Any, generator: Any) -> None:
        self.store = store
        self.name: str = store.name
        self.generator = generator
        self.processes = types.SimpleNamespace(servers=[*store.servers, generator])

    def prepare(self, row: Row, keys: int) -> None:
        sizes = {"callers": row.callers, "keys": row.keys(keys), "bytes": row.value_bytes}
        tell(self.generator, "prepare", row=row.name, workload=row.workload, **sizes, **row.arguments)
        answer_of(self.generator)

    def run(self, row: Row, seconds: float) -> dict[str, Any]:
        tell(self.generator, "run", row=row.name, millis=max(1, round(1000 * seconds)))
        return dict(answer_of(self.generator))

    def measure(self, row: Row, seconds: float, other_servers: list[Any]) -> dict[str, Any]:
        """A round, with what a call cost and what else took the processors."""
        before = self.working_seconds()
        others = Window(other_servers)
        with compiling(self.processes) as compilers:
            figures = self.run(row, seconds)
        for name, used in self.working_seconds().items():
            figures[name] = 1e6 * (used - before[name]) / figures["calls"] if figures["calls"] else None
        beside = others.close()
        return {**figures, **compilers, "others_cpu": beside["cpu"], "stolen_percent": beside["stolen_percent"]}

    def working_seconds(self) -> dict[str, float]:
        """Processor time without the compilers, by the name of the figure that it goes into."""
        sides = {"servers_us": self.store, "client_us": types.SimpleNamespace(servers=[self.generator])}
        return {name: builds.all_seconds(side) - builds.compiling_seconds(side) for name, side in sides.items()}

    def before_turn(self) -> None:
        """etcd may have elected another leader than its client asks, and its history of large values would soon exceed its quota."""
        if isinstance(self.store, Etcd):
            if not self.store.leads(self.store.url):
                self.store.make_leader(self.store.urls.index(self.store.url))
            self.store.compact()

    def port_in_zone(self, row: Row) -> int:
        """Of the node whose zone the client shares. etcd's client asks the leader from there too, as a follower would have to."""
        url = self.store.url
        if isinstance(self.store, Etcd) and row.zone == "follower":
            url = next(other for other in self.store.urls if other != url)
        return int(url.rpartition(":")[2])

    @contextlib.contextmanager
    def profiled(self, folder: Path, name: str) -> Iterator[None]:
        """Flight recordings of Kvorum's first node and of its client."""
        jvms = {} if isinstance(self.store, Etcd) else {"node1": self.store.servers[0].pid, "client": self.generator.pid}
        folder.mkdir(parents=True, exist_ok=True)
        for pid in jvms.values():
            run_client(["jcmd", pid, "JFR.start", f"name={name}", "settings=profile"], 120)
        yield
        for role, pid in jvms.items():
            file = folder / f"{name}.{self.name}.{role}.jfr"
            run_client(["jcmd", pid, "JFR.stop", f"name={name}", f'filename="{file}"'], 120)
            progress(f"recorded {file}")


def main_class(store: Any) -> str:
    return "EtcdClient" if isinstance(store, Etcd) else "KvorumClient"


def compiled(store: Any) -> str:
    """Compiles the workloads with the client of a store, which need not run yet. Returns their class path."""
    libraries = store.options.ycsb
    if isinstance(store, Etcd):
        client, sourcepath = libraries / "jetcd" / "*", str(SOURCES)
    else:
        client, sources = client_of(store)
        sourcepath = f"{SOURCES}:{sources}"
    progress(f"compiling the client of {store.name}")
    classes = store.stage.directory(f"{store.name}-client")
    classpath = f"{classes}:{client}:{libraries / 'core' / '*'}"
    javac = ["javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-encoding", "UTF-8", "-d", classes]
    run_client([*javac, "-cp", classpath, "-sourcepath", sourcepath, SOURCES / f"{main_class(store)}.java"], 300)
    return classpath


@contextlib.contextmanager
def loaded(store: Any, classpath: str, flags: list[str]) -> Iterator[Loaded]:
    """Runs the compiled workloads in a JVM with these flags."""
    if isinstance(store, Etcd):
        arguments = [store.url]
    else:
        urls = ",".join(store.url_of(i) for i in range(store.nodes))
        arguments = [urls]
    as_client = network.AS_CLIENT if store.options.round_trip_ms else ()
    with running([*as_client, *JAVA, *CLIENT_FLAGS, *flags, "-cp", classpath, main_class(store), *arguments]) as generator:
        yield Loaded(store, generator)
