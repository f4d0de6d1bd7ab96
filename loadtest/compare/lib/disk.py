"""One node with far more data than memory: cold reads, the start after a crash, its resident memory, and what it writes."""

import base64
import contextlib
import json
import random
import re
import statistics
import string
import subprocess
import time
import types
import urllib.request
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from client import compile_client, java_client
from generators import Load, timed, wrk_command, wrk_result
from growth import restart
from machine import Failure, Server, ended, free_port, run_client, start_client
from memory import PATIENCE_SECONDS, SEEDS, STEP_SECONDS, Cgroup, limited, peak_mib
from report import progress, table
from settling import settle
from subjects import Kvorum1, java, metric

ROCKS_READS = Path(__file__).resolve().parents[1] / "disk" / "RocksReads.java"
VALUE_BYTES = 1024
BATCH_KEYS = 500
WRITERS = 3
# A prime. Multiplying by it scatters consecutive numbers.
SCATTER = 2_654_435_761
CALLS = 64
CACHED_KEYS = 1000
CACHED_RATE = 500
# About half a segment: what a start after a crash replays on average.
LOGGED_KEYS = 25_000
# The first million keys.
PART = "key-0000"
# So many that a block of the table rarely holds one twice.
DOCUMENTS = 10_000
WORDS = 2000

# Takes the number of a write, and returns its value as a JSON string.
Values = Callable[[int], bytes]


class Confined(Kvorum1):
    """A node as the image runs it, in a cgroup, whose limit also covers the page cache."""

    cgroup: Cgroup

    @classmethod
    def kind(cls, name: str, cgroup: Cgroup, engine: str = "disk") -> type:
        return type(name, (cls,), {"name": name, "prefix": f"{name}-", "cgroup": cgroup, "settings": [f"storage.engine={engine}"]})

    def command(self, index: int) -> list[Any]:
        return self.cgroup.around(["env", "MALLOC_ARENA_MAX=4", *super().command(index)])

    def data(self) -> Path:
        return Path(self.servers[0].directory, self.node(0))

    def table_bytes(self) -> int:
        return sum(file.stat().st_size for file in self.data().glob("table-*/*"))

    def written_bytes(self) -> int:
        """All that the process has sent to the disk, as the kernel counts it."""
        counters = dict(line.split(": ") for line in Path(f"/proc/{self.servers[0].pid}/io").read_text().splitlines())
        return int(counters["write_bytes"])


def random_text(source: random.Random) -> Values:
    """Random bytes in base64, like the encrypted or compressed values of an application."""
    text = base64.b64encode(source.randbytes(16 << 20))

    def value(number: int) -> bytes:
        at = number * SCATTER % (len(text) - VALUE_BYTES)
        return b'"%b"' % text[at : at + VALUE_BYTES]

    return value


