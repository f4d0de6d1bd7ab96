"""Three small nodes under minutes of short-lived keys: whether they stay alive, and purge as many keys as they accept."""

import contextlib
import http.client
import json
import re
import statistics
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from client import compile_client, java_command
from machine import Failure, ended, run_client, start_client
from cgroups import Cgroup, limited
from report import progress, table
from subjects import Kvorum3, get, metric, post

DEFAULTS = {"seconds": 300, "memory_mib": 512, "keys": 0}
# A reserved key is purged about 100 seconds after its write, so only the end of a run shows the steady state.
MEASURED_SHARE = 0.4
MEASURED_SECONDS = 120
EXCLUSION_LEVEL = 9
# With --kill, the first run only finds the highest rate, and needs no time for an exclusion.
RATE_SECONDS = 180
# The load goes on for at most this long while a killed node returns, and until that node has served for SERVED_SECONDS.
RETURN_SECONDS = 600
SERVED_SECONDS = 20
CHECK_BEGINS = "The other members have excluded this node"
CHECK_ENDS = "Finished checking for keys"
PATIENCE_SECONDS = 60
BATCH_KEYS = 1000
KINDS = ("plain", "reserved")
HEADERS = [
    "engine", "% of highest rate", "seconds", "new keys/s", "keys made", "purged", "purged / new at the end", "of plain keys",
    "of reserved keys", "live heap, MiB", "records, MiB", "refused writes", "other failed calls", "dead nodes",
]  # fmt: skip
RETURN_HEADERS = ["return, s", "of which the check, s", "failed calls meanwhile"]
REFUSALS = {"memory_full", "disk_full"}


class SmallNodes(Kvorum3):
    """Three nodes as the image runs them, each sized by the limit of its own cgroup."""

    cgroups: list[Cgroup]
    # How many of the nodes, counted from the first, run throughout the load.
    steady = 3

    def command(self, index: int) -> list[Any]:
        return self.cgroups[index].around(["env", "MALLOC_ARENA_MAX=4", *super().command(index)])


@dataclass
class Sample:
    """The totals of each kind of key at one moment."""

    seconds: float
    made: dict[str, float]
    purged: dict[str, float]


def scrape(nodes: SmallNodes) -> list[str]:
    return [str(get(f"{nodes.url_of(index)}/metrics", PATIENCE_SECONDS)) for index in range(nodes.steady)]


def purged_keys(nodes: SmallNodes) -> dict[str, float]:
    """Each replica removes its own copy of a plain key, whereas a reserved key is counted once in the cluster."""
    texts = scrape(nodes)
    return {
        "plain": sum(metric(text, "kvorum_ended_removed_total") for text in texts) / nodes.steady,
        "reserved": sum(metric(text, "kvorum_tombstones_purged_total") for text in texts),
    }


def put_long_lived(nodes: SmallNodes, keys: int) -> None:
    for first in range(0, keys, BATCH_KEYS):
        batch = [{"key": f"key-{number:010d}", "value": "x" * 100} for number in range(first, min(keys, first + BATCH_KEYS))]
        refused = [answer for answer in post(f"{nodes.url}/kv?timeoutMs=30000", batch, PATIENCE_SECONDS) if answer["status"] != 200]
        if refused:
            raise Failure(f"the nodes took only {first} of {keys} long-lived keys: {refused[0]}")


class Return:
    """Starts the killed node after the measured load, and follows it until it serves."""

    def __init__(self, nodes: SmallNodes) -> None:
        self.nodes = nodes
        self.server = nodes.servers[-1]
        self.started: float | None = None
        self.check_began: float | None = None
        self.served: float | None = None

    def follow(self) -> bool:
        """Whether the node has served for long enough. Call this once a second."""
        now = time.monotonic()
        if self.started is None:
            self.started = now
            self.server.start()
        if not self.server.running():
            raise Failure(f"{self.server.name} ended after its return; its last lines:\n{self.server.end_of_log()}")
        log = self.server.log.read_text(errors="replace")
        if self.check_began is None and CHECK_BEGINS in log:
            self.check_began = now
        if self.served is None and CHECK_ENDS in log:
            self.served = now
        return self.served is not None and now - self.served >= SERVED_SECONDS

    def figures(self, failed: int) -> dict[str, Any]:
        if self.started is None or self.check_began is None or self.served is None:
            return {"return_seconds": None, "check_seconds": None, "failed_during_return": failed}
        return {
            "return_seconds": self.served - self.started,
            "check_seconds": self.served - self.check_began,
            "failed_during_return": failed,
        }


def load(nodes: SmallNodes, classes: Path, seconds: int, rate: float, back: Return | None) -> tuple[list[Sample], dict[str, int], int]:
    """Returns a sample of each measured second, the failed calls by their cause, and the number of those during the return.

    A node's death ends the load.
    """
    command = [*java_command(nodes, "JobMix", nodes.nodes, classes), seconds + (RETURN_SECONDS if back else 0), rate]
    end = time.monotonic() + seconds
    later = 0
    samples: list[Sample] = []
    failed: dict[str, int] = {}
    with ended(start_client(command, stdout=subprocess.PIPE)) as generator:
        for line in generator.stdout:
            totals, now = json.loads(line), time.monotonic()
            if back and now >= end:
                later = sum(totals["failed"].values()) - sum(failed.values())
                if back.follow():
                    return samples, failed, later
                continue
            failed = totals.pop("failed")
            try:
                samples.append(Sample(now, totals, purged_keys(nodes)))
            except (OSError, http.client.HTTPException) as cause:
                progress(f"a node did not report its metrics: {cause}")
            if not all(server.running() for server in nodes.servers[: nodes.steady]):
                return samples, failed, later
        if generator.wait() != 0:
            raise Failure(f"the load generator ended with status {generator.returncode}")
    return samples, failed, later


