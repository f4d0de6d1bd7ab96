"""Keeps a client's requests for one key in order.

So no repeat undoes a later write, and a read sees the earlier writes. The caller holds the
transport's mutex.
"""

import math
from collections import deque
from collections.abc import Callable
from enum import Enum, auto

from ._deadline import Deadline
from ._request import Request
from ._time import now


class _Kind(Enum):
    READ = auto()
    # Conditional writes, adds and takes cannot undo each other.
    ATOMIC_WRITE = auto()
    PLAIN_WRITE = auto()


class _Turn:
    """One plain write, or consecutive requests of another kind, which run side by side."""

    def __init__(self, kind: _Kind) -> None:
        self.kind = kind
        self.requests: dict[Request, None] = {}
        self.has_started = False


class _Queue:
    def __init__(self) -> None:
        self.turns: deque[_Turn] = deque()
        self.served_at = -math.inf
        self._running: Deadline | None = None
        # A reserved request also waits for the earlier parts of its batch.
        self.batch_moved_at: Callable[[], float] = lambda: -math.inf

    def moved_at(self) -> float:
        """The running request may itself be waiting for a connection, in a queue that moves."""
        moved_at = max(self.served_at, self.batch_moved_at())
        return max(moved_at, self._running.started_at) if self._running else moved_at

    def has_writes(self) -> bool:
        return any(turn.kind is not _Kind.READ for turn in self.turns)

    def turn_for(self, kind: _Kind, *, is_urgent: bool) -> _Turn:
        if self.turns and kind is not _Kind.PLAIN_WRITE:
            if is_urgent and self.turns[0].kind is not _Kind.PLAIN_WRITE:
                return self.turns[0]
            if self.turns[-1].kind is kind:
                return self.turns[-1]
        self.turns.append(_Turn(kind))
        return self.turns[-1]

    def advance(self) -> None:
        while self.turns and not self.turns[0].requests:
            self.turns.popleft()
        if self.turns and not self.turns[0].has_started:
            for request in self.turns[0].requests:
                request.deadline.leave_queue()
                request.has_turn = True
                request.changed.notify_all()
                self._running = request.deadline
            self.turns[0].has_started = True


class KeyOrder:
    def __init__(self) -> None:
        self._queues: dict[str, _Queue] = {}
        self._turns: dict[Request, _Turn] = {}

    def join(self, request: Request, *, is_urgent: bool) -> None:
        """Sets `has_turn` on the request, now or later. An urgent one overtakes reads."""
        if request.has_turn or request in self._turns:
            return
        operation = request.operation
        if operation and request.write:
            kind = _Kind.PLAIN_WRITE if operation.is_plain else _Kind.ATOMIC_WRITE
        elif operation and not is_urgent and self._has_writes(operation.key):
            kind = _Kind.READ
        else:
            request.has_turn = True
            return

        queue = self._queues.setdefault(operation.key, _Queue())
        turn = queue.turn_for(kind, is_urgent=is_urgent)
        self._turns[request] = turn
        turn.requests[request] = None
        queue.advance()
        if turn.has_started:
            request.has_turn = True
        else:
            request.deadline.enter_queue(queue.moved_at)

    def reserve(self, request: Request, batch_moved_at: Callable[[], float]) -> None:
        """Joins a request that will be sent later. Joining it again then changes nothing."""
        self.join(request, is_urgent=False)
        if request in self._turns:
            self._queues[request.key].batch_moved_at = batch_moved_at

    def leave(self, request: Request) -> None:
        """If this is interrupted, calling it again completes it."""
        turn = self._turns.get(request)
        if not turn or not request.operation:
            return
        turn.requests.pop(request, None)
        if queue := self._queues.get(request.operation.key):
            if request.was_served():
                queue.served_at = now()
            queue.advance()
            if not queue.turns:
                del self._queues[request.operation.key]
        del self._turns[request]

    def _has_writes(self, key: str) -> bool:
        return key in self._queues and self._queues[key].has_writes()
