"""Watches: the event stream, and how it is resumed at another node."""

from __future__ import annotations

import asyncio
import json
import re
import zlib
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Literal, TypedDict, TypeVar
from urllib.parse import quote

from ._endpoints import best
from ._errors import Json, KvorumError, RejectedError, UnavailableError, closed, failure_of, is_problem, proxy_failure
from ._operations import Entry, entry_of
from ._time import backoff, now
from ._transport import Broken, Exchange, Transport, cancel, too_large

T = TypeVar("T")

# A node speaks every 5 seconds.
SILENCE = 15
# A node may need half a minute to load a large prefix.
_MAX_STALE_IN_A_ROW = 6
_MAX_BUFFERED_EVENTS = 16


class WatchOptions(TypedDict, total=False):
    exact: bool
    state: bool
    values: bool
    since: str | None
    all_events: bool


@dataclass(frozen=True)
class WatchEvent:
    """A put, delete or expire has a key, a put has an entry, and a stale has a problem. A watch can resume from any id."""

    type: Literal["put", "delete", "expire", "resync", "synced", "stale"]
    key: str | None = None
    entry: Entry | None = None
    id: str | None = None
    problem: KvorumError | None = None

    @property
    def value(self) -> Any:
        return self.entry.value if self.entry else None


class EventParser:
    """Parses server-sent events. It splits bytes, because text would also be split at U+2028 and its like in a value."""

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._line, self._data = bytearray(), bytearray()
        self._fields: dict[bytes, str] = {}
        self._after_return = False

    def add(self, chunk: bytes) -> Iterator[tuple[str, Json, str | None]]:
        """Yields the name, data and id of each event that the chunk completes."""
        *ends, rest = re.split(rb"\r\n|\n|\r", chunk.removeprefix(b"\n") if self._after_return else chunk)
        self._after_return = chunk.endswith(b"\r")
        for end in ends:
            line, self._line = bytes(self._line + end), bytearray()
            name, _, content = line.partition(b":")
            if name == b"data":
                self._data += content + b"\n"
            elif name in (b"event", b"id"):
                self._fields[name] = content.decode().removeprefix(" ")
            elif not line:
                data, fields, self._data, self._fields = self._data, self._fields, bytearray(), {}
                if data:
                    yield fields.get(b"event", ""), json.loads(data.decode()), fields.get(b"id")
        self._line += rest
        if len(self._line) + len(self._data) > self._limit:
            raise too_large("An event", self._limit)


def _event(name: Any, data: Json, id: str | None) -> WatchEvent | None:
    if name == "error":
        raise RejectedError(data["detail"], data)
    if name == "stale":
        return WatchEvent("stale", problem=failure_of(data, False))
    if name in ("put", "delete", "expire"):
        return WatchEvent(name, data["key"], entry_of(data) if name == "put" else None, id)
    return WatchEvent(name, id=id) if name in ("resync", "synced") else None


