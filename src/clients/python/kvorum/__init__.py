"""The client of the Kvorum key-value store: Kvorum blocks, and AsyncKvorum is for asyncio. See develop/python.md in the manual."""

from ._blocking import FencedLock, Kvorum, Watch
from ._client import DELETE, AsyncKvorum
from ._errors import (
    ConditionFailedError,
    KvorumError,
    LockHeldError,
    RejectedError,
    SiblingsError,
    UnavailableError,
    UnknownOutcomeError,
)
from ._lock import AsyncFencedLock
from ._mirror import Mirror, MirrorStatus
from ._operations import Entry, Operation, Outcome
from ._watch import AsyncWatch, WatchEvent

__all__ = [
    "DELETE", "AsyncFencedLock", "AsyncKvorum", "AsyncWatch", "ConditionFailedError", "Entry", "FencedLock", "Kvorum", "KvorumError",
    "LockHeldError", "Mirror", "MirrorStatus", "Operation", "Outcome", "RejectedError", "SiblingsError", "UnavailableError",
    "UnknownOutcomeError", "Watch", "WatchEvent",
]
