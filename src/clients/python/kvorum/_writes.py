"""The sender's side of retryable writes, which internals/retryable-writes.md in the manual explains.

1. An attempt is *in doubt* until a node refuses it. While one is, the write keeps its id; without an id it is not sent again.
2. In doubt, only a success or a refusal with a receipt decides the write. Any other failure speaks for one attempt only.
3. The windows of a plain write never overlap, and only its latest attempt's success ends it.
4. A write waits for the client's earlier writes to its key, and for the windows that they have left open. So no repeat undoes a later
   write. Conditional writes, adds and takes cannot undo each other, and share their turn.
"""

import asyncio
import secrets

from ._errors import Json, KvorumError, UnavailableError, UnknownOutcomeError
from ._queues import Queues
from ._time import now

# A round stores these refusals in a receipt, so that no earlier attempt can still apply.
_VERDICTS = {"precondition_failed", "not_found", "not_a_number", "overflow"}
_BAD_TIME = {"id_too_old", "clock_skew"}
_NO_IDS = {"needs_lww", "level_not_reached"}
REFUSED_ID = _BAD_TIME | _NO_IDS
MAX_REFUSED_IDS = 3
# A healthy node can pause for about this many seconds.
_SHORTEST_WINDOW = 0.1


def packed(timestamp: str) -> int:
    """A hybrid timestamp as a number: 48 bits of milliseconds, and 16 of a counter."""
    millis, counter = timestamp.split(".")
    return int(millis) << 16 | int(counter)


def _text(timestamp: int) -> str:
    return f"{timestamp >> 16}.{timestamp & 0xFFFF:05}"


def is_unrepeatable(result: Json | KvorumError) -> bool:
    """Whether a node says that no further attempt can find out the outcome."""
    return isinstance(result, UnknownOutcomeError) and result.problem.get("repeatable") is False


class WriteIds:
    """The source of one client's ids. Their time is the one that nodes report, carried on by the monotonic clock."""

    def __init__(self) -> None:
        self.knows_time = False
        self.name = ""
        self.queues = Queues()
        self._origin = 0.0
        self._last = 0

    def hear(self, cluster_millis: int, sent_at: float) -> None:
        """The node read its clock at some moment since `sent_at`, so the estimate moves only as far as is needed to agree with that."""
        earliest, latest = cluster_millis - now() * 1000, cluster_millis - sent_at * 1000
        self._origin = max(earliest, min(self._origin, latest)) if self.knows_time else earliest
        self.knows_time = True
        # After the cluster's clocks were set back, births could repeat under the old name.
        if not self.name or (self._last >> 16) - self.millis() > 1000:
            self.name, self._last = secrets.token_hex(8), 0

    def millis(self) -> int:
        return int(self._origin + now() * 1000)

    def tick(self, after: int = 0) -> int:
        """A timestamp that is later than `after`, and than all earlier ones."""
        self._last = max(self._last + 1, after + 1, self.millis() << 16)
        return self._last


class Write:
    """One write through all its attempts. It must be ended. A plain write has no condition, and is neither an add nor a take."""

    def __init__(self, ids: WriteIds, key: str, plain: bool, retry: bool) -> None:
        self._ids, self._key, self._plain = ids, key, plain
        self.turn = ids.queues.join(key, self, shared=not plain)
        self._id = ""
        self._birth = 0
        self._refused_ids = 0 if retry else MAX_REFUSED_IDS
        self._begun_at = self._least_window = 0.0
        # The attempts in doubt, oldest first, each with the end of its window or 0.
        self._doubts: dict[object, int] = {}

    def in_doubt(self) -> bool:
        return bool(self._doubts)

    def can_repeat(self) -> bool:
        return bool(self._id) or not self._doubts

    def delay(self) -> float:
        """The seconds until the last window closes."""
        closes = max(self._doubts.values(), default=0)
        return max(0, (closes >> 16) - self._ids.millis()) / 1000 if closes else 0

    def begin(self, attempt: object, window: float, time_left: float) -> Json:
        """The fields of an attempt that is about to be sent. `window` is how long a healthy node may take to get to it."""
        assert self.can_repeat(), "a write without an id is never repeated"
        first = not self._doubts
        opens = self._ids.tick(max(self._doubts.values(), default=0))
        if first:
            self._birth = opens if self._ids.knows_time and self._refused_ids < MAX_REFUSED_IDS else 0
            self._id = f"{_text(opens)}-{self._ids.name}" if self._birth else ""
        # A window beyond the call's deadline would only delay later writes.
        length = max(_SHORTEST_WINDOW, min(time_left, max(self._least_window, window * (1 << min(len(self._doubts), 2)))))
        closes = ((opens >> 16) + int(length * 1000)) << 16 if self._plain and self._id else 0
        self._doubts[attempt], self._begun_at = closes, now()
        if not self._id:
            return {}
        oldest = min(write._birth for write in self.turn.members if isinstance(write, Write) and write._birth)
        fields: Json = {"id": self._id, "done": _text(oldest - 1)} | ({"first": True} if first else {})
        return fields | {"window": f"{_text(opens)}-{_text(closes)}"} if closes else fields

    def refused(self, attempt: object) -> None:
        self._doubts.pop(attempt, None)

    def succeeded(self, attempt: object, timestamp: str) -> bool:
        """Returns whether this success ends the write."""
        if self._plain and not self._is_latest(attempt):
            return False
        # A timestamp beyond the window is that of a round, which later writes of the key exceed anyway.
        if packed(timestamp) < self._doubts[attempt]:
            self._ids.tick(packed(timestamp))
        self._doubts.clear()
        return True

    def failed(self, attempt: object, failure: KvorumError) -> bool:
        """Returns whether this failure ends the write. Its outcome is then unknown if it is still in doubt."""
        latest = self._is_latest(attempt)
        if isinstance(failure, UnknownOutcomeError):
            return latest and (not self._id or is_unrepeatable(failure))
        bad_time = bool(self._id) and failure.code in _BAD_TIME
        if bad_time:
            self._refused_ids += 1
            self._least_window = 2 * (now() - self._begun_at)
        if bad_time or isinstance(failure, UnavailableError):
            self.refused(attempt)
            return False
        # The refusal of a first attempt leaves no receipt, so a later attempt may still succeed.
        if not latest:
            return False
        self.refused(attempt)
        if self._id and not self._doubts and failure.code in _NO_IDS:
            self._refused_ids = MAX_REFUSED_IDS
            return False
        if failure.code in _VERDICTS:
            self._doubts.clear()
        return True

    def _is_latest(self, attempt: object) -> bool:
        return attempt is next(reversed(self._doubts), None)

    def end(self) -> None:
        if self.delay():
            asyncio.get_running_loop().call_later(self.delay(), self._leave)
        else:
            self._leave()

    def _leave(self) -> None:
        self._ids.tick(max(self._doubts.values(), default=0))
        self._ids.queues.leave(self._key, self, self.turn)
