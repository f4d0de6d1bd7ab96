"""Watches, which hand the events of a stream to the application."""

from collections import deque
from collections.abc import AsyncIterator, Iterator

from typing_extensions import Self

from ._errors import KvorumError, RejectedError
from ._events import WatchEvent
from ._io.blocking import run_blocking
from ._session import Session
from ._stream import Stream

_MAX_BUFFERED_EVENTS = 16


class EventQueue:
    def __init__(
        self,
        session: Session,
        prefix: str,
        *,
        exact: bool,
        state: bool,
        values: bool,
        since: str | None,
        all_events: bool,
    ) -> None:
        session.check_open()
        self._transport = session.transport
        self._shows_all_events = all_events
        self._events: deque[WatchEvent] = deque()
        self._has_begun = False
        self._is_resumed = since is not None
        self._is_resyncing = False
        self._is_closed = False
        self._stream = Stream(
            session.transport,
            session.stream_monitor,
            self,
            prefix,
            exact=exact,
            state=state,
            values=values,
            since=since,
        )

    async def open(self, timeout: float) -> None:
        await self._stream.open(lambda: self._has_begun, timeout)

    async def take(self) -> WatchEvent | None:
        """The next event, or None once the watch or its client is closed."""
        if self._transport.is_inherited:
            raise RejectedError(
                "This watch belongs to the parent process. Open it after the fork",
                {"code": "closed"},
            )
        stream = self._stream
        while not self._is_closed and not self._transport.is_stopped:
            has_ended = stream.has_ended()
            event = self._pop()
            stream.changed.notify_all()
            if event:
                return event
            if has_ended:
                break
            await stream.changed.wait_for(lambda: self._events or stream.has_ended())
        if stream.failure:
            raise stream.failure
        return None

    def close(self) -> None:
        self._is_closed = True
        self._stream.stop()

    async def on_event(self, event: WatchEvent) -> None:
        if event.type == "stale" and not self._has_begun:
            return
        # A later resync is always shown, with its synced, because it stands for missed deletes.
        if event.type == "resync" and (self._has_begun or self._is_resumed):
            self._is_resyncing = True
        is_part_of_resync = self._is_resyncing and event.type != "stale"
        if event.type == "synced":
            self._is_resyncing = False
        self._has_begun = True
        if self._shows_all_events or event.key is not None or is_part_of_resync:
            self._events.append(event)
        self._stream.changed.notify_all()
        await self._stream.changed.wait_for(
            lambda: len(self._events) < _MAX_BUFFERED_EVENTS or self._stream.has_ended()
        )

    async def on_refusal(self, error: KvorumError) -> bool:
        return False

    async def on_failure(self, error: Exception) -> None:
        """take() raises the error once it has handed out the events before it."""

    def _pop(self) -> WatchEvent | None:
        try:
            return self._events.popleft()
        except IndexError:
            return None


class Watch:
    """The events of a watch that has begun. Leaving a `for` or `with` closes it."""

    def __init__(self, queue: EventQueue, client: object) -> None:
        self._queue = queue
        # A client that is garbage-collected would end the watch.
        self._client = client

    def __next__(self) -> WatchEvent:
        event = run_blocking(self._queue.take())
        if event is None:
            raise StopIteration
        return event

    def __iter__(self) -> Iterator[WatchEvent]:
        with self:
            yield from iter(lambda: next(self, None), None)

    def close(self) -> None:
        """Ends the watch. Any thread may call this."""
        self._queue.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()


class AsyncWatch:
    """The events of a watch that has begun. Leaving an `async for` or `async with` closes it."""

    def __init__(self, queue: EventQueue) -> None:
        self._queue = queue

    async def __anext__(self) -> WatchEvent:
        event = await self._queue.take()
        if event is None:
            raise StopAsyncIteration
        return event

    async def __aiter__(self) -> AsyncIterator[WatchEvent]:
        async with self:
            while event := await self._queue.take():
                yield event

    def close(self) -> None:
        """Ends the watch."""
        self._queue.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        self.close()
