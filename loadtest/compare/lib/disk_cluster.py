"""The nodes of the mode `operations`: how they are started, loaded and compared with the documents."""

import collections
import contextlib
import functools
import http.client
import json
import os
import re
import shutil
import time
import urllib.request
from collections.abc import Callable, Hashable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from documents import BATCH, Documents, batches, holds
from machine import Failure, Server, free_ports, run_client
from cgroups import Cgroup
from memory import PATIENCE_SECONDS
from meter import KEEP_COMPILERS, Meter, Reading
from report import progress
from subjects import Kvorum3, get, java

LAUNCHER = Path(__file__).resolve().parents[3] / "src" / "main" / "distribution" / "bin" / "kvorum"
FOUNDERS = range(3)
NEWCOMER = 3
WRITERS = 3
# The load is not measured, and the nodes stop cleanly after it.
LOAD_SETTINGS = ("wal.fsync=interval", "log.requests=errors", "quorum.peerTimeoutMs=5000")
LOAD_HEADERS = {"Content-Type": "application/json", "X-Kvorum-Background": "true"}
IDLE_CORES = 0.05
# Each is 0 when a node has nothing left to do, apart from cleanup and compactions.
PENDING = ("transfer_pending", "move_pending", "nodes_joining", "voters_pending", "antientropy_due", "redelivery_waiting")
# The first is counted by the receiver, and the others by the sender.
SENT = ("transfer_records_total", "repairs_total", "redeliveries_total")
SAMPLE = re.compile(r"^kvorum_(\w+)(?:\{.*\})? (\S+)$", re.MULTILINE)

Metrics = collections.Counter[str]


def patience(mib: int) -> float:
    """Some steps read all data and show no progress meanwhile, such as the verification of a backup."""
    return PATIENCE_SECONDS + 120 * mib / 1024


