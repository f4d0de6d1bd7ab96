"""A local copy of a prefix."""

from __future__ import annotations

import logging
import os
import weakref
from collections.abc import Callable, ItemsView, Iterator, Mapping, ValuesView
from copy import copy
from dataclasses import dataclass, replace
from typing import Any

from typing_extensions import Self

from ._errors import KvorumError, RejectedError
from ._events import WatchEvent
from ._io.blocking import run_blocking
from ._session import Session
from ._stream import HEARTBEAT_TIMEOUT, Stream
from ._time import now
from ._values import Entry, copy_entry, copy_value

_logger = logging.getLogger("kvorum")

# The usual seconds between a node's synced events.
_SYNCED_INTERVAL = 3.5
_ENTRY_OVERHEAD_BYTES = 600


@dataclass(frozen=True)
class MirrorStatus:
    """A mirror that is not current has a reason, and catches up by itself unless it has ended."""

    is_current: bool
    has_ended: bool
    reason: str


def _stale(reason: str) -> MirrorStatus:
    return MirrorStatus(is_current=False, has_ended=False, reason=reason)


def _ended(reason: str) -> MirrorStatus:
    return MirrorStatus(is_current=False, has_ended=True, reason=reason)


_CURRENT = MirrorStatus(is_current=True, has_ended=False, reason="")
_LOADING = _stale("The keys are being loaded")
_BEHIND = _stale(
    f"The mirror last synchronized over {HEARTBEAT_TIMEOUT} seconds ago. Check for a slow listener"
)


@dataclass(frozen=True, kw_only=True)
class MirrorOptions:
    prefix: str
    on_change: Callable[[str, Entry | None], object] | None
    on_status: Callable[[MirrorStatus], object] | None
    max_bytes: int
    optional: bool
    timeout: float


