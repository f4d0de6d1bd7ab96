"""What still succeeds at four times the capacity, and at half of it during a join and a leave, beside etcd."""

import contextlib
import fnmatch
import http.client
import json
import shutil
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import overload_figures as figures
from cgroups import throttled
from features import ROOT, checkout_of
from features_callers import Build, Workshop
from fill import fill
from machine import Failure, Server, Window, free_port
from overload_generators import Generator, Source, Step, generating
from report import progress
from subjects import Etcd, Etcd3, Kvorum3, metric

JAVA = Source("java", "java", clients=1, callers=128, is_beside_etcd=True)
SOURCES = (
    JAVA,
    Source("python", "python", clients=1, callers=128),
    Source("javascript", "javascript", clients=1, callers=128),
    Source("many", "javascript", clients=40, callers=80, is_beside_etcd=True),
    Source("plain", "javascript", clients=3000, callers=80, ops=("put", "add"), is_plain=True),
)
MEMBERSHIP = "join-leave"
# The join comes first, so that the keys that it moves do not depend on how the other cells went.
CELLS = {MEMBERSHIP: (JAVA, "add"), **{f"{source.name}-{op}": (source, op) for source in SOURCES for op in source.ops}}
OPTIONS = ("cpu_percent", "capacity_seconds", "recovery_seconds")
DEFAULTS = {"seconds": 20, "settle": 34, "warmup": 2, "keys": 20_000, "cpu_percent": 12, "capacity_seconds": 6, "recovery_seconds": 13}
# Cold nodes with a small share would finish no call in such short phases.
QUICK = {"keys": 200, "settle": 20, "cpu_percent": 80, "capacity_seconds": 2, "recovery_seconds": 2}
# The optimizing compiler would use up the small share for minutes, and most of all on the paths that only an overload takes.
JAVA_OPTS = ("-Xmx1g", "-XX:TieredStopAtLevel=1")
# As multiples of the capacity.
OVERLOAD, CALM, BESIDE_CHANGE = 4, 0.3, 0.5
# A little more than the clients' timeout.
DRAIN_SECONDS = 6
CHANGE_SECONDS = 240
START_SECONDS = 15
FIRST_CALLS_EACH = 10
REST_SECONDS = 10
IDLE_CORES = 0.15
NEWCOMER = 3
MOVING = ("kvorum_move_pending", "kvorum_nodes_joining", "kvorum_transfer_pending")

Cell = dict[str, Any]


def chosen(options: Any, is_etcd: bool) -> list[str]:
    names = [name for name in CELLS if any(fnmatch.fnmatch(name, pattern) for pattern in options.only)]
    if (Etcd3 if is_etcd else Kvorum3).name not in options.subjects:
        return []
    return [name for name in names if not is_etcd or (name != MEMBERSHIP and CELLS[name][0].is_beside_etcd)]


def needs(options: Any) -> list[str]:
    """The libraries of features have what the Python client needs, and those of ycsb have etcd's client."""
    python = ["features"] if any(CELLS[name][0].language == "python" for name in chosen(options, is_etcd=False)) else []
    etcd = ["ycsb"] if options.installed_etcd else ["ycsb", "etcd"]
    return python + (etcd if chosen(options, is_etcd=True) else [])


def run(context: Any) -> None:
    options = context.options
    baselines = [Build(f"baseline-{number}", jar, checkout_of(jar)) for number, jar in enumerate(options.baseline or [], 1)]
    builds = [Build(Kvorum3.name, options.jar, ROOT), *baselines]
    if options.installed_etcd:
        options.etcd = Path(str(shutil.which("etcd"))).parent
    kinds = [type("Measured", (Kvorum3,), {"name": build.name, "jar": build.jar, "source": build}) for build in builds]
    cells: list[Cell] = []
    with tempfile.TemporaryDirectory(prefix="generators-", dir=options.data) as directory:
        workshop = Workshop(Path(directory), options.features, builds)
        for kind in (*kinds, Etcd3):
            if not (names := chosen(options, kind is Etcd3)):
                continue
            with context.started(kind, java_opts=JAVA_OPTS) as store:
                for cell in Trial(store, workshop).cells(names):
                    cells.append({"subject": store.name, **cell})
                    context.save({"cells": cells})
                    progress(", ".join(f"{name} {value}" for name, value in cells[-1].items() if name != "steps" and value is not None))
    figures.show(cells)


