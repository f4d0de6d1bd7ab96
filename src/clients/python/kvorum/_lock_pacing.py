"""When a waiter tries a lock that its watch shows free.

The rules and their numbers are those of the Java client's LockPacing, which explains them. Clients
that differ would not share fairly.
"""

import math
import time

from ._time import now, uniform

_PERIOD = 3
_PAUSE = 0.27
_LONG_WAIT = 1
_MAX_DELAY = 0.5
_MAX_PLACES = 64
_SLOT_IN_WRITES = 1.5
_HEAD_START = 0.4
_ADVANCE = 0.9
_RETREAT = 0.125
_TOLERATED_LOSSES = 8
_BACKOFF_GROWTH = 4
_RECENT = 0.05


class LockPacing:
    """One client's estimate of its place among the waiters for one lock.

    It needs no mutex: a race between the waiter and its watch can only mistime one attempt.
    """

    def __init__(self) -> None:
        # How many holders usually come before this client, and how many more do in this wait.
        self._usual = 0.0
        self._ahead = 0.0
        # The acquisitions seen in this wait, and those that have ended, and so were others'.
        self._acquisitions = 0
        self.passed = 0
        # The number that this client's own acquisition has among them.
        self._own = 1
        self._losses = 0
        # Whether this wait follows soon after another that met other clients.
        self._is_returning = False
        self._waiting_since = now()
        self._contended_at = -math.inf
        # How long a write takes; 0 before the first.
        self._write_time = 0.0
        self._first_release_at = math.inf
        self._last_release_at = -math.inf
        # The last release, or the end of the pause if that is later.
        self._open_at = -math.inf
        # When this wait may try in spite of the pause.
        self._exempt_at = math.inf
        # The period of the last release, and how long the lock was unused in it.
        self._period = 0.0
        self._unused = 0.0
        # The cluster's clock minus now().
        self._clock_offset = time.time() - now()

    def begin(self, *, is_free: bool) -> float:
        """Begins a wait, and returns the delay of its first attempt."""
        if self._acquisitions > self._own and now() - self._waiting_since < _LONG_WAIT:
            self._contended_at = now()
        self._own = 1
        self._waiting_since = now()
        self._is_returning = now() - self._contended_at < _LONG_WAIT
        self._ahead = self._usual = self._usual if self._is_returning else 0
        self._acquisitions = self.passed = self._losses = 0
        self._exempt_at = math.inf
        if not self._is_returning:
            return 0
        return self._delay_from(self._open_at if is_free else max(self._open_at, now()))

    def delay(self) -> float:
        """The time until the attempt at a free lock."""
        return self._delay_from(self._open_at)

    def was_just_released(self) -> bool:
        return now() - self._last_release_at < _RECENT

    def released(self) -> None:
        at = self._last_release_at = now()
        self.passed = self._acquisitions
        self._first_release_at = min(self._first_release_at, at)
        self._open_at = max(self._open_at, at)
        if self._exempt_at < at:
            self._exempt_at = math.inf
        period = (at + self._clock_offset) // _PERIOD
        if period == self._period:
            return
        is_busy = self._unused < _PAUSE and at - self._first_release_at >= _LONG_WAIT
        if is_busy and (self._is_returning or self.passed):
            self._open_at = at + _PAUSE
            if at - self._waiting_since >= _LONG_WAIT:
                self._exempt_at = self._open_at - uniform(0, _PAUSE / 2)
        self._period = period
        self._unused = 0

    def acquired(self) -> None:
        gap = now() - self._open_at
        if gap >= 0:
            self._acquisitions += 1
            self._unused += max(0, gap - 2 * self._slot())
            self._ahead = max(0, self._ahead - max(1, gap // self._slot()))

    def lost(self, duration: float) -> None:
        self._measure(duration)
        self._losses += 1
        excess = self._losses - (_TOLERATED_LOSSES if self._is_returning else 0)
        places = min(_BACKOFF_GROWTH**excess, _MAX_PLACES, _MAX_DELAY / self._slot())
        self._ahead = math.floor(uniform(0, places))

    def won(self, duration: float, cluster_time: float, *, was_refused: bool) -> None:
        self._measure(duration)
        self._clock_offset = cluster_time - now()
        if was_refused or self.passed:
            self._contended_at = now()
        self._own = self.passed + 1
        self._usual = _ADVANCE * min(self.passed, self._usual + 1 + _RETREAT * self.passed)

    def _delay_from(self, start: float) -> float:
        slots = self._ahead + (_HEAD_START / (1 + self._losses) if self._is_returning else 0)
        turn = start + min(slots * self._slot(), _MAX_DELAY)
        return max(0, min(turn, self._exempt_at) - now())

    def _measure(self, duration: float) -> None:
        self._write_time = min(duration, 1.25 * self._write_time) if self._write_time else duration

    def _slot(self) -> float:
        return min(_SLOT_IN_WRITES * max(0.001, self._write_time), _MAX_DELAY / 10)
