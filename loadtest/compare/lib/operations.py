"""What it costs to operate disk nodes: a salvage, a rebuild, a join, its cleanup, a leave, backups, a mass delete and a restore."""

import contextlib
import dataclasses
import filecmp
import fnmatch
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import application
import replacement
from client import compile_client, java_client
from disk_cluster import FOUNDERS, NEWCOMER, SENT, DiskCluster, Metrics, evict
from documents import HALF, PREFIX, Documents, holds
from machine import Failure, ended, start_client
from cgroups import limited
from meter import Reading, children_seconds
from operations_report import BASELINE, KVORUM, Figures
from report import progress

DEFAULTS = {"data_mib": 1024, "subjects": [KVORUM]}
SUBJECTS = [KVORUM, replacement.Replaced.name]
# In the order of a run, each with the row that it builds on. A join cannot be had without its cleanup.
ROWS = {
    "copy": None,
    "salvage": None,
    "rebuild": None,
    "join": None,
    "cleanup": "join",
    "leave": "join",
    "backup": None,
    "backup-changed": "backup",
    "delete": None,
    "restore": "backup",
}
# Below this size a node does not compact after a cleanup.
LEAST_MIB = 16
REBUILT = 2
# Cleanup begins ten seconds after the switch.
JOIN_ENDS_AFTER_SECONDS = 8
# A node has compacted when its table is below this share of the former size. It keeps about 0.75 of its records, and 0.5.
CLEANED_SHARE = 0.92
DELETED_SHARE = 0.8
IDLE_CORES_WITH_APPLICATION = 0.3
WAIT_SECONDS = 7 * 24 * 3600
# Disk space per byte of the documents: a table with its garbage, and a backup.
TABLE_SHARE = 1.15
BACKUP_SHARE = 1.2
# The ballast, log and reserve of four nodes.
FIXED_MIB = 4096


def chosen(patterns: list[str]) -> list[str]:
    """The rows that match, and those that they build on."""
    rows = [row for row in ROWS if any(fnmatch.fnmatchcase(row, pattern) for pattern in patterns)]
    return [row for row in ROWS if row in rows or row in map(ROWS.get, rows)]


def require_space(context: Any, jars: int) -> None:
    options, rows = context.options, chosen(context.options.only)
    backups = ("backup" in rows) + ("backup-changed" in rows)
    needed = FIXED_MIB + options.data_mib * (3 * TABLE_SHARE + max(TABLE_SHARE, backups * BACKUP_SHARE))
    if options.keep:
        options.keep.mkdir(parents=True, exist_ok=True)
        missing = max(0, jars - len(list(options.keep.glob(f"*-{options.data_mib}-mib"))))
        needed += missing * options.data_mib * 3 * TABLE_SHARE * (options.keep.stat().st_dev == context.stage.root.stat().st_dev)
    free = shutil.disk_usage(context.stage.root).free >> 20
    if free < needed:
        raise Failure(
            f"this run needs {needed / 1024:.0f} GiB in {options.data}, which has {free / 1024:.0f} GiB free: "
            "lower --data-mib, leave out --keep, or name another directory by --data"
        )


def newcomers_compactions(cluster: DiskCluster) -> float:
    """The processor seconds of RocksDB's own threads, which flush and compact."""
    threads = Path(f"/proc/{cluster.members[NEWCOMER].pid}/task").iterdir()
    seconds = 0.0
    for thread in threads:
        with contextlib.suppress(OSError):
            if (thread / "comm").read_text().startswith("rocksdb:"):
                seconds += int((thread / "schedstat").read_text().split()[0]) / 1e9
    return seconds


def uncompacted(before: dict[int, Metrics], now: dict[int, Metrics], share: float) -> str:
    """A node may put its compaction off, and is idle meanwhile."""
    late = [index for index in FOUNDERS if now[index]["table_bytes"] > share * before[index]["table_bytes"]]
    return f"node{late[0] + 1} to compact its table" if late else ""


