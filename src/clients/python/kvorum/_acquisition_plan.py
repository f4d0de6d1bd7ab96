"""Chooses the next step of an acquisition. All clients run the cases in lock-cases.json.

1. A free lock takes one insert, or a read and a claim where an unowned lock would be costly.
2. A waiter may vanish unnoticed, so only a few brief waits ask for the whole lease.
3. Later waits ask for a reservation: the same value with a short TTL, under which no work runs.
   A second write confirms it, and the lease counts from that.
4. After a failure each reservation follows a read, which finds a write of unknown outcome.
"""

from dataclasses import dataclass
from enum import Enum, auto
from typing import Literal

# In an outage a read fails harmlessly, but an insert may hang, and take a lock that nobody uses.
# So an insert goes first only if it fits into the wait, and if its TTL is short.
MIN_INSERT_TIMEOUT = 1
MAX_INSERT_TTL = 60
_BRIEF_WAIT = 0.25
_LONG_WAIT = 2
# Each saves a confirmation if it gets the lock. One long wait would keep a waiter that has vanished
# in the queue for longer.
_MAX_INSERTS = 4
# It outlasts the longest wait, so waiters that vanish together cost one reservation.
_FIRST_RESERVATION = 3
_LONGEST_RESERVATION = 60

Answer = Literal[
    "granted", "expired", "queued", "refused", "failed", "free", "ours", "held", "rested"
]
# For inserts that wait. They are scarce while the client waits for more locks than it has of them.
Connections = Literal["free", "scarce", "none"]


class State(Enum):
    START = auto()
    # A read has found no value.
    FREE = auto()
    # The key has this acquisition's value, but no lease has begun.
    OURS = auto()
    # A read has found another value, or a claim or confirmation was refused.
    HELD = auto()
    # An insert or reservation was refused after it had waited in a node's queue.
    QUEUED = auto()
    # An insert or reservation has ended without the key in any other way.
    REFUSED = auto()
    # A read, claim or confirmation has failed.
    FAILED = auto()
    # A back-off has ended.
    RESTED = auto()
    ACQUIRED = auto()


@dataclass(frozen=True)
class Step:
    do: Literal["insert", "read", "claim", "reserve", "confirm", "back_off", "give_up", "hold"]
    ttl: float = 0
    # The seconds for which a node may queue the write.
    wait: float = 0

    @property
    def is_blind(self) -> bool:
        """Whether it writes a key that no answer has just shown to be free or ours."""
        return self.do in ("insert", "reserve")

    @property
    def replaces(self) -> bool:
        """Whether its write is conditional on an ETag, instead of on a missing key."""
        return self.do == "confirm"


_STATE_AFTER: dict[Answer, State] = {
    "granted": State.ACQUIRED,
    "expired": State.REFUSED,
    "queued": State.QUEUED,
    "refused": State.HELD,
    "failed": State.FAILED,
    "free": State.FREE,
    "ours": State.OURS,
    "held": State.HELD,
    "rested": State.RESTED,
}


class AcquisitionPlan:
    def __init__(
        self, *, lease: float, margin: float, at_least: float, reads_first: bool, retry_writes: bool
    ) -> None:
        self.state = State.START
        self._ttl = max(lease + margin, at_least)
        # A write gets past a node that hangs only if it may be retried.
        may_insert = (
            retry_writes and not reads_first and not at_least and self._ttl <= MAX_INSERT_TTL
        )
        # Any other step ends their series.
        self._inserts_left = _MAX_INSERTS if may_insert else 0
        self._reservation = _FIRST_RESERVATION
        self._has_failed = False

    def next(self, left: float, connections: Connections, *, is_held_here: bool) -> Step:
        """`left` is what remains of the wait. `is_held_here` means: by a caller of this client."""
        wait = min(left, _LONG_WAIT if connections == "free" else _BRIEF_WAIT)
        reserve = Step("reserve", self._reservation, wait)
        insert = Step("insert", self._ttl, 0 if connections == "none" else _BRIEF_WAIT)
        # A grant in the round of this client's own release would come before its close() could.
        may_insert = self._inserts_left > 0 and left >= MIN_INSERT_TIMEOUT and not is_held_here
        match self.state:
            case State.START if may_insert:
                return insert
            case State.FREE:
                return Step("claim", self._ttl)
            case State.OURS:
                return Step("confirm", self._ttl)
            case State.ACQUIRED:
                return Step("hold")
            case State.HELD | State.FAILED if left <= 0:
                return Step("give_up")
            case _ if left <= 0:
                return Step("read")
            case State.HELD if connections != "none":
                return reserve
            case State.QUEUED if connections != "free":
                return Step("back_off")
            case State.QUEUED if may_insert:
                return insert
            case State.HELD | State.REFUSED | State.FAILED:
                return Step("back_off")
            case State.QUEUED | State.RESTED if connections != "none" and not self._has_failed:
                return reserve
            case _:
                return Step("read")

    def record(self, step: Step, answer: Answer) -> None:
        self._has_failed |= answer == "failed"
        self._inserts_left = self._inserts_left - 1 if step.do == "insert" else 0
        if step.do == "reserve" and answer in ("granted", "expired"):
            # Another is needed only if this one was too short, for the link or the clocks' skew.
            self._reservation = min(2 * self._reservation, _LONGEST_RESERVATION)
        if step.do == "reserve" and answer == "granted":
            self.state = State.OURS
        elif step.is_blind and answer in ("refused", "failed"):
            self.state = State.REFUSED
        else:
            self.state = _STATE_AFTER[answer]