class MirrorState:
    """The entries of a mirror in one process, and the stream that keeps them current."""

    def __init__(
        self,
        session: Session,
        options: MirrorOptions,
        *,
        client: object = None,
        inherited: dict[str, Entry] | None = None,
    ) -> None:
        self.options = options
        self.transport = session.transport
        self.stream = Stream(
            session.transport, session.stream_monitor, self, options.prefix, state=True
        )
        # Listeners go on even if the application keeps neither the mirror nor the client.
        self._client = client
        self._inherited = inherited
        self._entries: dict[str, Entry] = {}
        self.is_loaded = False
        # Whether open() has returned before the first load, for which reads then do not wait.
        self.has_opened_empty = False
        # A node's refusal of the account, until one serves the mirror again.
        self.refusal: KvorumError | None = None
        self._bytes = 0
        # During a resync, the keys that it has not named yet.
        self._unconfirmed: set[str] = set()
        self._status = _LOADING
        self.synced_at = now()
        # How long the last synced event had waited behind listeners, and their time since then.
        self._lag = 0.0
        self._listener_time = 0.0

    @property
    def entries(self) -> dict[str, Entry]:
        """Before the first load, a forked child has its parent's, and an optional mirror none."""
        inherited = self._inherited
        return self._entries if self.is_loaded or inherited is None else inherited

    async def open(self) -> None:
        await self.stream.open(
            lambda: self.is_loaded, self.options.timeout, optional=self.options.optional
        )
        if not self.is_loaded:
            self._inherited = {}
            self.has_opened_empty = True
        if self.options.on_change and self._client:
            _with_listeners.add(self)

    def status(self) -> MirrorStatus:
        if self.transport.is_inherited:
            return _ended("The mirror belongs to the parent process")
        if self.stream.has_ended():
            return _ended(str(self.stream.failure or "The mirror or its client was closed"))
        # No event reports this if the process was paused, or if a listener holds up the events.
        if self._status.is_current and self.is_behind():
            return _BEHIND
        return self._status

    def is_behind(self) -> bool:
        return now() - self.synced_at + self._lag > HEARTBEAT_TIMEOUT

    async def on_event(self, event: WatchEvent) -> None:
        if event.type != "stale":
            self.refusal = None
        if event.key is not None:
            await self._set(event.key, event.entry)
        elif event.type == "synced":
            await self._synchronize()
        elif event.type == "resync":
            self._unconfirmed = set(self._entries)
            await self._set_status(_LOADING)
        else:
            await self._set_status(_stale(str(event.problem)))

    async def on_refusal(self, error: KvorumError) -> bool:
        if not self.is_loaded and self._inherited is None:
            return False
        if not self.refusal:
            _logger.warning("The mirror of %r is refused. %s", self.options.prefix, error)
        self.refusal = error
        self.stream.changed.notify_all()
        await self._set_status(_stale(str(error)))
        return True

    async def on_failure(self, error: Exception) -> None:
        if self.is_loaded or self.has_opened_empty:
            _logger.warning("The mirror of %r has stopped updating. %s", self.options.prefix, error)
            await self._notify(self.options.on_status, self.status())

    async def _synchronize(self) -> None:
        for key in list(self._unconfirmed):
            await self._set(key, None)
        # Socket buffers can hold hours of events. Only a mirror that was idle has no backlog.
        if now() - self.synced_at - self._listener_time >= 1:
            self._lag = 0
        else:
            self._lag = max(0, self._lag + self._listener_time - _SYNCED_INTERVAL)
        self.synced_at = now()
        self._listener_time = 0
        await self._set_status(_BEHIND if self._lag > HEARTBEAT_TIMEOUT else _CURRENT)
        if not self.is_loaded:
            await self._finish_loading()

    async def _finish_loading(self) -> None:
        self.is_loaded = True
        self.stream.changed.notify_all()
        if self._inherited is None:
            return
        # The listener learns what differs from the entries that were served meanwhile.
        for key in sorted(self._inherited.keys() | self.entries.keys()):
            if not _is_same(self._inherited.get(key), self.entries.get(key)):
                await self._notify_change(key, self.entries.get(key))
        self._inherited = None
        if self.has_opened_empty:
            await self._notify(self.options.on_status, self._status)

    async def _set(self, key: str, entry: Entry | None) -> None:
        self._unconfirmed.discard(key)
        previous = self._entries.get(key)
        if _is_same(previous, entry):
            return
        self._bytes += _estimate_size(entry) - _estimate_size(previous)
        if self._bytes > self.options.max_bytes:
            raise RejectedError(
                f"The mirror exceeds its limit of {self.options.max_bytes} bytes. "
                "Use a longer prefix, or increase max_bytes",
                {"code": "too_large"},
            )
        if entry:
            self._entries[key] = entry
        else:
            del self._entries[key]
        if self.is_loaded:
            await self._notify_change(key, entry)

    async def _set_status(self, status: MirrorStatus) -> None:
        has_changed = status.is_current != self._status.is_current
        self._status = status
        if has_changed and self.is_loaded:
            await self._notify(self.options.on_status, status)

    async def _notify_change(self, key: str, entry: Entry | None) -> None:
        if self.options.on_change:
            await self._notify(self.options.on_change, key, copy_entry(entry))

    async def _notify(self, listener: Callable[..., object] | None, *arguments: object) -> None:
        if not listener:
            return
        started_at = now()
        try:
            await self.transport.runtime.call_application(listener, *arguments)
        except Exception:
            _logger.exception("A mirror's listener failed; the mirror is still running")
        self._listener_time += now() - started_at


_with_listeners: weakref.WeakSet[MirrorState] = weakref.WeakSet()


def _warn_of_paused_listeners() -> None:
    """A forked child that relies on a listener may never read the mirror, which would reopen it."""
    for state in _with_listeners:
        if state.stream.was_inherited_open():
            _logger.warning(
                "The listeners of the mirror of %r pause in this forked process until it uses "
                "the mirror. To avoid that, open the mirror after the fork",
                state.options.prefix,
            )


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_warn_of_paused_listeners)


