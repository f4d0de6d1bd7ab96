"""The sender's side of retryable writes, which internals/retryable-writes.md explains.

1. An attempt is *in doubt* until a node refuses it. While one is, the write keeps its id. Without
   an id it is not sent again.
2. In doubt, only a success or a refusal with a receipt decides the write. Any other failure speaks
   for one attempt only.
3. The windows of a plain write never overlap, and only its latest attempt's success ends it.
4. A write is born after the windows that earlier writes of its key have left open. So no late
   attempt undoes a later write.
"""

from __future__ import annotations

import os

from ._errors import KvorumError, Result, UnavailableError, UnknownOutcomeError
from ._time import now

# A round stores these refusals in a receipt, so that no earlier attempt can still apply.
_CODES_WITH_RECEIPT = {
    "precondition_failed",
    "not_found",
    "not_a_number",
    "overflow",
    "not_a_rate_limit",
}
_BAD_TIME_CODES = {"id_too_old", "clock_skew"}
_NO_ID_CODES = {"needs_lww"}
REFUSED_ID_CODES = _BAD_TIME_CODES | _NO_ID_CODES
MAX_REFUSED_IDS = 3
# A healthy node can pause for about this many seconds.
_SHORTEST_WINDOW = 0.1
_LONG_WINDOW = 2
_COUNTER_BITS = 16
_COUNTER_MASK = (1 << _COUNTER_BITS) - 1


def packed(timestamp: str) -> int:
    """A hybrid timestamp as a number: 48 bits of milliseconds, and 16 of a counter."""
    millis, counter = timestamp.split(".")
    return int(millis) << _COUNTER_BITS | int(counter)


def unpacked(timestamp: int) -> str:
    return f"{timestamp >> _COUNTER_BITS}.{str(timestamp & _COUNTER_MASK).zfill(5)}"


def is_unrepeatable(result: Result) -> bool:
    """Whether a node says that no further attempt can find out the outcome."""
    return isinstance(result, UnknownOutcomeError) and result.problem.get("repeatable") is False


class WriteIds:
    """The source of a client's ids. Their time is the nodes', carried on by the monotonic clock."""

    def __init__(self) -> None:
        self.knows_time = False
        self.name = ""
        self._offset_millis = 0.0
        self._last = 0
        # For each key, the births of the writes that have not ended.
        self._births: dict[str, dict[Write, int]] = {}
        # For each key, the end of the window that a write of unknown outcome has left open.
        self._abandoned: dict[str, int] = {}

    def hear(self, cluster_millis: int, sent_at: float) -> None:
        """Moves the estimate just far enough to agree with a time that was read since `sent_at`."""
        earliest = cluster_millis - now() * 1000
        latest = cluster_millis - sent_at * 1000
        if self.knows_time:
            self._offset_millis = max(earliest, min(self._offset_millis, latest))
        else:
            self._offset_millis = earliest
        # After the cluster's clocks were set back, births could repeat under the old name.
        if not self.name or self.seconds_until(self._last) > 1:
            self.name = os.urandom(8).hex()
            self._last = 0
            self._abandoned.clear()
        self.knows_time = True

    def tick(self, after: int = 0) -> int:
        """A timestamp that is later than `after`, and than all earlier ones."""
        self._last = max(self._last + 1, after + 1, self._millis() << _COUNTER_BITS)
        return self._last

    def seconds_until(self, timestamp: int) -> float:
        return max(0, (timestamp >> _COUNTER_BITS) - self._millis()) / 1000

    def register(self, key: str, write: Write, birth: int) -> None:
        self._births.setdefault(key, {})[write] = birth

    def unregister(self, key: str, write: Write) -> None:
        births = self._births.get(key, {})
        births.pop(write, None)
        if not births:
            self._births.pop(key, None)

    def oldest_birth(self, key: str) -> int:
        return min(self._births[key].values())

    def abandon_window(self, key: str, end: int) -> None:
        while self._abandoned:
            oldest_key, oldest_end = next(iter(self._abandoned.items()))
            if self.seconds_until(oldest_end):
                break
            self.tick(after=oldest_end)
            del self._abandoned[oldest_key]
        self._abandoned[key] = max(end, self.abandoned_window_end(key))

    def abandoned_window_end(self, key: str) -> int:
        return self._abandoned.get(key, 0)

    def _millis(self) -> int:
        return int(self._offset_millis + now() * 1000)