class Follower:
    """The task that reads a watch's events from one node after another, and waits while `deliver` handles each."""

    def __init__(self, transport: Transport, prefix: str, deliver: Callable[[WatchEvent], Awaitable[None]],
                 exact: bool = False, state: bool = False, values: bool = True, since: str | None = None) -> None:
        transport.check_open()
        if exact and not prefix:
            raise ValueError("An exact watch needs a key")
        if since is not None and not re.fullmatch(r"[!-~]+", since):
            raise ValueError("since must be the id of an event")
        self._transport, self._deliver, self._state, self._since = transport, deliver, state, since
        # An escaped dot keeps URL libraries from taking the key ".." for a parent path.
        name = quote(prefix, safe="").replace(".", "%2E")
        self._path = (f"/kv/{name}?" if exact else f"/kv?prefix={name}&") + f"watch=true&values={str(values).lower()}"
        # A node sends its refusals as events to a client that asks for an event stream by name.
        self._headers = {"Accept": "*/*"} | ({"X-Kvorum-Key-Checksum": f"{zlib.crc32(prefix.encode()):08x}"} if exact else {})
        self._problem: KvorumError = UnavailableError("No node began the watch in time")
        self._progress_at = now()
        self._rounds = self._stale_in_a_row = 0
        self._token_renewed = self._stopped = False
        self.task = transport.spawn(self._run())

    async def wait_for(self, ready: asyncio.Future[None], timeout: float) -> None:
        """Waits while events keep arriving. Ends the watch if that fails."""
        try:
            while not ready.done():
                if self.task.done():
                    raise self.failure() or closed()
                if (left := self._progress_at + timeout - now()) <= 0:
                    raise self._problem
                await asyncio.wait([ready, self.task], timeout=left, return_when=asyncio.FIRST_COMPLETED)
        except BaseException:
            self.stop()
            raise

    def failure(self) -> BaseException | None:
        return self.task.exception() if self.task.done() and not self.task.cancelled() else None

    def stop(self) -> None:
        if not self._stopped:
            self._stopped = True
            self.task.cancel()

    async def _run(self) -> None:
        while True:
            untried = list(self._transport.endpoints)
            while untried:
                exchange = Exchange(self._transport, best(untried))
                untried.remove(exchange.endpoint)
                try:
                    await self._follow(exchange)
                except (Broken, ValueError, LookupError, TypeError) as broken:
                    why = broken if isinstance(broken, Broken) else "the response is malformed"
                    await self._interrupted(UnavailableError(f"The watch on {exchange.endpoint.url} failed: {why}"))
                except KvorumError as failure:
                    await self._interrupted(failure)
            await asyncio.sleep(backoff(self._rounds, 0.1, 2))
            self._rounds += 1

    async def _interrupted(self, failure: KvorumError) -> None:
        if failure.code == "unauthenticated" and not self._token_renewed:
            # A watch outlives its token, so only the rejection of a fresh one is final.
            self._token_renewed = True
            self._transport.token.rejected()
        elif not isinstance(failure, UnavailableError) and failure.code not in ("too_many_failed_logins", "level_not_reached"):
            raise failure
        # After a stale event, the node has already said why it disconnects.
        if not self._stale_in_a_row:
            await self._pass_on(WatchEvent("stale", problem=failure))

    async def _follow(self, exchange: Exchange) -> None:
        transport, parser = self._transport, EventParser(self._transport.max_answer_bytes)
        self._stale_in_a_row = 0
        headers = self._headers | await transport.token.headers() | ({"Last-Event-ID": self._since} if self._since else {})
        path = self._path + ("&state=true" if self._state and not self._since else "")
        # A watch at an unhealthy node has found no better one, and must not leave it again and again.
        tolerated = min(exchange.endpoint.rank(), 2)
        try:
            await self._supervised(exchange, tolerated, exchange.open(path, headers))
            if exchange.status != 200 or not exchange.content_type.startswith("text/event-stream"):
                body = await self._supervised(exchange, tolerated, exchange.read_all())
                with suppress(ValueError):
                    if is_problem(problem := json.loads(body)):
                        raise failure_of(problem, False)
                raise proxy_failure(exchange.status, False)
            while self._stale_in_a_row < _MAX_STALE_IN_A_ROW:
                tolerated = min(tolerated, exchange.endpoint.rank())
                if not (chunk := await self._supervised(exchange, tolerated, exchange.read())):
                    raise Broken("the node ended the stream")
                for parts in parser.add(chunk):
                    if event := _event(*parts):
                        await self._pass_on(event)
        finally:
            await exchange.close()

    async def _supervised(self, exchange: Exchange, tolerated: int, step: Coroutine[Any, Any, T]) -> T:
        """Waits for the node, unless it turns unhealthy."""
        transport, endpoint = self._transport, exchange.endpoint
        task, deadline = transport.spawn(step), now() + (SILENCE if exchange.status else transport.timeout)
        try:
            while (await asyncio.wait([task], timeout=0.1))[1]:
                transport.suspect(endpoint, 0.5)
                transport.probe_unhealthy()
                if (endpoint.silent and exchange.status) or endpoint.rank() > max(tolerated, best(transport.endpoints).rank()):
                    raise Broken("the node is unhealthy")
                if now() > deadline:
                    raise Broken("no heartbeat. Check that the node is running, and that no proxy buffers the stream")
            return task.result()
        finally:
            if not task.done():
                cancel(task)
                await asyncio.wait([task])

    async def _pass_on(self, event: WatchEvent) -> None:
        if event.problem:
            self._stale_in_a_row += 1
            # A node's refusal says more than a failure to reach another node.
            self._problem = event.problem if event.problem.status or not self._problem.status else self._problem
        else:
            self._stale_in_a_row, self._progress_at = 0, now()
        if event.type == "synced":
            self._rounds, self._token_renewed = 0, False
        self._since = event.id or self._since
        await self._deliver(event)


class AsyncWatch:
    """The events of a watch that has begun. Leaving an `async for` or `async with` closes it."""

    def __init__(self, transport: Transport, prefix: str, all_events: bool = False, **options: Any) -> None:
        self._all_events = all_events
        self._events: deque[WatchEvent] = deque()
        self._arrived, self._taken = asyncio.Event(), asyncio.Event()
        self._begun: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._resumed, self._resyncing = options.get("since") is not None, False
        self._follower = Follower(transport, prefix, self._offer, **options)
        self._follower.task.add_done_callback(lambda _: self._arrived.set())

    async def _offer(self, event: WatchEvent) -> None:
        if event.type == "stale" and not self._begun.done():
            return
        if not self._begun.done():
            self._begun.set_result(None)
        # A later resync is always shown, with the synced that ends it, because it stands for deletes that were missed.
        self._resyncing |= event.type == "resync" and self._resumed
        shown = self._all_events or event.key is not None or (self._resyncing and event.type != "stale")
        self._resyncing &= event.type != "synced"
        self._resumed = True
        while shown and len(self._events) >= _MAX_BUFFERED_EVENTS:
            self._taken.clear()
            await self._taken.wait()
        if shown:
            self._events.append(event)
            self._arrived.set()

    async def __anext__(self) -> WatchEvent:
        while not self._events:
            if self._follower.task.done():
                raise self._follower.failure() or StopAsyncIteration
            self._arrived.clear()
            await self._arrived.wait()
        self._taken.set()
        return self._events.popleft()

    async def __aiter__(self) -> AsyncIterator[WatchEvent]:
        try:
            while event := await anext(self, None):
                yield event
        finally:
            self.close()

    def close(self) -> None:
        self._events.clear()
        self._follower.stop()

    async def __aenter__(self) -> AsyncWatch:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()
