"""Keys all over the ring, with their acknowledged values. The workers overwrite their few keys too quickly to notice a late loss."""

import asyncio
import json
from pathlib import Path

from kvorum import AsyncKvorum, Operation

# These are written once, and must survive every change of members.
CONSTANT = {f"ledger/constant/{number}": f"{number:0200}" for number in range(1000)}
# These are rewritten or deleted in turn. Their number is fixed, so the nodes' memory has no reason to grow.
CHANGING_KEYS = 1000
DELETE_EVERY = 7


class Ledger:
    def __init__(self, kv: AsyncKvorum) -> None:
        self._kv = kv
        self._acknowledged = dict(CONSTANT)
        self._writes = 0

    async def fill(self) -> None:
        puts = [Operation.put(key, value) for key, value in CONSTANT.items()]
        for first in range(0, len(puts), 50):
            for outcome in await self._kv.batch(puts[first:first + 50]):
                assert outcome.succeeded, outcome.failure

    async def write_until(self, stopping: asyncio.Event, pause_seconds: float) -> None:
        while not stopping.is_set():
            self._writes += 1
            key = f"ledger/changing/{self._writes % CHANGING_KEYS}"
            found, expected = await self._kv.get(key), self._acknowledged.pop(key, None)
            assert found == expected, f"{key} is {found}, but {expected} was acknowledged"
            if self._writes % DELETE_EVERY == 0:
                await self._kv.delete(key)
            else:
                await self._kv.put(key, str(self._writes))
                self._acknowledged[key] = str(self._writes)
            await asyncio.sleep(pause_seconds)

    async def judge(self) -> None:
        stored = {entry.key: entry.value async for entry in self._kv.entries("ledger/")}
        wrong = sorted({key for key, _ in stored.items() ^ self._acknowledged.items()})
        assert not wrong, f"{len(wrong)} keys differ from what was acknowledged, such as {wrong[:5]}"
        print(f"{len(stored)} keys are as acknowledged, after {self._writes} changes")


def judge_backup(file: Path) -> None:
    saved = {entry["key"]: entry.get("value") for entry in map(json.loads, file.read_text().splitlines()[1:-1])}
    missing = [key for key, value in CONSTANT.items() if saved.get(key) != value]
    assert not missing, f"{file.name} lacks the values of {len(missing)} keys, such as {missing[:5]}"
