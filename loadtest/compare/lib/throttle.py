"""Gives servers a fixed share of the time, as the CPU limit of a container does, but without root."""

import contextlib
import signal
import threading
import time
from collections.abc import Iterator

from machine import Server

PERIOD_SECONDS = 0.02


@contextlib.contextmanager
def throttled(servers: list[Server], percent: int) -> Iterator[None]:
    """They run for this share of each period, and are stopped for the rest. The list may change meanwhile. They run on after the block."""
    ended = threading.Event()

    def cycle() -> None:
        while not ended.is_set():
            now = list(servers)
            for number, share in ((signal.SIGSTOP, 100 - percent), (signal.SIGCONT, percent)):
                for server in now:
                    server.signal(number)
                time.sleep(PERIOD_SECONDS * share / 100)

    thread = threading.Thread(target=cycle, daemon=True)
    try:
        thread.start()
        yield
    finally:
        ended.set()
        thread.join()