def _is_same(old: Entry | None, new: Entry | None) -> bool:
    # Events can repeat, and the timestamp of a conditional write can differ between nodes.
    # An equal ETag is not enough: a single node that goes back to a copy of its files reuses ETags.
    if old and new and new.etag:
        return replace(new, timestamp=old.timestamp) == old
    return old == new


def _estimate_size(entry: Entry | None) -> int:
    if not entry:
        return 0
    size = _ENTRY_OVERHEAD_BYTES + len(entry.key)
    for value in entry.siblings:
        size += len(value) if isinstance(value, (str, bytes)) else 8 * len(repr(value))
    return size


class Mirror(Mapping[str, Any]):
    """A read-only mapping of the keys with a prefix to their values, which a watch keeps current.

    Any thread may use it. It hands out copies, so changing a list or dict does not change it.
    It stays readable in an outage and after close(). While the cluster refuses it, and after any
    final failure, reads raise the cause.
    """

    def __init__(
        self, state: MirrorState, *, current_session: Callable[[], Session] | None = None
    ) -> None:
        self._state = state
        self._current_session = current_session
        self._reopened: dict[int, MirrorState] = {}
        self._is_closed = False
        self._warned_for: float | None = None

    def __getitem__(self, key: str) -> Any:
        return copy_value(self._read()[key].value)

    def __contains__(self, key: object) -> bool:
        return key in self._read()

    def __iter__(self) -> Iterator[str]:
        return iter(sorted(self._read().copy()))

    def __len__(self) -> int:
        return len(self._read())

    def items(self) -> ItemsView[str, Any]:
        """A snapshot, which is safe to iterate while the mirror changes."""
        return self._snapshot().items()

    def values(self) -> ValuesView[Any]:
        """A snapshot, which is safe to iterate while the mirror changes."""
        return self._snapshot().values()

    def get_entry(self, key: str) -> Entry | None:
        """The key's value with its ETag and expiry, or None."""
        return copy_entry(self._read().get(key))

    def is_current(self) -> bool:
        """Whether the mirror is following the cluster's changes."""
        return self.status().is_current

    def status(self) -> MirrorStatus:
        """Whether the mirror is current, and if not, why."""
        if self._is_closed:
            return _ended("The mirror was closed")
        return _LOADING if self._reopen_after_fork() else self._state.status()

    def close(self) -> None:
        """Ends the watch. The keys remain readable."""
        self._is_closed = True
        self._state.stream.stop()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        self.close()

    def _snapshot(self) -> dict[str, Any]:
        entries = self._read().copy()
        return {key: copy_value(entries[key].value) for key in sorted(entries)}

    def _read(self) -> dict[str, Entry]:
        if not self._is_closed:
            self._prepare_read()
        state = self._state
        if cause := state.stream.failure or state.refusal:
            # The traceback of one exception would grow with each read.
            raise copy(cause)
        return state.entries

    def _prepare_read(self) -> None:
        def is_decided() -> bool:
            return state.is_loaded or state.refusal is not None

        self._reopen_after_fork()
        state = self._state
        if not is_decided() and not state.has_opened_empty:
            run_blocking(state.stream.wait_for(is_decided, state.options.timeout))
        if state.stream.failure or state.refusal:
            return
        is_stale = not state.is_loaded or state.is_behind() or state.transport.is_inherited
        if is_stale and self._warned_for != state.synced_at:
            self._warned_for = state.synced_at
            _logger.warning(
                "The mirror of %r may serve old values. %s",
                state.options.prefix,
                state.status().reason,
            )

    def _reopen_after_fork(self) -> bool:
        """Returns whether this is the first use in a forked child."""
        parent = self._state
        if not self._current_session or not parent.stream.was_inherited_open():
            return False
        state = MirrorState(
            self._current_session(),
            parent.options,
            client=self._current_session,
            inherited=parent.entries,
        )
        state.has_opened_empty = parent.has_opened_empty and not parent.is_loaded
        state.refusal = parent.refusal
        # Of several threads, only one starts its stream. A mutex might have been inherited locked.
        self._state = self._reopened.setdefault(os.getpid(), state)
        if self._state is state:
            state.stream.start()
        return True
