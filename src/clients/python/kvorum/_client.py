"""The client for asyncio, which is also the core of the blocking one."""

from __future__ import annotations

import asyncio
import copy
import inspect
import itertools
import ssl
from collections.abc import AsyncIterator, Awaitable, Callable, Generator, Iterable, Iterator
from typing import TYPE_CHECKING, Any, Final, Generic, TypeVar
from urllib.parse import quote, urlencode

from . import _endpoints
from ._call import Call, run
from ._credentials import File, Token, tls_context
from ._errors import ConditionFailedError, Json, KvorumError, LockHeldError, UnavailableError, UnknownOutcomeError
from ._lock import AsyncFencedLock, LockOptions
from ._mirror import Mirror, MirrorOptions
from ._operations import AddOptions, Entry, ExpiryOptions, Operation, Outcome, ReadOptions, WriteOptions, encode, entry_of, to_json
from ._queues import Queues
from ._time import Duration, backoff, now, seconds
from ._transport import Transport
from ._watch import AsyncWatch, WatchEvent, WatchOptions

if TYPE_CHECKING:
    from typing_extensions import Unpack

DELETE: Final = object()
"""What the function of an update returns to delete the key."""

# A node runs this many items at once, and the size passes nginx's default limit.
_MAX_PART_ITEMS = 256
_MAX_PART_BYTES = 512 << 10
# The seconds for which an update delays the next one of its key. Turns only save work; the write's condition keeps an update atomic.
_UPDATE_TURN = 0.2

R = TypeVar("R", AsyncFencedLock, AsyncWatch, Mirror)


class Opening(Generic[R]):
    """A lock, watch or mirror that is opened by `await` or by `async with`."""

    def __init__(self, open: Callable[[], Awaitable[R]]) -> None:
        self._open: Callable[[], Awaitable[R]] = open

    def __await__(self) -> Generator[Any, None, R]:
        return self._open().__await__()

    async def __aenter__(self) -> R:
        self._opened: R = await self._open()
        return self._opened

    async def __aexit__(self, *_: object) -> None:
        await self._opened.__aexit__()


class OpeningWatch(Opening[AsyncWatch]):
    async def __aiter__(self) -> AsyncIterator[WatchEvent]:
        async with self as watch:
            while event := await anext(watch, None):
                yield event


def _parts(operations: list[Operation]) -> Iterator[list[int]]:
    """Splits a batch into parts that name no key twice, so that a repeat cannot overtake a later operation on its key."""
    parts: list[list[int]] = []
    seen: dict[str, int] = {}
    count = size = 0
    for index, operation in enumerate(operations):
        if count == _MAX_PART_ITEMS or size + len(operation._line) > _MAX_PART_BYTES:
            yield from parts
            parts, seen, count, size = [], {}, 0, 0
        count, size = count + 1, size + len(operation._line)
        number = seen[operation.key] = seen.get(operation.key, -1) + 1
        if number == len(parts):
            parts.append([])
        parts[number].append(index)
    yield from parts


def _is_hopeless(result: Json | KvorumError) -> bool:
    """Whether, after a part that no node has run, each further one would wait for its timeout, or count as another failed login."""
    return isinstance(result, KvorumError) and (isinstance(result, UnavailableError | UnknownOutcomeError) or result.status in (401, 429))


