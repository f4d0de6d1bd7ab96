"""A local copy of a prefix."""

from __future__ import annotations

import asyncio
import inspect
import logging
import os
from collections.abc import Callable, ItemsView, Iterator, Mapping, ValuesView
from contextlib import suppress
from copy import deepcopy
from dataclasses import dataclass
from typing import Any, TypedDict

from ._errors import RejectedError
from ._operations import Entry
from ._time import now
from ._transport import Transport
from ._watch import SILENCE, Follower, WatchEvent

_log = logging.getLogger("kvorum")

# The usual seconds between a node's synced events.
_SYNCED_INTERVAL = 3.5
_BEHIND = f"The mirror last synchronized over {SILENCE} seconds ago. Check for a slow listener"


@dataclass(frozen=True)
class MirrorStatus:
    """A mirror that is not current has a reason, and catches up by itself unless it has ended."""

    is_current: bool
    has_ended: bool
    reason: str


class MirrorOptions(TypedDict, total=False):
    on_change: Callable[[str, Entry | None], object]
    on_status: Callable[[MirrorStatus], object]
    max_bytes: int


def _size(entry: Entry | None) -> int:
    """An estimate of the memory that an entry takes."""
    if not entry:
        return 0
    return 600 + len(entry.key) + sum(len(value) if isinstance(value, str | bytes) else 8 * len(repr(value)) for value in entry.siblings)


class Mirror(Mapping[str, Any]):
    """A read-only mapping of the keys with a prefix to their values, which a watch keeps current. Any thread may use it.

    It hands out copies, so changing a list or dict does not change the mirror.
    """

    def __init__(self, transport: Transport, prefix: str, on_change: Callable[[str, Entry | None], object] | None = None,
                 on_status: Callable[[MirrorStatus], object] | None = None, max_bytes: int = 256 << 20) -> None:
        self._transport, self._on_change, self._on_status, self._max_bytes = transport, on_change, on_status, max_bytes
        self._entries: dict[str, Entry] = {}
        self._bytes = 0
        # During a resync, the keys that it has not named yet.
        self._unnamed: set[str] = set()
        self._status = MirrorStatus(False, False, "The keys are being loaded")
        # When the last synced event was applied, how long it had waited behind listeners, and their time since then.
        self._synced_at = self._lag = self._busy = 0.0
        self._client: object = None
        self._process, self._closed = os.getpid(), False
        self._loaded: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._follower = Follower(transport, prefix, self._apply, state=True)
        self._follower.task.add_done_callback(self._ended)

    def __getitem__(self, key: str) -> Any:
        return deepcopy(self._entries[key].value)

    def __contains__(self, key: object) -> bool:
        return key in self._entries

    def __iter__(self) -> Iterator[str]:
        return iter(sorted(self._entries.copy()))

    def __len__(self) -> int:
        return len(self._entries)

    def items(self) -> ItemsView[str, Any]:
        """A snapshot, which is safe to iterate while the mirror changes."""
        return {key: deepcopy(entry.value) for key, entry in sorted(self._entries.copy().items())}.items()

    def values(self) -> ValuesView[Any]:
        return dict(self.items()).values()

    def get_entry(self, key: str) -> Entry | None:
        return deepcopy(self._entries.get(key))

    def is_current(self) -> bool:
        return self.status().is_current

    def status(self) -> MirrorStatus:
        if self._closed or self._process != os.getpid():
            return MirrorStatus(False, True, "The mirror was closed" if self._closed else "The mirror belongs to the parent process")
        # No event reports this if the process was paused, or if a listener holds up the events.
        if self._status.is_current and now() - self._synced_at + self._lag > SILENCE:
            return MirrorStatus(False, False, _BEHIND)
        return self._status

    def close(self) -> None:
        """Ends the watch. The keys remain readable."""
        self._closed = True
        # The loop may have been closed, and then nothing is left to stop.
        with suppress(RuntimeError):
            if self._process == os.getpid():
                self._loaded.get_loop().call_soon_threadsafe(self._follower.stop)

    def __enter__(self) -> Mirror:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def __aenter__(self) -> Mirror:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    async def _apply(self, event: WatchEvent) -> None:
        if event.key is not None:
            await self._set(event.key, event.entry)
        elif event.type == "synced":
            for key in list(self._unnamed):
                await self._set(key, None)
            # Socket buffers can hold hours of events. Only a mirror that was idle for a second is sure to have no backlog.
            was_idle = now() - self._synced_at - self._busy >= 1
            self._lag = 0 if was_idle else max(0, self._lag + self._busy - _SYNCED_INTERVAL)
            self._synced_at, self._busy = now(), 0
            await self._publish(MirrorStatus(False, False, _BEHIND) if self._lag > SILENCE else MirrorStatus(True, False, ""))
            if not self._loaded.done():
                self._loaded.set_result(None)
        else:
            self._unnamed = set(self._entries) if event.type == "resync" else self._unnamed
            await self._publish(MirrorStatus(False, False, str(event.problem or "The keys are being loaded")))

    async def _set(self, key: str, entry: Entry | None) -> None:
        self._unnamed.discard(key)
        before = self._entries.get(key)
        # Events can repeat, and the timestamp of a conditional write can differ between nodes.
        if before == entry or (before and entry and entry.etag and entry.etag == before.etag):
            return
        self._bytes += _size(entry) - _size(before)
        if self._bytes > self._max_bytes:
            raise RejectedError(f"The mirror exceeds its limit of {self._max_bytes} bytes. Use a longer prefix, or increase max_bytes",
                                {"code": "too_large"})
        if entry:
            self._entries[key] = entry
        else:
            del self._entries[key]
        await self._tell(self._on_change, key, entry)

    async def _publish(self, status: MirrorStatus) -> None:
        before, self._status = self._status, status
        if status.is_current != before.is_current:
            await self._tell(self._on_status, status)

    def _ended(self, _task: object) -> None:
        failure = self._follower.failure()
        self._status = MirrorStatus(False, True, str(failure or "The mirror or its client was closed"))
        if failure and self._loaded.done():
            _log.warning("A mirror has stopped updating. %s", failure)
            self._transport.spawn(self._tell(self._on_status, self._status))

    async def _tell(self, listener: Callable[..., object] | None, *news: object) -> None:
        begun_at = now()
        try:
            if listener and self._loaded.done() and inspect.isawaitable(result := listener(*deepcopy(news))):
                await result
        except Exception:
            _log.exception("A mirror's listener failed; the mirror is still running")
        self._busy += now() - begun_at
