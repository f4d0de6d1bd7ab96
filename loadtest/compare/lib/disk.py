"""One node with far more data than memory: cold reads, the start after a crash, and its resident memory."""

import base64
import contextlib
import json
import random
import statistics
import subprocess
import time
import types
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from generators import Load, timed, wrk_command, wrk_result
from growth import restart
from machine import Failure, Server, ended, free_port, run_client, start_client
from cgroups import Cgroup, limited
from memory import PATIENCE_SECONDS, SEEDS, STEP_SECONDS, peak_mib
from report import progress, table
from settling import settle
from subjects import Kvorum1, java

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


def random_text(source: random.Random) -> Values:
    """Random bytes in base64, like the encrypted or compressed values of an application."""
    text = base64.b64encode(source.randbytes(16 << 20))

    def value(number: int) -> bytes:
        at = number * SCATTER % (len(text) - VALUE_BYTES)
        return b'"%b"' % text[at : at + VALUE_BYTES]

    return value


def put_random(node: Confined, keys: int, count: int, stride: int = 1) -> None:
    """Puts so many of the keys from 1 to `keys`, each `stride` behind the last."""
    seed = next(SEEDS)
    value = random_text(random.Random(seed))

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


def cold_reads(subject: Confined, keys: int, options: Any) -> float:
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
    cold_rate = note("uniform GET/s", cold_reads(node, keys, options))
    note("p99 ms of a cached GET, beside half as many cold ones", cached_p99(node, keys, cold_rate / 2, options))
    note_peak("the reads")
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


def run(context: Any) -> None:
    options = context.options
    keys = (options.data_mib << 20) // VALUE_BYTES
    with contextlib.ExitStack() as made:
        kinds = [Confined.kind(name, made.enter_context(limited(options.memory_mib))) for name in ("full", "tenth")]
        node, tenth = made.enter_context(context.started_together(kinds, java_opts=()))
        for subject, count in ((tenth, keys // 10), (node, keys)):
            put_random(subject, count, count)
            subject.require_keys(count)
            await_compactions(subject)
        measure(context, node, tenth, keys)
