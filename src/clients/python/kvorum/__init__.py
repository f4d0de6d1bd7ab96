"""The client of the Kvorum key-value store. Kvorum blocks, and AsyncKvorum is for asyncio."""

from ._asyncio import AsyncKvorum
from ._blocking import Kvorum
from ._errors import (
    ConditionFailedError,
    KvorumError,
    LockHeldError,
    RejectedError,
    SiblingsError,
    UnavailableError,
    UnknownOutcomeError,
)
from ._events import WatchEvent
from ._lock import AsyncFencedLock, FencedLock, LockOptions
from ._mirror import Mirror, MirrorStatus
from ._operations import Operation, Outcome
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
    "Kvorum",
    "KvorumError",
    "LockHeldError",
    "LockOptions",
    "Mirror",
    "MirrorStatus",
    "Operation",
    "Outcome",
    "RejectedError",
    "SiblingsError",
    "UnavailableError",
    "UnknownOutcomeError",
    "Watch",
    "WatchEvent",
]
