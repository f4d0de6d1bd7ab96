"""One node under a memory limit: how many keys it takes, and whether it stays alive when it is full."""

import itertools
import json
import re
import time
import urllib.error
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cgroups import Cgroup, limited
from fill import fill
from generators import Load, timed
from growth import restart
from machine import Failure
from report import progress, table
from subjects import Kvorum1, get, metric, post

BATCH_KEYS = 1000
LARGE_BYTES = 1 << 20
# A full node answers slowly where other programs have the processors, and nothing is timed here.
PATIENCE_SECONDS = 600
STEP_SECONDS = 3600
LIST_TRIES = 20
# The same batch is sent again after these.
PASSING = {"overloaded", "deadline_expired", "outcome_unknown", "memory_full"}
SEEDS = itertools.count(1)


class Limited(Kvorum1):
    """A node whose JVM starts inside the cgroup, and so sizes itself by its limit as in a container."""

    cgroup: Cgroup

    def command(self, index: int) -> list[Any]:
        return self.cgroup.around([*super().command(index), "--set", "snapshot.intervalSeconds=5"])

    def ask(self, url: str, seconds: int = 5) -> str:
        return str(get(url, max(seconds, PATIENCE_SECONDS)))


def snapshots_of(subject: Limited) -> int:
    return int(metric(subject.metrics(), "kvorum_snapshots_total", result="done"))


class Trial:
    """What the node goes through. It has the keys from 1 to `keys`, and one large value."""

    def __init__(self, subject: Limited, options: Any) -> None:
        self.subject = subject
        self.options = options
        self.keys = 0
        self.batch_keys = max(1, min(BATCH_KEYS, LARGE_BYTES // options.value_bytes))
        # Batches make it quick where values are small enough for them.
        self.overwrite = "BATCH" if self.batch_keys == BATCH_KEYS else "PUT"

    def steps(self) -> dict[str, Callable[[], object]]:
        return {
            "GET of 1 MiB while it is empty": lambda: self.load_large("GET"),
            "filled until it refuses": self.fill,
            "GET and PUT, 1,000 connections": lambda: self.load("90/10", 1000, self.options.value_bytes),
            "GET of 1 MiB, 256 connections": lambda: self.load_large("GET"),
            "PUT of 1 MiB, 256 connections": lambda: self.load_large("PUT"),
            "first list": self.first_list,
            "snapshot while keys are overwritten": self.snapshot,
            "kill -9 and start": lambda: restart(self.subject, kill=True),
            "shorter values, which leave gaps": lambda: self.load(self.overwrite, 16, self.options.value_bytes // 2),
            "filled again": self.fill,
            "SIGTERM and start": lambda: restart(self.subject, kill=False),
        }

    def fill(self) -> None:
        value = "x" * self.options.value_bytes
        deadline = time.monotonic() + STEP_SECONDS
        while time.monotonic() < deadline:
            batch = [{"key": f"key-{self.keys + 1 + i:010d}", "value": value} for i in range(self.batch_keys)]
            answers = post(f"{self.subject.url}/kv?timeoutMs=30000", batch, PATIENCE_SECONDS)
            refusals = {answer["code"] for answer in answers if answer["status"] != 200}
            if refusals == {"memory_full"}:
                return
            if not refusals:
                self.keys += self.batch_keys
            elif not refusals <= PASSING:
                raise Failure(f"{self.subject.name} refused keys behind {self.keys} with {', '.join(sorted(refusals))}")
        raise Failure(f"{self.subject.name} is not full after {STEP_SECONDS} s")

    def load(self, op: str, connections: int, value_bytes: int) -> None:
        timed(self.subject, Load(op, connections, self.keys, value_bytes), self.options.seconds, next(SEEDS))

    def load_large(self, op: str) -> None:
        if self.keys == 0:
            fill(self.subject, 1, LARGE_BYTES, 1, prefix="large-")
        timed(self.subject, Load(op, 256, 1, LARGE_BYTES, prefix="large-"), self.options.seconds, 1)

    def first_list(self) -> None:
        """The node may still be busy with the load before."""
        for _ in range(LIST_TRIES):
            try:
                if json.loads(self.subject.ask(f"{self.subject.url}/kv?prefix=key-&timeoutMs=30000"))["keys"]:
                    return
            except urllib.error.HTTPError as refusal:
                progress(f"{self.subject.name} refused the list: {refusal.read().decode()}")
        raise Failure(f"{self.subject.name} listed no keys in {LIST_TRIES} tries")

    def snapshot(self) -> None:
        """One is due when the log has become as long as the store."""
        before, deadline = snapshots_of(self.subject), time.monotonic() + STEP_SECONDS
        while snapshots_of(self.subject) == before:
            if time.monotonic() > deadline:
                raise Failure(f"{self.subject.name} wrote no snapshot in {STEP_SECONDS} s")
            self.load(self.overwrite, 16, self.options.value_bytes)


def run(context: Any) -> None:
    options = context.options
    steps: list[dict[str, Any]] = []
    with limited(options.memory_mib) as cgroup:
        try:
            with context.started(Limited, java_opts=(), cgroup=cgroup) as subject:
                for name, step in Trial(subject, options).steps().items():
                    progress(f"{subject.name}: {name}")
                    step()
                    steps.append({"step": name, "keys": subject.key_count(), "peak_mib": peak_mib(subject.servers[0].pid)})
        finally:
            context.save({"steps": steps, "killed": cgroup.kills() > 0})
            title = f"One node in {options.memory_mib} MiB, values of {options.value_bytes} bytes; the peak is since its last start"
            table(title, ["after", "keys", "peak of resident memory, MiB"], [list(row.values()) for row in steps])
            print(f"\nKilled for memory: {'yes' if cgroup.kills() else 'no'}")


def peak_mib(pid: int) -> int:
    """Of the process. That of the cgroup is always its limit, for the page cache takes whatever is free."""
    return int(re.findall(r"VmHWM:\s+(\d+) kB", Path(f"/proc/{pid}/status").read_text())[0]) >> 10