class Trial:
    """The operations, one after the other on one cluster. A row is printed when it ends, and saved once its values are compared."""

    def __init__(self, cluster: DiskCluster, figures: Figures, clients: contextlib.ExitStack) -> None:
        self.cluster = cluster
        self.documents = cluster.documents
        self.figures = figures
        self.clients = clients
        self.all = range(self.documents.count)
        self.backups = cluster.home / "backups"
        self.application: application.Application | None = None
        self.other_keys = 0
        if cluster.options.application:
            self.classes = compile_client(cluster.options.jar, cluster.stage.directory("client"))
            self.connect()

    def connect(self) -> None:
        self.application = application.Application(self.clients.enter_context(java_client(self.cluster, len(FOUNDERS), self.classes)))
        self.other_keys = application.KEYS
        self.cluster.idle_cores = IDLE_CORES_WITH_APPLICATION

    def steps(self) -> dict[str, Callable[[], None]]:
        return {
            "copy": self.copy,
            "salvage": self.salvage,
            "rebuild": self.rebuild,
            "join": self.join_and_clean_up,
            "leave": self.leave,
            "backup": lambda: self.backup("backup"),
            "backup-changed": self.backup_changed,
            "delete": self.delete,
            "restore": self.restore,
        }

    def beside_application(self) -> contextlib.AbstractContextManager[None]:
        return self.application.running() if self.application else contextlib.nullcontext()

    def note(self, row: str, figures: dict[str, Any], calls_before: float = float("inf")) -> None:
        self.figures.note(self.cluster.name, row, {**figures, **(self.application.tally(calls_before) if self.application else {})})

    def copy(self) -> None:
        """The table files of one node, by tar over loopback."""
        source, target = self.cluster.data(0), self.cluster.stage.directory("copy")
        files = [file.relative_to(source) for file in source.glob("table-*/*.sst")]
        began, before = time.monotonic(), children_seconds()
        with socket.create_server(("127.0.0.1", 0)) as listener, contextlib.ExitStack() as tars:
            with socket.create_connection(listener.getsockname()) as sending, listener.accept()[0] as receiving:
                pack = start_client(["tar", "-c", "-b", 512, "-f", "-", "-C", source, *files], stdout=sending)
                unpack = start_client(["tar", "-x", "-b", 512, "-B", "-f", "-", "-C", target], stdin=receiving, stdout=subprocess.DEVNULL)
            if any([tar.wait() for tar in [tars.enter_context(ended(pack)), tars.enter_context(ended(unpack))]]):
                raise Failure(f"tar could not copy the table in {source}")
        seconds = children_seconds() - before
        evict(target.rglob("*"))
        wall = time.monotonic() - began
        size = sum((target / file).stat().st_size for file in files)
        self.figures.note(self.cluster.name, "copy", {**Reading(wall, 0.0, seconds, 0.0).figures(wall), "table_mib": size / 2**20})
        if not all(filecmp.cmp(source / file, target / file, shallow=False) for file in files):
            raise Failure(f"the copy of the table in {source} differs")
        shutil.rmtree(target)
        evict(source / file for file in files)

    def salvage(self) -> None:
        cluster = self.cluster
        with self.beside_application():
            cluster.damage(REBUILT)
            meter = cluster.meter()
            cluster.start_node(REBUILT, flags=["--salvage"])
            done = meter.until("the salvage", lambda: cluster.serves(REBUILT))
            reading = cluster.until_rest(meter)
        damaged = list(cluster.data(REBUILT).glob("table-*.damaged-*"))
        if not damaged:
            raise Failure(f"{cluster.node(REBUILT)} did not find the flipped bit")
        self.note("salvage", reading.figures(done))
        cluster.compare([REBUILT], self.all, self.other_keys)
        shutil.rmtree(damaged[0])

    def rebuild(self) -> None:
        cluster = self.cluster
        with self.beside_application():
            cluster.destroy(REBUILT)
            sent = cluster.total(*SENT)
            meter = cluster.meter()
            cluster.start_node(REBUILT)
            done = meter.until("the rebuild", lambda: cluster.serves(REBUILT))
            reading = cluster.until_rest(meter)
        self.note("rebuild", {**reading.figures(done), "received": cluster.total(*SENT) - sent, "kept": cluster.scrape(REBUILT)["keys"]})
        cluster.compare([REBUILT], self.all, self.other_keys)

    def join_and_clean_up(self) -> None:
        """No setting holds cleanup back, so the join's row ends just before it begins, except for the newcomer's compactions."""
        cluster, newcomer = self.cluster, self.cluster.node(NEWCOMER)
        before = {index: cluster.scrape(index) for index in FOUNDERS}
        sent = cluster.total(*SENT)

        def has_joined() -> bool:
            return any(node["id"] == newcomer for node in cluster.document(0, "/cluster/nodes")["nodes"]) and cluster.serves(NEWCOMER)

        def unfinished(now: dict[int, Metrics]) -> str:
            surplus = sum(node["keys"] for node in now.values()) - len(FOUNDERS) * (self.documents.count + self.other_keys)
            return f"the cleanup of {surplus:,} records" if surplus > 0 else uncompacted(before, now, CLEANED_SHARE)

        with self.beside_application():
            meter = cluster.meter()
            cluster.start_node(NEWCOMER)
            done = meter.until("the join", has_joined)
            meter.pause(JOIN_ENDS_AFTER_SECONDS, "the join")
            joined, joined_at, compacted = meter.read(), time.time(), newcomers_compactions(cluster)
            progress(f"{cluster.name}: {newcomer} has joined after {done:.0f} s and {joined.nodes:.1f} processor seconds; cleanup follows")
            end = cluster.until_rest(meter, unfinished)
        joined = dataclasses.replace(joined, nodes=joined.nodes + newcomers_compactions(cluster) - compacted)
        records = {"received": cluster.total(*SENT) - sent, "kept": cluster.scrape(NEWCOMER)["keys"]}
        self.note("join", {**joined.figures(done), **records}, joined_at)
        self.note("cleanup", end.minus(joined).figures(end.wall - joined.wall))
        cluster.compare([*FOUNDERS, NEWCOMER], self.all, self.other_keys)

    def leave(self) -> None:
        cluster = self.cluster
        kept, sent = cluster.scrape(NEWCOMER)["keys"], cluster.total(*SENT)
        with self.beside_application():
            meter = cluster.meter()
            done = meter.run(cluster.command_line("cluster", "leave", cluster.node(NEWCOMER), "--wait", "--wait-seconds", WAIT_SECONDS))
            leaver = cluster.scrape(NEWCOMER)
            meter.read()
            cluster.destroy(NEWCOMER)
            reading = cluster.until_rest(meter)
        received = cluster.total(*SENT) + sum(leaver[name] for name in SENT) - sent
        self.note("leave", {**reading.figures(done), "received": received, "kept": kept})
        cluster.compare(FOUNDERS, self.all, self.other_keys)

    def command(self, row: str, *arguments: object, unfinished: Callable[[dict[int, Metrics]], str] = lambda _: "") -> None:
        with self.beside_application():
            meter = self.cluster.meter()
            done = meter.run(self.cluster.command_line(*arguments))
            reading = self.cluster.until_rest(meter, unfinished)
        self.note(row, reading.figures(done))

    def backup(self, row: str) -> None:
        self.backups.mkdir(exist_ok=True)
        # A restore needs its keys to be absent, and those of the application are not.
        self.command(row, "backup", "--dir", self.backups, "--keep", 1, *(["--prefix", PREFIX] if self.application else []))
        newest, count = max(self.backups.glob("*.backup")), 0
        with newest.open("rb", buffering=1 << 20) as file:
            for count, line in enumerate((line for line in file if line.startswith(b'{"key":')), 1):
                key = self.documents.key(count - 1)
                if not holds(line, key, self.documents.value(count - 1, key)):
                    raise Failure(f"{self.cluster.name}: expected the document {key.decode()} in the backup, found:\n{line.decode()}")
        if count != self.documents.count:
            raise Failure(f"{self.cluster.name}: the backup has {count:,} documents, expected {self.documents.count:,}")
        progress(f"{self.cluster.name}: {count:,} values in the backup of {newest.stat().st_size >> 20:,} MiB are right")

    def backup_changed(self) -> None:
        self.cluster.put(self.documents.change_a_hundredth())
        self.cluster.until_rest(self.cluster.meter())
        self.backup("backup-changed")

    def delete(self) -> None:
        before = {index: self.cluster.scrape(index) for index in self.cluster.members}
        self.command("delete", "delete", "--prefix", HALF, "--yes", unfinished=lambda now: uncompacted(before, now, DELETED_SHARE))
        self.cluster.compare(list(self.cluster.members), self.all[self.documents.half :], self.other_keys)

    def restore(self) -> None:
        """Into a new cluster."""
        flags = ["--discover"] if self.cluster.has_flag("restore", "--discover") else []
        self.clients.close()
        for index in list(self.cluster.members):
            self.cluster.destroy(index)
        self.cluster.start_founders()
        if self.application:
            self.connect()
        self.command("restore", "restore", self.backups, *flags)
        self.cluster.compare(FOUNDERS, self.all, self.other_keys)


def measure(context: Any, name: str, jar: Path, figures: Figures) -> None:
    options = context.options
    with contextlib.ExitStack() as made:
        cgroups = [made.enter_context(limited(options.memory_mib)) for _ in range(NEWCOMER + 1)]
        attributes = {"name": name, "jar": jar, "cgroups": cgroups, "documents": Documents(options.data_mib)}
        cluster = made.enter_context(context.started(DiskCluster, java_opts=(), **attributes))
        trial = Trial(cluster, figures, made.enter_context(contextlib.ExitStack()))
        for row, step in trial.steps().items():
            if row in chosen(options.only):
                progress(f"{name}: {row}")
                step()
                figures.save()


def run(context: Any) -> None:
    options = context.options
    jars = {KVORUM: options.jar} if KVORUM in options.subjects else {}
    if options.baseline:
        jars[BASELINE] = options.baseline[0]
    require_space(context, len(jars))
    figures = Figures(context, list(ROWS))
    for name, jar in jars.items():
        measure(context, name, jar, figures)
    if replacement.Replaced.name in options.subjects:
        replacement.measure(context, figures)
    figures.show()
    figures.require_no_failed_calls()