def documents(source: random.Random) -> Values:
    """Orders in JSON: the same field names, with ids, numbers and words that vary."""
    words = ["".join(source.choices(string.ascii_lowercase, k=source.randint(3, 9))) for _ in range(WORDS)]

    def text(count: int) -> str:
        return " ".join(source.choices(words, k=count))

    def order() -> bytes:
        fields = {
            "id": str(uuid.UUID(int=source.getrandbits(128))),
            "created": source.randrange(10**12, 2 * 10**12),
            "customer": {"name": text(2), "email": f"{text(1)}@{text(1)}.example", "address": text(5)},
            "items": [{"sku": source.randrange(10**8), "title": text(4), "cents": source.randrange(10**5)} for _ in range(6)],
            "note": "",
        }
        fields["note"] = text(VALUE_BYTES // 4)[: VALUE_BYTES - len(json.dumps(fields))]
        return json.dumps(json.dumps(fields)).encode()

    orders = [order() for _ in range(DOCUMENTS)]
    return lambda number: orders[number % DOCUMENTS]


VALUES = {"base64": random_text, "json": documents}


def put_random(node: Confined, keys: int, count: int, stride: int = 1, values: str = "base64") -> None:
    """Puts so many of the keys from 1 to `keys`, each `stride` behind the last."""
    seed = next(SEEDS)
    value = VALUES[values](random.Random(seed))

    def put(first: int) -> None:
        numbers = range(seed * count + first, seed * count + min(count, first + BATCH_KEYS))
        send(node, [b'{"key":"key-%010d","value":%b}' % (1 + number * stride % keys, value(number)) for number in numbers])
        if first % 500_000 == 0:
            progress(f"{node.name}: {first:,} of {count:,} keys")

    with ThreadPoolExecutor(WRITERS) as writers:
        list(writers.map(put, range(0, count, BATCH_KEYS)))


def send(node: Confined, writes: list[bytes]) -> None:
    """A node whose compaction is behind refuses writes, which are sent again."""
    for _ in range(PATIENCE_SECONDS):
        body = b"[%b]" % b",".join(writes)
        request = urllib.request.Request(f"{node.url}/kv?timeoutMs=30000", body, {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=PATIENCE_SECONDS) as response:
            refused = [(write, answer) for write, answer in zip(writes, json.load(response), strict=True) if answer["status"] != 200]
        if not refused:
            return
        if refused[0][1]["code"] != "overloaded":
            break
        writes = [write for write, _ in refused]
        time.sleep(1)
    raise Failure(f"{node.name} refused a write: {refused[0][1]}")


def await_compactions(node: Confined) -> None:
    server = node.servers[0]
    for _ in range(STEP_SECONDS):
        before = server.cpu_seconds()
        time.sleep(1)
        if server.cpu_seconds() - before < 0.1:
            return
    raise Failure(f"{node.name} is still busy after {STEP_SECONDS} s")


def whole(result: dict[str, Any]) -> dict[str, Any]:
    if result["failed"] > 0:
        raise Failure(f"{result['failed']} of {result['requests']} reads failed {result['failures']}")
    return result


def cold_reads(subject: Any, keys: int, options: Any) -> float:
    settle(subject, ("GET",), types.SimpleNamespace(**{**vars(options), "keys": keys}))
    rounds = [options.seconds] * options.rounds
    results = [whole(timed(subject, Load("GET", CALLS, keys, VALUE_BYTES), seconds, next(SEEDS))) for seconds in rounds]
    return float(statistics.median(result["good_per_second"] for result in results))


def cached_p99(node: Confined, keys: int, cold_rate: float, options: Any) -> float:
    cold = Load("GET", CALLS, keys, VALUE_BYTES, rate=int(cold_rate))
    cached = Load("GET", 4, CACHED_KEYS, VALUE_BYTES, rate=CACHED_RATE)
    timed(node, Load("GET", CALLS, CACHED_KEYS, VALUE_BYTES), 1, 1)
    millis = []
    for _ in range(options.rounds):
        with ended(start_client(wrk_command(node, cold, options.seconds, next(SEEDS)), stdout=subprocess.PIPE)) as others:
            millis.append(whole(timed(node, cached, options.seconds, next(SEEDS)))["p99_ms"])
            whole(wrk_result(others.communicate(timeout=PATIENCE_SECONDS)[0], cold))
    return float(statistics.median(millis))


def rocksdb_alone(node: Confined, keys: int, classes: Path, options: Any) -> float:
    """It takes the node's place in the cgroup, and has for the page cache what the node's heap took."""
    server, classpath = node.servers[0], f"{classes}:{options.jar}"
    run_client(["javac", "-proc:none", "-d", classes, "-cp", classpath, ROCKS_READS], PATIENCE_SECONDS)
    server.stop()
    with server.log.open() as log:
        budget = next(int(mib) << 20 for line in log for mib in re.findall(r"(\d+) MiB for RocksDB", line))
    rounds = [options.seconds] * (1 + options.rounds)
    command = ["java", "-Xmx64m", "-cp", classpath, "RocksReads", node.data(), budget, keys, *rounds]
    rates = run_client(node.cgroup.around(command), STEP_SECONDS).split()
    server.start()
    node.await_ready()
    return statistics.median(map(float, rates[-options.rounds :]))


def ready_after_kill(node: Confined, keys: int) -> float:
    """The clean restart empties the log, so that each trial replays the same amount."""
    restart(node, kill=False)
    put_random(node, keys, min(keys, LOGGED_KEYS), SCATTER)
    await_compactions(node)
    return float(restart(node, kill=True))


def command_line(node: Confined, *arguments: object) -> None:
    run_client(["java", "-jar", node.options.jar, *arguments, "--server", node.url], STEP_SECONDS)


def feed_new_member(node: Confined, keys: int) -> None:
    """Lets a second node join, and kills it when it has so many keys."""
    directory, address = node.stage.directory("joiner"), f"127.0.0.1:{free_port()}"
    command = [*java(node.options), "-Xmx512m", "-jar", node.options.jar, "server", "--id", "node2", "--addr", address]
    command += ["--data-dir", directory, "--join", node.url.removeprefix("http://"), "--set", "storage.engine=disk"]
    joiner = node.stage.start(Server("joiner", command, directory))
    node.await_answer(joiner, lambda: node.ask(f"http://{address}/health/ready"))
    command_line(node, "cluster", "set", "--n", 2)
    node.await_answer(joiner, lambda: (json.loads(node.ask(f"http://{address}/health"))["keys"] or 0) >= keys)
    joiner.kill()


def measure(context: Any, node: Confined, tenth: Confined, keys: int) -> None:
    options = context.options
    figures: dict[str, float] = {}

    def note(name: str, figure: float) -> float:
        figures[name] = figure
        progress(f"{name}: {figure:.2f}")
        context.save(figures)
        return figure

    def note_peak(after: str) -> None:
        note(f"peak of resident MiB, after {after}", peak_mib(node.servers[0].pid))

    note("GiB on disk", node.table_bytes() / 2**30)
    note_peak("the load")
    classes = compile_client(options.jar, context.stage.directory("client"))
    by_wrk = note("uniform GET/s, by wrk", cold_reads(node, keys, options))
    note("p99 ms of a cached GET, beside half as many cold ones", cached_p99(node, keys, by_wrk / 2, options))
    with java_client(node, 1, classes) as client:
        by_client = note("uniform GET/s, by the Java client", cold_reads(client, keys, options))
    note_peak("the reads")
    alone = note("uniform reads/s of RocksDB alone", rocksdb_alone(node, keys, classes, options))
    note("the Java client's share of that", by_client / alone)
    starts = [(ready_after_kill(node, keys), ready_after_kill(tenth, keys // 10)) for _ in range(options.rounds)]
    note("seconds until ready after kill -9", statistics.median(seconds for seconds, _ in starts))
    note("the same with a tenth of the data", statistics.median(seconds for _, seconds in starts))
    command_line(node, "count", PART)
    note_peak("a list")
    command_line(node, "backup", context.stage.root / "part.backup", "--prefix", PART)
    note_peak("a backup")
    feed_new_member(node, min(keys // 10, 500_000))
    note_peak("a transfer")
    table(f"One node in {options.memory_mib} MiB with {keys:,} values of 1 KiB", ["figure", "value"], [*map(list, figures.items())])


def load_random_keys(context: Any, keys: int) -> None:
    """Measures write amplification. The ballast file and the compactions that follow the load count too."""
    options = context.options
    with limited(options.memory_mib) as cgroup, context.started(Confined.kind("random", cgroup), java_opts=()) as node:
        server, value_bytes = node.servers[0], keys * VALUE_BYTES
        begun, cpu_before = time.monotonic(), server.cpu_seconds()
        put_random(node, keys, keys, SCATTER, options.random_keys)
        seconds = time.monotonic() - begun
        node.require_keys(keys)
        await_compactions(node)
        if node.written_bytes() == 0:
            raise Failure(f"the kernel counted no writes to {node.data()}: name a directory on a disk by --data")
        logged_bytes = metric(node.metrics(), "kvorum_wal_batch_bytes_sum")
        figures = {
            "bytes written per byte of value": node.written_bytes() / value_bytes,
            "of these, records in the log": logged_bytes / value_bytes,
            "KiB per group commit": logged_bytes / node.fsyncs() / 1024,
            "bytes on disk per byte of value": node.table_bytes() / value_bytes,
            "keys loaded/s": keys / seconds,
            "processor µs per key": (server.cpu_seconds() - cpu_before) * 1e6 / keys,
            "peak of resident MiB": peak_mib(server.pid),
        }
        context.save(figures)
        figures["uniform GET/s, by wrk"] = cold_reads(node, keys, options)
        context.save(figures)
    title = f"One node in {options.memory_mib} MiB, loading {keys:,} {options.random_keys} values of 1 KiB under random keys"
    table(title, ["figure", "value"], [*map(list, figures.items())])


def run(context: Any) -> None:
    options = context.options
    keys = (options.data_mib << 20) // VALUE_BYTES
    if options.random_keys:
        load_random_keys(context, keys)
        return
    with contextlib.ExitStack() as made:
        kinds = [Confined.kind(name, made.enter_context(limited(options.memory_mib))) for name in ("full", "tenth")]
        node, tenth = made.enter_context(context.started_together(kinds, java_opts=()))
        for subject, count in ((tenth, keys // 10), (node, keys)):
            put_random(subject, count, count)
            subject.require_keys(count)
            await_compactions(subject)
        measure(context, node, tenth, keys)
