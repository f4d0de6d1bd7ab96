"""Clocks, durations and pauses. The local wall clock decides nothing."""

import random
import sys
import time
from datetime import datetime, timedelta

Duration = float | timedelta


def now() -> float:
    """Monotonic seconds. On Linux they include the time that the machine was suspended, in which a lease runs out too."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    return time.monotonic()


def seconds(name: str, duration: Duration, least: float = 0.001) -> float:
    length = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if not isinstance(length, int | float) or not length >= least:
        raise ValueError(f"{name} must be a timedelta or a number of seconds, at least {least}, got {duration!r}")
    return length


def moment(text: str | None) -> datetime | None:
    return datetime.fromisoformat(text.replace("Z", "+00:00")) if text else None


def backoff(attempt: int, first: float, longest: float) -> float:
    """A pause that doubles with each attempt. It is random, so that rivals get out of step."""
    return min(longest, first * (1 << min(attempt, 16))) * random.uniform(0.5, 1)
