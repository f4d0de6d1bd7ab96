"""The client of the Kvorum key-value store. Kvorum blocks, and AsyncKvorum is for asyncio."""

from ._asyncio import AsyncKvorum
from ._blocking import Kvorum
from ._errors import (
    ConditionFailedError,
    FingerprintMismatchError,
    InProgressError,
    KvorumError,
    LockHeldError,
    LockLostError,
    RejectedError,
    ResultNotStoredError,
    SiblingsError,
    UnavailableError,
    UnknownOutcomeError,
)
from ._events import WatchEvent
from ._lock import AsyncFencedLock, FencedLock
from ._mirror import Mirror, MirrorStatus
from ._operations import Operation, Outcome
from ._rate_limit import RateLimitDecision
from ._update import DELETE
from ._values import Entry
from ._watch import AsyncWatch, Watch

__all__ = [
    "DELETE",
    "AsyncFencedLock",
    "AsyncKvorum",
    "AsyncWatch",
    "ConditionFailedError",
    "Entry",
    "FencedLock",
    "FingerprintMismatchError",
    "InProgressError",
    "Kvorum",
    "KvorumError",
    "LockHeldError",
    "LockLostError",
    "Mirror",
    "MirrorStatus",
    "Operation",
    "Outcome",
    "RateLimitDecision",
    "RejectedError",
    "ResultNotStoredError",
    "SiblingsError",
    "UnavailableError",
    "UnknownOutcomeError",
    "Watch",
    "WatchEvent",
]