def rates(samples: list[Sample], kind: str) -> tuple[float, float]:
    """New and purged keys a second. Purges come in bursts, so these are the slopes of the lines that fit the totals best."""
    times = [sample.seconds for sample in samples]
    made = statistics.linear_regression(times, [sample.made[kind] for sample in samples])
    purged = statistics.linear_regression(times, [sample.purged[kind] for sample in samples])
    return made.slope, purged.slope


def ratio(made: float, purged: float) -> float | None:
    return purged / made if made > 0 else None


def live_heap_mib(pid: int) -> float:
    """The histogram follows a full collection, and ends with its totals."""
    histogram = run_client(["jcmd", pid, "GC.class_histogram"], PATIENCE_SECONDS)
    return int(re.findall(r"^Total\s+\d+\s+(\d+)", histogram, re.MULTILINE)[0]) / (1 << 20)


def figures(nodes: SmallNodes, seconds: int, samples: list[Sample], failed: dict[str, int]) -> dict[str, Any]:
    measured = min(MEASURED_SECONDS, MEASURED_SHARE * seconds)
    last = [sample for sample in samples if samples[-1].seconds - sample.seconds <= measured]
    by_kind = {kind: rates(last, kind) if len(last) > 1 else (0.0, 0.0) for kind in KINDS}
    made, purged = (sum(both) for both in zip(*by_kind.values(), strict=True))
    dead = [server for server in nodes.servers[: nodes.steady] if not server.running()]
    for server in dead:
        progress(f"{server.name} ended with status {server.process.returncode}; its last lines:\n{server.end_of_log(3)}")
    return {
        "keys_per_second": made,
        "made": round(sum(samples[-1].made.values())) if samples else 0,
        "purged": round(sum(samples[-1].purged.values())) if samples else 0,
        "ratio": ratio(made, purged),
        **{f"{kind}_ratio": ratio(*by_kind[kind]) for kind in KINDS},
        "live_heap_mib": None if dead else max(live_heap_mib(server.pid) for server in nodes.servers[: nodes.steady]),
        "record_mib": None if dead else max(metric(text, "kvorum_record_memory_bytes") for text in scrape(nodes)) / (1 << 20),
        "refused": sum(count for cause, count in failed.items() if cause in REFUSALS),
        "failed": sum(count for cause, count in failed.items() if cause not in REFUSALS),
        "dead": len(dead),
    }


def kill_one(nodes: SmallNodes) -> Return:
    """A cluster excludes a member only from level 9, which it reaches while all members are up."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while min(metric(text, "kvorum_cluster_level") for text in scrape(nodes)) < EXCLUSION_LEVEL:
        if time.monotonic() > deadline:
            raise Failure(f"the nodes did not reach level {EXCLUSION_LEVEL}")
        time.sleep(1)
    nodes.steady -= 1
    nodes.servers[-1].kill()
    return Return(nodes)


def measure(context: Any, engine: str, classes: Path, seconds: int, rate: float) -> dict[str, Any]:
    """One run on a new cluster. A rate of 0 is the highest that the nodes take."""
    with contextlib.ExitStack() as made:
        cgroups = [made.enter_context(limited(context.options.memory_mib)) for _ in range(SmallNodes.nodes)]
        nodes = made.enter_context(context.started(SmallNodes, java_opts=(), cgroups=cgroups, settings=[f"storage.engine={engine}"]))
        put_long_lived(nodes, context.options.keys)
        back = kill_one(nodes) if context.options.kill and rate else None
        samples, failed, later = load(nodes, classes, seconds, rate, back)
        if failed:
            progress(f"failed calls: {failed}")
        result = figures(nodes, seconds, samples, failed)
        if context.options.kill:
            result |= (back or Return(nodes)).figures(later)
        # A dead node is a result here, and no reason to end the benchmark.
        nodes.servers = [server for server in nodes.servers if server.running()]
        return result


def run(context: Any) -> None:
    options = context.options
    classes = compile_client(options.jar, options.classes.with_name("client-classes"))
    rows: list[dict[str, Any]] = []
    for engine in options.engines:
        highest = float(options.highest_rate or 0)
        for percent in options.percents if highest else (100, *options.percents):
            seconds = min(options.seconds, RATE_SECONDS) if options.kill and not highest else options.seconds
            progress(f"{engine}: {seconds} s at {percent}% of the highest rate")
            result = measure(context, engine, classes, seconds, highest * percent / 100)
            rows.append({"engine": engine, "percent": percent, "seconds": seconds, **result})
            context.save({"runs": rows})
            highest = highest or rows[-1]["keys_per_second"]
            if not highest:
                break
    title = f"Three nodes of {options.memory_mib} MiB, beside {options.keys:,} long-lived keys"
    table(title, HEADERS + (RETURN_HEADERS if options.kill else []), [list(row.values()) for row in rows])