def evict(files: Iterable[Path]) -> None:
    """Pages that this script has cached would be memory beyond a node's limit."""
    for path in files:
        with contextlib.suppress(FileNotFoundError, IsADirectoryError), path.open("rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def copy_directory(source: Path, target: Path) -> None:
    """A node makes its ballast anew."""
    shutil.copytree(source, target, ignore=shutil.ignore_patterns("ballast"))
    evict([*source.rglob("*"), *target.rglob("*")])


class DiskCluster(Kvorum3):
    """Three disk nodes with the documents, and at times a fourth. Each has a cgroup of its own, and sizes itself by its limit."""

    documents: Documents
    cgroups: list[Cgroup]
    idle_cores = IDLE_CORES

    def start(self) -> None:
        self.ports = free_ports(NEWCOMER + 1)
        self.url = self.url_of(0)
        self.members: dict[int, Server] = {}
        self.home = self.stage.directory("command")
        (self.home / "bin").mkdir()
        shutil.copy(LAUNCHER, self.home / "bin")
        (self.home / "kvorum.jar").symlink_to(str(self.jar))
        kept = self.options.keep and self.options.keep / f"{self.version()}-{self.options.data_mib}-mib"
        if kept and kept.exists():
            progress(f"{self.name}: copying the loaded directories from {kept}")
            for index in FOUNDERS:
                copy_directory(kept / self.node(index), self.data(index))
        else:
            self.fill()
            if kept:
                self.keep(kept)
        self.start_founders()

    def fill(self) -> None:
        """Ends with stopped nodes, so that they are as cold in this run as in one that copies their directories."""
        self.start_founders(LOAD_SETTINGS, rest=False)
        meter = self.meter()
        self.put(self.documents.in_load_order())
        progress(f"{self.name}: the load took {self.until_rest(meter).nodes:.0f} processor seconds of the nodes")
        with ThreadPoolExecutor(len(FOUNDERS)) as threads:
            statuses = list(threads.map(lambda index: self.members[index].stop(PATIENCE_SECONDS), FOUNDERS))
        for index, status in enumerate(statuses):
            if status not in (0, 143):
                raise Failure(f"{self.name}: {self.node(index)} stopped with status {status}:\n{self.members[index].end_of_log()}")
            self.servers.remove(self.members.pop(index))
            evict(self.data(index).rglob("*"))

    def keep(self, kept: Path) -> None:
        unfinished = kept.with_name(f"{kept.name}.unfinished")
        shutil.rmtree(unfinished, ignore_errors=True)
        for index in FOUNDERS:
            copy_directory(self.data(index), unfinished / self.node(index))
        unfinished.rename(kept)

    def data(self, index: int) -> Path:
        return Path(self.stage.root, self.directory(index), self.node(index))

    def start_founders(self, settings: Sequence[str] = (), rest: bool = True) -> None:
        for index in FOUNDERS:
            self.start_node(index, settings)
        meter = self.meter()
        for index in FOUNDERS:
            meter.until(f"{self.node(index)} to serve", functools.partial(self.serves, index))
        if rest:
            self.until_rest(meter)

    def start_node(self, index: int, settings: Sequence[str] = (), flags: Sequence[str] = ()) -> None:
        directory = self.data(index).parent
        directory.mkdir(exist_ok=True)
        addresses = [f"127.0.0.1:{port}" for port in self.ports]
        command = ["env", "MALLOC_ARENA_MAX=4", *java(self.options), KEEP_COMPILERS, "-jar", self.jar, "server", "--id", self.node(index)]
        command += ["--addr", addresses[index], "--data-dir", directory, "--set", "storage.engine=disk"]
        if index == NEWCOMER:
            command += ["--join", addresses[0]]
        else:
            peers = ",".join(f"{self.node(peer)}={addresses[peer]}" for peer in FOUNDERS if peer != index)
            command += ["--peers", peers, "--n", 3, "--w", 2, "--r", 2, "--set", "cluster.founders=all"]
        command += [f"--set={setting}" for setting in settings]
        command += flags
        self.members[index] = Server(self.node(index), self.cgroups[index].around(command), directory)
        self.run(self.members[index])

    def destroy(self, index: int) -> None:
        """Kills a node and deletes its files."""
        server = self.members.pop(index)
        self.servers.remove(server)
        server.kill()
        shutil.rmtree(self.data(index))

    def damage(self, index: int) -> None:
        """Stops a node, and flips a bit in the middle of its largest table file."""
        server = self.members.pop(index)
        self.servers.remove(server)
        server.stop(PATIENCE_SECONDS)
        largest = max(self.data(index).glob("table-*/*.sst"), key=lambda path: path.stat().st_size)
        middle = largest.stat().st_size // 2
        with largest.open("r+b") as file:
            os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, middle)[0] ^ 1]), middle)

    def launcher(self) -> list[Any]:
        """The nodes' Java, with the flags that the launcher gives each command. Neither build gets a class archive."""
        return ["env", "-u", "JAVA_HOME", f"KVORUM_JAVA_OPTS=-Xshare:auto {KEEP_COMPILERS}", "sh", self.home / "bin" / "kvorum"]

    def command_line(self, *arguments: object) -> Server:
        servers = ",".join(self.url_of(index) for index in FOUNDERS)
        return Server(f"kvorum-{arguments[0]}", [*self.launcher(), *arguments, "--server", servers], self.home)

    def has_flag(self, command: str, flag: str) -> bool:
        return flag in run_client([*self.launcher(), command, "--help"], PATIENCE_SECONDS)

    def version(self) -> str:
        return str(re.findall(r"\d+\.\d+\.\d+\S*", run_client([*self.launcher(), "version"], PATIENCE_SECONDS))[0])

    def document(self, index: int, path: str) -> Any:
        return json.loads(get(self.url_of(index) + path, PATIENCE_SECONDS))

    def serves(self, index: int) -> bool:
        """Until then the route answers 503, which is an OSError."""
        get(f"{self.url_of(index)}/health/serving", PATIENCE_SECONDS)
        return not self.document(index, "/health")["transferring"]

    def scrape(self, index: int) -> Metrics:
        """Each metric without its prefix, summed over its labels."""
        sums: Metrics = collections.Counter()
        for name, number in SAMPLE.findall(get(f"{self.url_of(index)}/metrics", PATIENCE_SECONDS)):
            if number not in ("NaN", "+Inf", "-Inf"):
                sums[name] += int(float(number))
        return sums

    def total(self, *names: str) -> int:
        return sum(metrics[name] for metrics in map(self.scrape, self.members) for name in names)

    def state(self) -> Hashable:
        """What changes while the nodes advance. A transfer that keeps starting over, or a light load, soon yields nothing new."""
        most = 10 * self.documents.count
        counters = ("keys", "transfer_records_total", "cleanup_records_total", "antientropy_compared_total")
        nodes = [(node["table_bytes"] >> 26, *(min(node[name], most) for name in counters)) for node in map(self.scrape, self.members)]
        return (*nodes, sum(file.stat().st_size for file in self.home.glob("backups/*")))

    def meter(self) -> Meter:
        return Meter(self, self.state, patience(self.options.data_mib))

    def until_rest(self, meter: Meter, unfinished: Callable[[dict[int, Metrics]], str] = lambda _: "") -> Reading:
        """`unfinished` gets the metrics of each node, and names what else is still to come."""

        def pending() -> str:
            nodes = {index: self.scrape(index) for index in self.members}
            gauges = [f"kvorum_{name} of {self.node(index)} to be 0" for index in nodes for name in PENDING if nodes[index][name]]
            return gauges[0] if gauges else unfinished(nodes)

        return meter.until_rest(pending, self.idle_cores)

    def post(self, index: int, path: str, body: bytes, headers: dict[str, str]) -> bytes:
        """For calls that may be repeated. A busy node refuses some, or misses their deadline."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            try:
                with urllib.request.urlopen(urllib.request.Request(self.url_of(index) + path, body, headers), timeout=60) as answer:
                    return bytes(answer.read())
            except (OSError, http.client.HTTPException) as cause:
                if getattr(cause, "code", 500) < 500 or not self.members[index].running() or time.monotonic() > deadline:
                    raise Failure(f"{self.name}: POST {path} failed at {self.node(index)}: {cause}") from cause
                time.sleep(1)

    def put(self, ranks: Sequence[int]) -> None:
        with ThreadPoolExecutor(WRITERS) as writers:
            try:
                for done, _ in enumerate(writers.map(self.put_batch, batches(ranks)), 1):
                    if done % 250 == 0:
                        progress(f"{self.name}: {done * BATCH:,} of {len(ranks):,} documents")
            finally:
                writers.shutdown(cancel_futures=True)

    def put_batch(self, ranks: Sequence[int]) -> None:
        """A node whose compaction is behind refuses writes, which are sent again."""
        keys = map(self.documents.key, ranks)
        writes = [b'{"key":"%b","value":%b}' % (key, self.documents.value(rank, key)) for rank, key in zip(ranks, keys, strict=True)]
        for _ in range(PATIENCE_SECONDS):
            body = self.post(0, "/kv?w=all&timeoutMs=30000", b"[%b]" % b",".join(writes), LOAD_HEADERS)
            if body.count(b'"status":200') == len(writes):
                return
            refused = [(write, answer) for write, answer in zip(writes, json.loads(body), strict=True) if answer["status"] != 200]
            if refused[0][1]["status"] not in (503, 504):
                break
            writes = [write for write, _ in refused]
            time.sleep(1)
        raise Failure(f"{self.name} refused a write: {refused[0][1]}")

    def fetch(self, keys: bytes, index: int) -> bytes:
        """The node's own records, one line for each key. This route asks no other node, and repairs nothing."""
        return self.post(index, "/internal/fetch", keys, {"Content-Type": "application/x-ndjson", "X-Kvorum-Deadline-Ms": "30000"})

    def compare(self, nodes: Sequence[int], ranks: range, other_keys: int) -> None:
        """
        Fails unless the nodes hold each of these documents three times, or all hold it if they are fewer, and besides only so many other
        keys. Reading in key order makes each block of a table serve several documents.
        """
        copies, meter, own = min(len(nodes), len(FOUNDERS)), self.meter(), time.process_time()
        with ThreadPoolExecutor(len(nodes)) as readers:
            for batch in batches(ranks):
                keys = [self.documents.key(rank) for rank in batch]
                bodies = list(readers.map(functools.partial(self.fetch, b'"%b"\n' % b'"\n"'.join(keys)), nodes))
                # Replicas that agree hold identical bytes, so one of their answers is enough to read.
                agree = len(nodes) == copies and bodies.count(bodies[0]) == copies
                answers = [body.split(b"\n")[:-1] for body in (bodies[:1] if agree else bodies)]
                self.compare_batch(batch, keys, answers, len(nodes) - copies, nodes)
        found = sum(self.scrape(index)["keys"] for index in nodes)
        if found != copies * (len(ranks) + other_keys):
            raise Failure(f"{self.name}: {self.names(nodes)} hold {found:,} values, expected {copies * (len(ranks) + other_keys):,}")
        seconds = meter.read().nodes + time.process_time() - own
        progress(f"{self.name}: {copies * len(ranks):,} values on {self.names(nodes)} are right ({seconds:.1f} processor seconds)")

    def compare_batch(self, ranks: Sequence[int], keys: list[bytes], answers: list[list[bytes]], absent: int, nodes: Sequence[int]) -> None:
        for rank, key, *lines in zip(ranks, keys, *answers, strict=True):
            value = self.documents.value(rank, key)
            if lines.count(b"null") != absent or not all(line == b"null" or holds(line, key, value) for line in lines):
                found = "\n".join(line.decode() for line in lines)
                raise Failure(f"{self.name}: {key.decode()} is missing or wrong on {self.names(nodes)}, which answered:\n{found}")

    def names(self, nodes: Sequence[int]) -> str:
        return ", ".join(map(self.node, nodes))
