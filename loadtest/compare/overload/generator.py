"""The load generator in Python, with one client for asyncio. lib/overload_generators.py describes its arguments, and what it is asked."""

import asyncio
import collections
import json
import os
import sys
import time

from kvorum import AsyncKvorum, KvorumError

TICK_SECONDS = 0.005
TIMELY_SECONDS = 5
KEYS = 4999
LOCKS = 5
VALUE = "x" * 100

Step = dict[str, float]


class Generator:
    def __init__(self, kv: AsyncKvorum, op: str, prefix: str) -> None:
        self.kv, self.op, self.prefix = kv, op, prefix
        self.steps: list[Step] = []
        self.waiting: set[asyncio.Task[None]] = set()
        self.calls = self.callers = 0

    async def send(self, key: str, step: Step) -> None:
        def function() -> str:
            step["ran"] += 1
            return VALUE

        match self.op:
            case "put":
                await self.kv.put(key, VALUE)
            case "add":
                await self.kv.add(key)
            case "once":
                await self.kv.once(key, function)
            case "lock":
                await (await self.kv.lock(key)).close()

    async def counted(self, key: str, own: Step, began: float) -> None:
        try:
            await self.send(key, own)
        except KvorumError as failure:
            own[f"failed {type(failure).__name__}"] += 1
        else:
            own["timely" if time.monotonic() - began <= TIMELY_SECONDS else "late"] += 1
            self.steps[-1]["completed"] += 1

    def call(self) -> None:
        key = f"{self.op}:{self.calls % KEYS}" if self.op in ("put", "add") else f"{self.prefix}{self.calls}"
        self.calls += 1
        self.steps[-1]["offered"] += 1
        task = asyncio.create_task(self.counted(key, self.steps[-1], time.monotonic()))
        self.waiting.add(task)
        task.add_done_callback(self.ended)

    def ended(self, task: asyncio.Task[None]) -> None:
        self.waiting.remove(task)
        if len(self.waiting) < self.callers:
            self.call()

    async def step(self, rate: int, callers: int) -> list[Step]:
        began, passed, offered = time.monotonic(), 0.0, 0
        self.steps.append(collections.defaultdict(int, began=began))
        self.callers = callers
        while passed < 1:
            await asyncio.sleep(min(TICK_SECONDS, 1 - passed))
            passed = min(1, time.monotonic() - began)
            for _ in range(max(int(rate * passed) - offered, callers - len(self.waiting))):
                self.call()
                offered += 1
        return self.steps


async def serve(urls: str, _clients: str, op: str, prefix: str) -> None:
    kv = AsyncKvorum(urls)
    generator = Generator(kv, op, prefix)
    locks = [await kv.lock(f"{prefix}{number}") for number in range(LOCKS if op == "hold" else 0)]
    while line := await asyncio.to_thread(sys.stdin.readline):
        print(json.dumps([lock.is_held() for lock in locks] or await generator.step(*map(int, line.split()))), flush=True)
    # An orderly end would wait for the calls of the overload.
    os._exit(0)


if __name__ == "__main__":
    asyncio.run(serve(*sys.argv[1:]))
