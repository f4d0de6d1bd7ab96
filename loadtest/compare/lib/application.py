"""A light application beside an operation: the Java client with its defaults, whose failed calls are counted."""

import contextlib
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from fill import fill
from generators import answer_of, tell
from machine import Failure

PREFIX = "application/"
PLAIN_KEYS = 1000
# With the counter.
KEYS = PLAIN_KEYS + 1
VALUE_BYTES = 100
PER_SECOND = 10
SLICE_SECONDS = 2


class Application:
    """Sends so many PUTs, GETs and adds a second each, whether or not the earlier ones have ended."""

    def __init__(self, client: Any) -> None:
        self.client = client
        fill(client, PLAIN_KEYS, VALUE_BYTES, 8, prefix=PREFIX)
        self.calls: list[list[Any]] = []
        # The first calls of a JVM are slow, and the first add creates the counter.
        self.send_slice()
        warm_up = self.tally()
        if warm_up["failed_calls"]:
            raise Failure(f"the application failed before any operation: {warm_up['first_failure']}")

    def send_slice(self) -> None:
        load = {"ops": "PUT,GET,ADD_TO_ONE", "prefixes": f"{PREFIX},{PREFIX},{PREFIX}counter", "keys": PLAIN_KEYS, "bytes": VALUE_BYTES}
        tell(self.client.generator, "steady", rate=PER_SECOND, seconds=SLICE_SECONDS, **load)
        self.calls += answer_of(self.client.generator)["writes"]

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        stop = threading.Event()

        def send() -> None:
            while not stop.is_set():
                self.send_slice()

        with ThreadPoolExecutor(1) as thread:
            sending = thread.submit(send)
            try:
                yield
            finally:
                stop.set()
            sending.result()

    def tally(self, before: float = float("inf")) -> dict[str, Any]:
        """Counts and forgets the calls that began before this time of the wall clock."""
        calls = [call for call in self.calls if call[1] < before * 1e6]
        self.calls = self.calls[len(calls) :]
        failures = [f"{op}: {failure}" for op, _, _, failure in calls if failure]
        return {
            "calls": len(calls),
            "failed_calls": len(failures),
            "first_failure": failures[0] if failures else None,
            "longest_call_ms": max(((ended - began) / 1000 for _, began, ended, _ in calls), default=0.0),
        }
