"""What the Python callers share: the arguments of a call, and ways to treat a blocking client like one for asyncio."""

import contextlib
import functools
import inspect
import json
import uuid
from collections.abc import AsyncIterable, Iterable
from pathlib import Path
from typing import Any

CONCURRENT_CALLS = 64
COUNTERS = 10
# So many calls in so many seconds are never reached, and the key of the limit lasts from one call to the next.
RATE, RATE_SECONDS = 1_000_000, 86_400
ONCE_SECONDS = 5
LEASE_SECONDS = 30
compact_json = json.JSONEncoder(separators=(",", ":")).encode


class Row:
    """A subclass has a method `call_NAME` for each call, and `before_NAME` if that call needs something which is not to be timed."""

    def __init__(self, call: str, kind: str, file: str, key: str, count: int) -> None:
        self.call = call.replace("-", "_")
        self.kind = kind
        self.file = file
        self.key = key
        self.count = count
        self.value = self.decode(Path(file).read_bytes())
        self.resources = contextlib.AsyncExitStack()

    @functools.cached_property
    def keys(self) -> list[str]:
        return [f"{self.key}{number:07}" for number in range(self.count or CONCURRENT_CALLS)]

    @functools.cached_property
    def counters(self) -> list[str]:
        return [f"{self.key}{number % COUNTERS}" for number in range(self.count)]

    def new_key(self) -> str:
        return f"{self.key}{uuid.uuid4()}"

    def decode(self, data: bytes) -> Any:
        return data if self.kind == "bytes" else data.decode() if self.kind in ("text", "utf8") else json.loads(data)

    def encode(self, value: Any) -> bytes:
        return value if isinstance(value, bytes) else (value if isinstance(value, str) else compact_json(value)).encode()

    def close_later(self, close: Any) -> None:
        self.resources.push_async_callback(lambda: done(close()))


async def done(result: Any) -> Any:
    return await result if inspect.isawaitable(result) else result


async def collected(items: Iterable[Any] | AsyncIterable[Any]) -> list[Any]:
    return [item async for item in items] if isinstance(items, AsyncIterable) else list(items)


def next_version(document: dict[str, Any]) -> dict[str, Any]:
    document["version"] += 1
    return document


def expect(found: object, expected: object) -> None:
    if found != expected:
        raise AssertionError(f"expected {expected!r:.60}, found {found!r:.60}")
