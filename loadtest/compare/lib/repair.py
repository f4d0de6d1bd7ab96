"""What anti-entropy compares after a node has missed 1,000 writes, between a node of each engine."""

import json
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from machine import Failure
from memory import Cgroup, limited, peak_mib
from report import progress, table
from subjects import Kvorum, get, metric, post

ENGINES = ("memory", "disk")
# The disk node sizes itself by its cgroup instead.
HEAP_OF_MEMORY = "-Xmx2g"
MISSED = 1000
BATCH = 2000
CONNECTIONS = 4
ATTEMPTS = 30
REPAIR_SECONDS = 900


class Pair(Kvorum):
    """Both nodes hold every key. They keep no hints, and nobody reads, so only anti-entropy can repair."""

    name = "kvorum-mixed"
    nodes = len(ENGINES)
    cgroup: Cgroup

    def command(self, index: int) -> list[Any]:
        command: list[Any] = super().command(index)
        # The fill is not measured, and the nodes stop cleanly.
        command[command.index("wal.fsync=always")] = "wal.fsync=interval"
        command += ["--set", "limits.hintRecords=0", "--set", f"storage.engine={ENGINES[index]}"]
        if ENGINES[index] == "memory":
            return command
        return self.cgroup.around([part for part in command if part != HEAP_OF_MEMORY])

    def total(self, name: str) -> float:
        return float(sum(metric(get(f"{self.url_of(i)}/metrics", 30), name) for i in range(self.nodes)))

    def await_repair(self) -> None:
        wait_until(lambda: self.total("kvorum_antientropy_due") == 0)


def run(context: Any) -> None:
    keys = context.options.keys
    with limited(context.options.memory_mib) as cgroup, context.started(Pair, java_opts=[HEAP_OF_MEMORY], cgroup=cgroup) as pair:
        progress(f"filling with {keys:,} keys")
        batches = [range(first, min(keys, first + BATCH)) for first in range(0, keys, BATCH)]
        with ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(lambda batch: put(pair.url, batch, "v", 2), batches))
        pair.require_keys(keys)
        pair.await_repair()
        missed = range(0, keys, max(1, keys // MISSED))[:MISSED]
        results = {engine: miss_and_repair(pair, index, missed) for index, engine in enumerate(ENGINES)}
    context.save(results)
    table(
        f"{len(missed):,} missed writes among {keys:,} keys; a node first compares 10 s after its start",
        ["missed by", "compared by both", "per missed write", "seconds from ready", "processor seconds", "disk node's peak MiB"],
        [[engine, *result.values()] for engine, result in results.items()],
    )


def miss_and_repair(pair: Pair, index: int, missed: range) -> dict[str, float]:
    progress(f"the {ENGINES[index]} node misses {len(missed):,} writes")
    compared = "kvorum_antientropy_compared_total"
    other, value = pair.url_of(1 - index), f"missed by {ENGINES[index]}"
    pair.servers[index].stop()
    put(other, missed, value, 1)
    before = metric(get(f"{other}/metrics", 30), compared)
    pair.servers[index].start()
    pair.await_ready()
    began, used = time.monotonic(), sum(server.cpu_seconds() for server in pair.servers)
    pair.await_repair()
    seconds, used = time.monotonic() - began, sum(server.cpu_seconds() for server in pair.servers) - used
    records = pair.total(compared) - before
    # This route shows the node's own record, and repairs nothing.
    stale = sum(json.dumps(value) not in get(f"{pair.url_of(index)}/internal/fetch/k{number}") for number in missed)
    if stale or records < len(missed):
        raise Failure(f"anti-entropy compared {records:.0f} records, and {stale} of {len(missed)} writes are still missing")
    peak = peak_mib(pair.servers[ENGINES.index("disk")].pid)
    return {"compared": int(records), "per_missed_write": records / len(missed), "seconds": seconds, "cpu_seconds": used, "peak_mib": peak}


def put(url: str, numbers: range, value: str, acks: int) -> None:
    items = [{"key": f"k{number}", "value": value} for number in numbers]
    for _ in range(ATTEMPTS):
        failed = [result for result in post(f"{url}/kv?w={acks}&timeoutMs=30000", items, 120) if "code" in result]
        if not failed:
            return
        items = [{"key": result["key"], "value": value} for result in failed]
        time.sleep(1)
    raise Failure(f"{len(failed)} writes failed {ATTEMPTS} times: {failed[0]['detail']}")


def wait_until(done: Callable[[], bool]) -> None:
    deadline = time.monotonic() + REPAIR_SECONDS
    while not done():
        if time.monotonic() > deadline:
            raise Failure(f"anti-entropy is still due after {REPAIR_SECONDS} s")
        time.sleep(0.5)
