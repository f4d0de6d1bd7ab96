"""The Python side of comparison.py: callers.py kvorum|redis PORT blocking|asyncio

It reads one load from each line of its input, and prints a line with the measurement.
"""

import asyncio
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from typing import Any


class Round:
    """One measurement, which begins when it is created. Each caller has its own key, and makes at least one call."""

    def __init__(self, load: dict[str, Any], client: Any) -> None:
        self._keys = [f"{load['size']}:{caller}" for caller in range(load["callers"])]
        self._value = "x" * load["size"]
        self._is_put = load["operation"] == "PUT"
        self._read = client.get
        self._write = client.put if hasattr(client, "put") else client.set
        self._processor_before = time.process_time()
        self._started_at = time.monotonic()
        self._deadline = self._started_at + load["seconds"]

    def run_threads(self) -> None:
        with ThreadPoolExecutor(len(self._keys)) as threads:
            self._report(sum(threads.map(self._call_blocking, self._keys)))

    async def run_tasks(self) -> None:
        self._report(sum(await asyncio.gather(*map(self._call_async, self._keys))))

    def _call_blocking(self, key: str) -> int:
        calls = 0
        while calls == 0 or time.monotonic() < self._deadline:
            if self._is_put:
                self._write(key, self._value)
            else:
                assert len(self._read(key)) == len(self._value)
            calls += 1
        return calls

    async def _call_async(self, key: str) -> int:
        calls = 0
        while calls == 0 or time.monotonic() < self._deadline:
            if self._is_put:
                await self._write(key, self._value)
            else:
                assert len(await self._read(key)) == len(self._value)
            calls += 1
        return calls

    def _report(self, calls: int) -> None:
        seconds = time.monotonic() - self._started_at
        processor_seconds = time.process_time() - self._processor_before
        print(json.dumps({"calls": calls, "seconds": seconds, "processor_seconds": processor_seconds}), flush=True)


def connect(store: str, port: str, *, blocking: bool) -> Any:
    if store == "redis":
        return import_module("redis" if blocking else "redis.asyncio").Redis(host="127.0.0.1", port=int(port))
    kvorum = import_module("kvorum")
    client_class = kvorum.Kvorum if blocking else kvorum.AsyncKvorum
    return client_class(f"127.0.0.1:{port}", timeout=30)


async def serve_async(store: str, port: str) -> None:
    async with connect(store, port, blocking=False) as client:
        while line := await asyncio.to_thread(sys.stdin.readline):
            await Round(json.loads(line), client).run_tasks()


def main(store: str, port: str, style: str) -> None:
    if style == "asyncio":
        asyncio.run(serve_async(store, port))
        return
    with connect(store, port, blocking=True) as client:
        for line in sys.stdin:
            Round(json.loads(line), client).run_threads()


if __name__ == "__main__":
    main(*sys.argv[1:])