class Load:
    """A generator, and the steps that it has made."""

    def __init__(self, generator: Generator) -> None:
        self.generator = generator
        self.steps: list[Step] = []

    def phase(self, seconds: int, rate: float = 0, callers: int = 0, until: Callable[[range], bool] = lambda _: False) -> range:
        first = len(self.steps)
        for _ in range(seconds):
            self.steps = self.generator.tell(round(rate), callers)
            if until(range(first, len(self.steps))):
                break
        return range(first, len(self.steps))

    def drain(self) -> None:
        self.phase(DRAIN_SECONDS, until=lambda phase: figures.waiting(self.steps, range(phase.stop)) == 0)


class Trial:
    """The cells of one store, which all use the same cluster."""

    def __init__(self, store: Any, workshop: Workshop) -> None:
        self.store = store
        self.options = store.options
        self.workshop = workshop
        self.throttles = contextlib.ExitStack()

    def cells(self, names: list[str]) -> Iterator[Cell]:
        if not isinstance(self.store, Etcd):
            self.warm_up([CELLS[name] for name in names])
        for name in names:
            self.rest()
            progress(f"{self.store.name}: {name}")
            yield from self.join_and_leave() if name == MEMBERSHIP else [{"cell": name, **self.overload(*CELLS[name])}]

    def warm_up(self, loads: list[tuple[Source, str]]) -> None:
        progress(f"{self.store.name}: warming up")
        for source, op in loads:
            with generating(self.store, source, op, self.workshop) as generator:
                Load(generator).phase(max(1, self.options.settle // len(loads)), callers=source.callers)

    def rest(self) -> None:
        """Lets the nodes finish what the last load has left, at full speed."""
        self.store.await_ready()
        if isinstance(self.store, Etcd):
            self.store.make_leader(self.store.urls.index(self.store.url))
            self.store.compact()
        for _ in range(1 if self.options.quick else 2 * REST_SECONDS):
            window = Window(self.store.servers)
            time.sleep(0.5)
            if window.close()["cpu"] < IDLE_CORES:
                return

    @contextlib.contextmanager
    def throttled_load(self, source: Source, op: str) -> Iterator[Load]:
        with generating(self.store, source, op, self.workshop) as generator:
            load = Load(generator)
            # The first calls of a new process are slow, and would lower the capacity. They are made at the nodes' full speed.
            first_calls = FIRST_CALLS_EACH * source.callers
            load.phase(START_SECONDS, callers=source.callers, until=lambda done: figures.total(load.steps, done, "completed") > first_calls)
            with self.throttles:
                for server in self.store.servers:
                    self.throttle(server)
                load.phase(self.options.warmup, callers=source.callers)
                yield load

    def throttle(self, server: Server) -> None:
        self.throttles.enter_context(throttled(server.pid, self.options.cpu_percent))

    def capacity(self, load: Load, source: Source) -> Cell:
        phase = load.phase(self.options.capacity_seconds, callers=source.callers)
        load.drain()
        return {"capacity": figures.successes_per_second(load.steps, phase), "invalid": figures.no_capacity(load.steps, phase)}

    def overload(self, source: Source, op: str) -> Cell:
        with generating(self.store, source.quiet(), "hold", self.workshop) as holder:
            holder.tell()
            with self.throttled_load(source, op) as load:
                cell = self.capacity(load, source)
                if cell["invalid"]:
                    return {**cell, "steps": load.steps}
                window = Window(self.store.servers)
                overload = load.phase(self.options.seconds, OVERLOAD * cell["capacity"])
                cores = window.close()["cpu"]
                calm = load.phase(
                    self.options.recovery_seconds, CALM * cell["capacity"], until=lambda phase: has_recovered(load.steps, phase)
                )
                load.drain()
            held = holder.tell()
        if invalid := figures.not_offered(load.steps, overload):
            return {**cell, "invalid": invalid, "steps": load.steps}
        cell |= figures.of_overload(load.steps, cell["capacity"], overload, calm)
        if figures.not_offered(load.steps, calm):
            cell["recovery_seconds"] = "rate not offered"
        return {**cell, "locks_lost": f"{held.count(False)} of {len(held)}", "cores": cores, "steps": load.steps}

    def join_and_leave(self) -> Iterator[Cell]:
        fill(self.store, self.options.keys, self.options.value_bytes, 64)
        self.rest()
        keys = self.store.key_count()
        with self.throttled_load(*CELLS[MEMBERSHIP]) as load:
            cell = self.capacity(load, JAVA)
            for name, change in (("join", self.join), ("leave", self.leave)):
                found = {} if cell["invalid"] else beside(load, BESIDE_CHANGE * cell["capacity"], change)
                yield {"cell": name, "keys": keys, **cell, **found}

    def join(self) -> None:
        store = self.store
        store.ports.append(free_port())
        command = store.command(NEWCOMER)
        command[command.index("--peers") :] = ["--join", store.url.removeprefix("http://")]
        newcomer = store.stage.start(Server(store.node(NEWCOMER), command, store.stage.directory(store.directory(NEWCOMER))))
        # A throttled JVM would take a minute to start.
        store.await_answer(newcomer, lambda: store.ask(f"{store.url_of(NEWCOMER)}/health/ready"))
        store.servers.append(newcomer)
        self.throttle(newcomer)

        def has_joined() -> bool:
            store.ask(f"{store.url_of(NEWCOMER)}/health/serving")
            if len(json.loads(store.ask(f"{store.url}/cluster/nodes"))["nodes"]) <= NEWCOMER:
                return False
            texts = (store.ask(f"{store.url_of(index)}/metrics") for index in (NEWCOMER, 0))
            return not any(metric(text, name) for text in texts for name in MOVING)

        await_change("join", has_joined)

    def leave(self) -> None:
        store = self.store
        arguments = ["cluster", "leave", store.node(NEWCOMER), "--wait", "--wait-seconds", CHANGE_SECONDS, "--server", store.url]
        command = store.stage.start(Server("leave", ["java", "-XX:TieredStopAtLevel=1", "-jar", store.jar, *arguments], store.stage.root))
        await_change("leave", lambda: not command.running())
        if command.stop() != 0:
            raise Failure(f"{store.name}: cluster leave failed:\n{command.end_of_log()}")
        store.servers.pop().kill()


def has_recovered(steps: list[Step], phase: range) -> bool:
    return len(phase) >= figures.GOOD_STEPS and figures.recovery_seconds(steps, phase) is not None


def await_change(name: str, is_done: Callable[[], bool]) -> None:
    """Asks seldom, because an answer takes from the nodes' small share."""
    deadline = time.monotonic() + CHANGE_SECONDS
    while time.monotonic() < deadline:
        time.sleep(2)
        with contextlib.suppress(OSError, http.client.HTTPException):
            if is_done():
                return
    raise Failure(f"the {name} has not finished in {CHANGE_SECONDS} s: lower --keys, or raise --cpu-percent")


def beside(load: Load, rate: float, change: Callable[[], None]) -> Cell:
    """Offers the rate for as long as the change takes."""
    done = threading.Event()
    with ThreadPoolExecutor(1) as thread:
        offering = thread.submit(load.phase, 3 * CHANGE_SECONDS, rate, until=lambda _: done.is_set())
        try:
            change()
        finally:
            done.set()
        phase = offering.result()
    load.drain()
    return {"seconds": len(phase), **figures.of_change(load.steps, phase), "steps": load.steps[phase.start : phase.stop]}
