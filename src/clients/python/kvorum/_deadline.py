"""When a call times out.

A timeout that the application has set is strict. The default one restarts whenever a call ahead in
the queue is served, so that a burst cannot fail at a healthy node. It also restarts after a host's
first lookup.
"""

from collections.abc import Callable
from typing import Final

from ._runtime import Condition
from ._time import now


class _DefaultTimeout(float):
    """Tells the default from the same number that an application has set."""


DEFAULT_TIMEOUT: Final[float] = _DefaultTimeout(5)


class Deadline:
    def __init__(self, timeout: float, resolved_at: Callable[[], float] | None = None) -> None:
        self._resolved_at = resolved_at if isinstance(timeout, _DefaultTimeout) else None
        self.timeout = timeout
        self.is_strict = not isinstance(timeout, _DefaultTimeout)
        self._started_at = now()
        self._queued_at = self._started_at
        self._served_at: Callable[[], float] | None = None

    @property
    def started_at(self) -> float:
        served_at = self._served_at
        if served_at and (time := served_at()) > self._queued_at:
            self._started_at = max(self._started_at, time)
        if self._resolved_at and (time := self._resolved_at()) > self._started_at:
            return time
        return self._started_at

    @property
    def time(self) -> float:
        return self.started_at + self.timeout

    def remaining(self) -> float:
        return self.time - now()

    def restart(self) -> None:
        self._started_at = now()

    def restart_at(self, time: float) -> None:
        if not self.is_strict:
            self._started_at = time

    def enter_queue(self, served_at: Callable[[], float]) -> None:
        """`served_at` tells when the queue has last moved."""
        if not self.is_strict:
            self._queued_at = now()
            self._served_at = served_at

    def leave_queue(self) -> None:
        if self._served_at:
            self._started_at = self.started_at
            self._served_at = None

    async def wait_for(self, condition: Condition, predicate: Callable[[], object]) -> bool:
        """Returns whether the predicate became true in time."""
        while not await condition.wait_for(predicate, self.time):
            if self.remaining() <= 0:
                return False
        return True


def align_deadlines(deadlines: set[Deadline]) -> None:
    """The requests of one caller wait for each other's batches, so they restart together."""
    latest = max(deadline.started_at for deadline in deadlines)
    for deadline in deadlines:
        deadline.restart_at(latest)
