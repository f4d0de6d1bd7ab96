"""Clocks, durations and pauses. The local wall clock only brings renewals forward."""

import random
import sys
import time
from collections.abc import Callable
from datetime import datetime, timedelta
from functools import partial

Duration = float | timedelta

# Rivals must get out of step even if their applications seed the global generator alike.
uniform = random.SystemRandom().uniform

_LEAP_TOLERANCE = 1

# Monotonic seconds. On Linux they count a suspension, during which a lease runs out too.
now: Callable[[], float] = time.monotonic
if sys.platform == "linux":
    now = partial(time.clock_gettime, time.CLOCK_BOOTTIME)


class LeapDetector:
    """Notices when the wall clock leaps ahead of now(): the machine slept, or its clock was set."""

    def __init__(self) -> None:
        self._offset = time.time() - now()

    def poll(self) -> bool:
        """Returns whether there was a leap since the last call."""
        before, self._offset = self._offset, time.time() - now()
        return self._offset - before > _LEAP_TOLERANCE


def to_seconds(name: str, duration: Duration, *, minimum: float = 0.001) -> float:
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    # True is an int, but nobody who passes it means one second.
    if isinstance(seconds, (int, float)) and seconds is not True and seconds >= minimum:
        return seconds
    raise ValueError(
        f"{name} must be a timedelta or a number of seconds, at least {minimum}, got {duration!r}"
    )


def parse_time(text: str | None) -> datetime | None:
    return datetime.fromisoformat(text.replace("Z", "+00:00")) if text else None


def backoff(attempt: int, *, first: float, longest: float) -> float:
    """A random pause that doubles with each attempt."""
    return min(longest, first * 2.0 ** min(attempt, 16)) * uniform(0.5, 1)
