"""The watches that tell a client's waiters when to try a lock. They are only hints."""

from itertools import filterfalse
from typing import Literal

from ._events import WatchEvent
from ._lock_pacing import LockPacing
from ._stream import Stream, StreamMonitor
from ._time import now
from ._transport import Transport

_State = Literal["held", "free", "unknown"]

# Each needs a connection. The waiters for further locks poll.
_MAX_WATCHES = 16
# A client often waits for the same lock again.
_LINGER = 2
# A waiter still polls a lock that is shown as held, so that a lost event costs little.
_POLL_INTERVAL = 0.25


class LockWatch:
    """Ends itself at the first event or heartbeat after its use, so no interrupt can leak it."""

    def __init__(self, transport: Transport, monitor: StreamMonitor, key: str) -> None:
        self.pacing = LockPacing()
        self.stream = Stream(transport, monitor, self, key, exact=True, state=True, values=False)
        self._state: _State = "unknown"
        self._has_value = False
        self._has_changed = False
        # Whether no attempt has followed the last release.
        self._is_untried = False
        self._used_at = now()

    def is_unused(self) -> bool:
        return now() > self._used_at + _LINGER

    def begin(self) -> float:
        """Begins a wait, and returns how long it should leave the lock to others."""
        return self.pacing.begin(is_free=self._state == "free")

    async def await_turn(self, pause: float, deadline: float) -> bool:
        """Waits until an attempt is due, and returns whether it is the first after a release.

        It waits for `pause` if the watch tells nothing.
        """
        poll_at = now() + pause
        self._has_changed = True
        while self._has_changed and now() < deadline:
            self._has_changed = False
            self._used_at = now()
            due_at = min(self._due_at(poll_at), deadline)
            await self.stream.changed.wait_for(lambda: self._has_changed, due_at)
        is_race, self._is_untried = self._is_untried, False
        return is_race

    def _due_at(self, poll_at: float) -> float:
        if self._state == "held":
            return now() + _POLL_INTERVAL
        if self._state == "unknown":
            return poll_at
        turn_at = now() + self.pacing.delay()
        return turn_at if self._is_untried else max(turn_at, poll_at)

    async def on_event(self, event: WatchEvent) -> None:
        if event.key or event.type == "resync":
            self._has_value = event.type == "put"
        is_news = event.type == "synced" if self._state == "unknown" else bool(event.key)
        if self.is_unused():
            self.stream.stop()
            self._show("unknown")
        elif event.type in ("resync", "stale"):
            self._show("unknown")
        elif is_news:
            self._show("held" if self._has_value else "free")

    async def on_failure(self, error: Exception) -> None:
        self._show("unknown")

    def _show(self, state: _State) -> None:
        # Free twice in a row means that the watch has skipped a short hold.
        if self._state == "free":
            self.pacing.acquired()
        if state == "free":
            self.pacing.released()
        self._state = state
        self._is_untried = state == "free"
        self._has_changed = True
        self.stream.changed.notify_all()


class LockWatches:
    def __init__(self, transport: Transport, monitor: StreamMonitor) -> None:
        self._transport = transport
        self._monitor = monitor
        self._watches: dict[str, LockWatch] = {}

    def get(self, key: str) -> LockWatch | None:
        watch = self._watches.get(key)
        return watch if watch and not watch.is_unused() else None

    def open(self, key: str) -> LockWatch | None:
        """Returns the key's watch, or None if there are too many."""
        with self._transport.mutex:
            for unused in list(filterfalse(self.get, self._watches)):
                self._watches.pop(unused).stream.stop()
            if key in self._watches or len(self._watches) >= _MAX_WATCHES:
                return self._watches.get(key)
            watch = self._watches[key] = LockWatch(self._transport, self._monitor, key)
        watch.stream.start()
        return watch