class Write:
    """One write through all its attempts. It must be ended."""

    def __init__(self, ids: WriteIds, key: str, *, plain: bool, retry: bool) -> None:
        self._ids = ids
        self._key = key
        self._is_plain = plain
        self._id = ""
        self._done = 0
        self._refused_ids = 0 if retry else MAX_REFUSED_IDS
        self._begun_at = 0.0
        self._min_window = 0.0
        # The attempts in doubt, oldest first, each with the end of its window or 0.
        self._in_doubt: dict[object, int] = {}

    @property
    def has_id(self) -> bool:
        return bool(self._id)

    @property
    def is_in_doubt(self) -> bool:
        return bool(self._in_doubt)

    @property
    def can_repeat(self) -> bool:
        return bool(self._id) or not self._in_doubt

    def delay(self) -> float:
        """The seconds until the key's last window closes."""
        end = self._last_window_end()
        return self._ids.seconds_until(end) if end else 0

    def begin(self, attempt: object, window: float, time_left: float) -> str:
        """An attempt's JSON members. `window` is how long a healthy node may take to get to it."""
        assert self.can_repeat, "a write without an id is never repeated"
        repeats = len(self._in_doubt)
        start = self._ids.tick(after=self._last_window_end())
        start_text = unpacked(start)
        if not repeats:
            self._choose_id(start, start_text)
        self._begun_at = now()
        self._in_doubt[attempt] = 0
        if not self._id:
            return ""

        # Births under a new name are earlier, and must not take back what this id has reported.
        self._done = max(self._done if repeats else 0, self._ids.oldest_birth(self._key) - 1)
        fields = f'"id":"{self._id}","done":"{unpacked(self._done)}"'
        if not repeats:
            fields += ',"first":true'
        if self._is_plain:
            # The next attempt has to wait for this window to close, so a long one leaves it time.
            doubled = min(window * 2 ** min(repeats, 2), max(_LONG_WINDOW, time_left / 2))
            wanted = max(self._min_window, window, doubled)
            # A window beyond the call's deadline would only delay later writes.
            length = max(_SHORTEST_WINDOW, min(wanted, time_left))
            end_millis = (start >> _COUNTER_BITS) + int(length * 1000)
            self._in_doubt[attempt] = end_millis << _COUNTER_BITS
            fields += f',"window":"{start_text}-{end_millis}.00000"'
        return fields

    def refused(self, attempt: object) -> None:
        self._in_doubt.pop(attempt, None)

    def succeeded(self, attempt: object, timestamp: int) -> bool:
        """Returns whether this success ends the write."""
        if self._is_plain and not self._is_latest(attempt):
            return False
        # A timestamp beyond the window is that of a round, which later writes exceed anyway.
        if timestamp < self._in_doubt[attempt]:
            self._ids.tick(after=timestamp)
        self._in_doubt.clear()
        return True

    def failed(self, attempt: object, error: KvorumError) -> bool:
        """Returns whether this failure ends the write, which may still be in doubt."""
        is_latest = self._is_latest(attempt)
        if isinstance(error, UnknownOutcomeError):
            return is_latest and (not self._id or is_unrepeatable(error))
        has_bad_time = self.has_id and error.code in _BAD_TIME_CODES
        if has_bad_time:
            self._refused_ids += 1
            self._min_window = 2 * (now() - self._begun_at)
        if has_bad_time or isinstance(error, UnavailableError):
            self.refused(attempt)
            return False
        # The refusal of a first attempt leaves no receipt, so a later attempt may still succeed.
        if not is_latest:
            return False
        self.refused(attempt)
        if self._id and not self._in_doubt and error.code in _NO_ID_CODES:
            self._refused_ids = MAX_REFUSED_IDS
            return False
        if error.code in _CODES_WITH_RECEIPT:
            self._in_doubt.clear()
        return True

    def end(self) -> None:
        if self._in_doubt and any(self._in_doubt.values()):
            self._ids.abandon_window(self._key, self._last_window_end())
        self._ids.unregister(self._key, self)

    def reopen(self) -> None:
        """Allows further attempts after end()."""
        self._ids.register(self._key, self, packed(self._id.partition("-")[0]))

    def _choose_id(self, birth: int, birth_text: str) -> None:
        if self._ids.knows_time and self._refused_ids < MAX_REFUSED_IDS:
            self._id = f"{birth_text}-{self._ids.name}"
            self._ids.register(self._key, self, birth)
        else:
            self._id = ""
            self._ids.unregister(self._key, self)

    def _last_window_end(self) -> int:
        end = self._ids.abandoned_window_end(self._key)
        return max(end, *self._in_doubt.values()) if self._in_doubt else end

    def _is_latest(self, attempt: object) -> bool:
        return attempt is next(reversed(self._in_doubt), None)
