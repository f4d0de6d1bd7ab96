"""Clocks, durations and pauses. The local wall clock only shortens leases."""

import random
import sys
import time
from collections.abc import Callable
from datetime import datetime, timedelta
from functools import partial

Duration = float | timedelta

# Rivals must get out of step even if their applications seed the global generator alike.
uniform = random.SystemRandom().uniform

# Monotonic seconds. On Linux they count a suspension, during which a lease runs out too.
now: Callable[[], float] = time.monotonic
_COUNTS_SLEEP = False
if sys.platform == "linux":
    now = partial(time.clock_gettime, time.CLOCK_BOOTTIME)
    _COUNTS_SLEEP = True


class Expiry:
    """The end of a lease that begins now. Where now() stops in sleep, either clock can end it."""

    def __init__(self, seconds: float) -> None:
        self._at = now() + seconds
        self._wall_at = time.time() + seconds

    def remaining(self) -> float:
        left = self._at - now()
        return left if _COUNTS_SLEEP else min(left, self._wall_at - time.time())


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