class AsyncKvorum:
    """A client of a Kvorum cluster, for one event loop. It connects lazily.

    A str is stored as text, bytes as bytes, and any other value as JSON. Durations are seconds or timedeltas. A cancelled write may
    have been applied.
    """

    def __init__(self, *endpoints: str | Iterable[str], timeout: Duration = 5, connect_timeout: Duration = 1,
                 token: str | Callable[[], str] | None = None, token_file: File | None = None, authorities: File | None = None,
                 certificate: File | tuple[File, File] | None = None, ssl_context: ssl.SSLContext | None = None, connections: int = 32,
                 wait_queue: int = 10_000, retry_writes: bool = True, max_answer_bytes: int = 128 << 20) -> None:
        has_files = authorities is not None or certificate is not None
        if ssl_context and has_files:
            raise ValueError("Set either ssl_context, or authorities and certificate")
        if connections < 1 or wait_queue < 0:
            raise ValueError(f"connections must be at least 1 and wait_queue at least 0, got {connections} and {wait_queue}")
        parsed = _endpoints.parse(endpoints or ["localhost:8080"], has_files or ssl_context is not None)
        # Loading the system's authorities takes time that plain HTTP can save.
        needs_tls = has_files or any(endpoint.url.lower().startswith("https:") for endpoint in parsed)
        tls = ssl_context or (tls_context(authorities, certificate) if needs_tls else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
        self._transport = Transport(parsed, Token(token, token_file), tls, seconds("timeout", timeout),
                                    seconds("connect_timeout", connect_timeout), connections, wait_queue, retry_writes, max_answer_bytes)
        self._updates = Queues()

    def _timeout(self, timeout: Duration | None) -> float:
        return self._transport.timeout if timeout is None else seconds("timeout", timeout)

    async def _run(self, operation: Operation, timeout: Duration | None) -> Entry | None:
        with self._transport.in_flight():
            return await run(self._transport, operation, self._timeout(timeout))

    async def _whether(self, operation: Operation, timeout: Duration | None) -> bool:
        try:
            await self._run(operation, timeout)
        except ConditionFailedError:
            return False
        return True

    async def get(self, key: str, default: Any = None, *, timeout: Duration | None = None, **options: Unpack[ReadOptions]) -> Any:
        """The key's value, or `default` if it has none."""
        entry = await self.get_entry(key, timeout=timeout, **options)
        return entry.value if entry else default

    async def get_entry(self, key: str, *, timeout: Duration | None = None, **options: Unpack[ReadOptions]) -> Entry | None:
        """The key's value with its ETag and expiry, or None."""
        return await self._run(Operation.get(key, **options), timeout)

    async def put(self, key: str, value: object, *, timeout: Duration | None = None, **options: Unpack[WriteOptions]) -> Entry:
        """Writes a value. Raises ConditionFailedError if a condition among the options is not met."""
        entry = await self._run(Operation.put(key, value, **options), timeout)
        assert entry
        return entry

    async def put_if_absent(self, key: str, value: object, *, timeout: Duration | None = None, **options: Unpack[ExpiryOptions]) -> bool:
        """Writes only if the key has no value, and returns whether it did."""
        return await self._whether(Operation.put(key, value, if_absent=True, **options), timeout)

    async def replace(self, key: str, etag: str | None, value: object, *, timeout: Duration | None = None,
                      **options: Unpack[ExpiryOptions]) -> bool:
        """Writes only if the value still has this ETag, and returns whether it did."""
        return await self._whether(Operation.put(key, value, if_match=etag, **options), timeout)

    async def remove(self, key: str, etag: str | None, *, timeout: Duration | None = None) -> bool:
        """Deletes only if the value still has this ETag, and returns whether it did."""
        return await self._whether(Operation.delete(key, if_match=etag), timeout)

    async def delete(self, key: str, *, timeout: Duration | None = None, **options: Unpack[WriteOptions]) -> None:
        """Deletes a key. Deleting a missing key succeeds."""
        await self._run(Operation.delete(key, **options), timeout)

    async def expire(self, key: str, *, timeout: Duration | None = None, **options: Unpack[WriteOptions]) -> bool:
        """Sets the expiry to `ttl` or `expires`, or removes it if there is neither. Returns False if the key has no value."""
        return await self._run(Operation.expire(key, **options), timeout) is not None

    async def add(self, key: str, amount: int = 1, *, timeout: Duration | None = None, **options: Unpack[AddOptions]) -> int:
        """Adds atomically, and returns the sum. A missing key counts as 0. Raises ConditionFailedError beyond `min` or `max`."""
        entry = await self._run(Operation.add(key, amount, **options), timeout)
        assert entry
        return int(entry.value)

    async def take(self, key: str, default: Any = None, *, timeout: Duration | None = None, **options: Unpack[WriteOptions]) -> Any:
        """Deletes a key and returns its value, which only one caller gets. The others get `default`."""
        entry = await self._run(Operation.take(key, **options), timeout)
        return entry.value if entry else default

    async def update(self, key: str, change: Callable[[Any], Any], default: Any = None, *, timeout: Duration | None = None,
                     **options: Unpack[ExpiryOptions]) -> Any:
        """Changes a value atomically, and returns the new one. It keeps its expiry unless the options set one.

        `change` gets the value, or `default` if there is none, and returns the new value or DELETE. It can run several times.
        """
        patience = self._timeout(timeout)
        deadline, turn = now() + patience, _UPDATE_TURN
        with self._transport.in_flight():
            for attempt in itertools.count():
                async with self._updates.turn(key, deadline - now(), turn) as in_time:
                    if not in_time:
                        raise UnavailableError("The update was not applied: it timed out behind this client's other updates of the key")
                    begun_at = now()
                    try:
                        # Each request gets the whole timeout, because a write with only the last milliseconds would end as unknown.
                        return await self._update_once(key, change, default, patience, options)
                    except (ConditionFailedError, UnavailableError):
                        if now() + (pause := backoff(attempt, 0.004, 0.2)) > deadline:
                            raise
                # A slow function needs a longer turn, or it would never win.
                turn = max(turn, 2 * (now() - begun_at))
                await asyncio.sleep(pause)

    async def _update_once(self, key: str, change: Callable[[Any], Any], default: Any, timeout: float, options: ExpiryOptions) -> Any:
        entry = await run(self._transport, Operation.get(key, linearizable=True), timeout)
        # The function may change its argument, and may run again.
        before = entry.value if entry else copy.deepcopy(default)
        stored = to_json(encode(before)) if entry else None
        after = change(before)
        after = await after if inspect.isawaitable(after) else after
        if after is None and before is not None:
            raise TypeError("The function of update() returned None. Return the new value, or kvorum.DELETE to delete the key")
        sets_expiry = options.get("ttl") is not None or options.get("expires") is not None
        if after is DELETE or after is None:
            if entry and after is DELETE:
                await run(self._transport, Operation.delete(key, if_match=entry.etag), timeout)
            return None
        if not entry:
            await run(self._transport, Operation.put(key, after, if_absent=True, **options), timeout)
        elif sets_expiry or to_json(encode(after)) != stored:
            content_type = entry.content_type if type(after) is type(before) else None
            put = Operation.put(key, after, if_match=entry.etag, keep_ttl=not sets_expiry, content_type=content_type, **options)
            await run(self._transport, put, timeout)
        return after

    async def batch(self, operations: Iterable[Operation], *, timeout: Duration | None = None) -> list[Outcome]:
        """Runs any number of operations, and returns their outcomes in order. It is no transaction, and the timeout is for each part."""
        listed = list(operations)
        if not all(isinstance(operation, Operation) for operation in listed):
            raise TypeError("A batch takes operations such as Operation.get(key)")
        outcomes: dict[int, Outcome] = {}
        unsent = None
        with self._transport.in_flight():
            for part in _parts(listed):
                call = Call(self._transport, [listed[index] for index in part], self._timeout(timeout))
                results = await call.run()
                outcomes |= {index: listed[index]._outcome(result) for index, result in zip(part, results, strict=True)}
                if not call.answered and all(map(_is_hopeless, results)):
                    unsent = UnavailableError(f"The operation was not sent, because earlier ones in its batch failed: {results[0]}")
                    break
        return [outcomes.get(index) or Outcome(operation.key, unsent, None) for index, operation in enumerate(listed)]

    async def _page(self, prefix: str, after: str | None, values: bool, timeout: Duration | None) -> Json:
        query = {"prefix": prefix, "limit": 1000, "values": str(values).lower()} | ({"after": after} if after else {})
        with self._transport.in_flight():
            (page,) = await Call(self._transport, ["/kv?" + urlencode(query, quote_via=quote)], self._timeout(timeout)).run()
        if isinstance(page, KvorumError):
            raise page
        return page

    async def _list(self, prefix: str, after: str | None, values: bool, timeout: Duration | None) -> AsyncIterator[Entry]:
        while True:
            page = await self._page(prefix, after, values, timeout)
            for listed in page["keys"]:
                yield entry_of(listed)
            if not (after := page.get("next")):
                return

    def entries(self, prefix: str = "", *, after: str | None = None, timeout: Duration | None = None) -> AsyncIterator[Entry]:
        """The entries with this prefix in UTF-8 byte order, fetched page by page. The timeout is for each page."""
        return self._list(prefix, after, True, timeout)

    def keys(self, prefix: str = "", *, after: str | None = None, timeout: Duration | None = None) -> AsyncIterator[str]:
        """Like entries(), without the values."""
        return (entry.key async for entry in self._list(prefix, after, False, timeout))

    def watch(self, prefix: str = "", *, timeout: Duration | None = None, **options: Unpack[WatchOptions]) -> OpeningWatch:
        """The changes of the keys with this prefix. Iterate over it at once, or await it to know that it has begun."""
        async def open() -> AsyncWatch:
            watch = AsyncWatch(self._transport, prefix, **options)
            await watch._follower.wait_for(watch._begun, patience)
            return watch

        patience = self._timeout(timeout)
        return OpeningWatch(open)

    def mirror(self, prefix: str = "", *, timeout: Duration | None = None, **options: Unpack[MirrorOptions]) -> Opening[Mirror]:
        """A local copy of the keys with this prefix. It opens once it is complete."""
        async def open() -> Mirror:
            mirror = Mirror(self._transport, prefix, **options)
            await mirror._follower.wait_for(mirror._loaded, patience)
            return mirror

        patience = self._timeout(timeout)
        return Opening(open)

    def lock(self, name: str, **options: Unpack[LockOptions]) -> Opening[AsyncFencedLock]:
        """Acquires the lock in the key lock:NAME. Raises LockHeldError if it is still held after `max_wait`."""
        return Opening(lambda: AsyncFencedLock(self._transport, name, **options)._acquire())

    async def try_lock(self, name: str, **options: Unpack[LockOptions]) -> AsyncFencedLock | None:
        """Like lock(), but returns None if the lock is held, and by default does not wait."""
        options.setdefault("max_wait", 0)
        try:
            return await self.lock(name, **options)
        except LockHeldError:
            return None

    async def close(self) -> None:
        """Waits for the calls in flight, and ends all watches and mirrors. Open locks are lost, and expire."""
        await self._transport.close()

    async def __aenter__(self) -> AsyncKvorum:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
