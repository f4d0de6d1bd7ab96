"""Judges the requests that wait for room in a batcher. All clients run backlog-cases.json."""

import math

# Requests that join a backlog within this many seconds belong to a burst.
_BURST = 3
# A backlog has ended, or has met an outage, if it has not moved for this long.
_STANDSTILL = 2
_SMOOTHING = 8


class Backlog:
    def __init__(self) -> None:
        # The moving average of the time that requests have taken.
        self.latency = 0.0
        # The same for what two in a row have taken, which a cold start or one pause cannot raise.
        self._lasting_latency = 0.0
        self._began_at = -math.inf
        self._moved_at = -math.inf

    def record_served(self, took: float, latency_before: float) -> None:
        """`latency_before` is the latency when the request was sent."""
        self.latency += (took - self.latency) / _SMOOTHING
        self._lasting_latency += (min(took, latency_before) - self._lasting_latency) / _SMOOTHING

    def record_move(self, time: float) -> None:
        """A request was served while others waited for room."""
        if time - self._moved_at > _STANDSTILL:
            self._began_at = time
        self._moved_at = time

    def record_empty(self, sent_at: float) -> None:
        """A request was served while none waited. The backlog ends if that was so since `sent_at`.

        In an overload, refusals may empty the queue too, but not for a whole round trip.
        """
        if sent_at >= self._moved_at:
            self._moved_at = -math.inf

    def record_refusal(self, time: float) -> None:
        """A node could not start a request in time. Those that join now belong to no burst."""
        self.record_move(time)
        self._began_at = min(self._began_at, time - _BURST)

    def is_too_late(self, joined_at: float, left: float) -> bool:
        """A request that left at its last moment would waste a node's work, and end in doubt."""
        return self._moved_at > joined_at and left < 2 * self._lasting_latency

    def is_overload(self, joined_at: float, time: float) -> bool:
        """Whether a request is held up by an overload, and not by a burst or an outage."""
        return joined_at - _BURST >= self._began_at and time - self._moved_at <= _STANDSTILL
