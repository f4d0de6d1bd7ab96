"""Limits the calls in flight, and lets waiting requests share a batch.

While few calls are in flight, each caller sends its own. Shared batches are sent in the background,
so a caller that is cancelled or interrupted takes nobody else's request with it.
"""

import math
from collections import OrderedDict
from dataclasses import dataclass

from ._call import Call
from ._request import Request
from ._runtime import Condition
from ._time import now
from ._transport import Transport

_MAX_BATCH_ITEMS = 64
_MAX_BATCH_BYTES = 64 << 10
# Beyond this many calls in flight, a batch lingers: it waits a moment for one of them to end.
_MAX_IMMEDIATE_CALLS = 4
_LINGER = 0.01
_SATURATED_LINGER = 0.05
_LONGEST_LINGER = 2


@dataclass(eq=False)
class Submission:
    """The requests of one caller."""

    requests: list[Request]
    # The call that the caller runs itself, if any.
    own_call: Call | None = None


class Batcher:
    def __init__(self, transport: Transport, *, max_calls: int) -> None:
        self._transport = transport
        self._max_calls = max_calls
        self._waiting: OrderedDict[Submission, None] = OrderedDict()
        self._running: set[Call] = set()
        self._shared: set[Call] = set()
        self._call_ended = Condition(transport.runtime)
        self._has_sender = False
        self._served_at = -math.inf
        transport.stop_listeners.add(self._fail_waiting)

    async def send(self, submission: Submission) -> None:
        """Returns when the requests have ended or are overdue. withdraw() must follow."""
        limit = self._max_calls
        if self._can_share(submission):
            limit = min(limit, self._transport.runtime.max_unbatched_calls)
        with self._transport.mutex:
            if self._waiting or len(self._running) >= limit:
                self._waiting[submission] = None
                for request in submission.requests:
                    request.deadline.enter_queue(lambda: self._served_at)
            else:
                submission.own_call = Call(self._transport, submission.requests)
                self._running.add(submission.own_call)
        if not submission.own_call and not self._ensure_sender():
            self._take_back(submission)

        if submission.own_call:
            await submission.own_call.run()
            return
        for request in submission.requests:
            await request.deadline.wait_for(request.changed, request.has_ended)

    def withdraw(self, submission: Submission) -> None:
        """If this is interrupted, calling it again completes it."""
        if submission.own_call:
            submission.own_call.close()
            self._finish(submission.own_call)
        else:
            with self._transport.mutex:
                self._waiting.pop(submission, None)

    def _can_share(self, submission: Submission) -> bool:
        """With one connection, calls keep their order, which the items of a batch would not."""
        if self._max_calls == 1 or len(submission.requests) > 1:
            return False
        return 0 < submission.requests[0].size <= _MAX_BATCH_BYTES // 4

    def _take_back(self, submission: Submission) -> None:
        """Without background threads, the caller has to send its requests itself."""
        with self._transport.mutex:
            if submission in self._waiting:
                del self._waiting[submission]
                submission.own_call = Call(self._transport, submission.requests)

    def _ensure_sender(self) -> bool:
        """Returns False if requests are waiting, but no sender could be started for them."""
        try:
            with self._transport.mutex:
                if self._has_sender or not self._waiting:
                    return True
                self._has_sender = True
            return self._spawn_sender()
        except BaseException:
            # An interrupt must not leave other callers without a sender. A second does no harm.
            self._spawn_sender()
            raise

    def _spawn_sender(self) -> bool:
        has_started = self._transport.runtime.spawn(self._send_next, name="kvorum-batch")
        if not has_started:
            self._has_sender = False
        return has_started

    async def _send_next(self) -> None:
        try:
            await self._wait_for_capacity()
        except BaseException:
            self._has_sender = False
            raise
        with self._transport.mutex:
            self._has_sender = False
            if not self._waiting:
                return
            first, _ = self._waiting.popitem(last=False)
            if self._can_share(first):
                call = Call(self._transport, self._fill_batch(first))
                self._shared.add(call)
            else:
                call = Call(self._transport, first.requests)
            self._running.add(call)
        try:
            self._ensure_sender()
            await call.run()
        finally:
            self._finish(call)

    async def _wait_for_capacity(self) -> None:
        with self._transport.mutex:
            first = next(iter(self._waiting), None)
        if first and self._can_share(first):
            await self._call_ended.wait_for(
                lambda: len(self._running) < _MAX_IMMEDIATE_CALLS, now() + self._linger()
            )
        # Nobody notifies when a call stalls.
        while self._waiting and not self._has_capacity():
            await self._call_ended.wait_for(self._has_capacity, now() + _SATURATED_LINGER)

    def _linger(self) -> float:
        """Doubles with each further full batch in flight.

        At a saturated node, more of them would only make all too slow for their deadlines.
        """
        items = sum([call.count_pending() for call in self._shared.copy() if not call.is_stalled])
        excess = items / _MAX_BATCH_ITEMS - _MAX_IMMEDIATE_CALLS + 1
        if excess <= 0:
            return _LINGER
        return min(_SATURATED_LINGER * math.pow(2, excess), _LONGEST_LINGER)

    def _has_capacity(self) -> bool:
        calls = [call for call in self._running.copy() if not call.is_stalled]
        return len(calls) < self._max_calls

    def _fill_batch(self, first: Submission) -> list[Request]:
        batch = first.requests.copy()
        size = batch[0].size
        while self._waiting and len(batch) < _MAX_BATCH_ITEMS:
            submission = next(iter(self._waiting))
            size += submission.requests[0].size
            if not self._can_share(submission) or size > _MAX_BATCH_BYTES:
                break
            del self._waiting[submission]
            batch += submission.requests
        return batch

    def _finish(self, call: Call) -> None:
        if any(map(Request.was_served, call.requests)):
            self._served_at = now()
        self._running.discard(call)
        self._shared.discard(call)
        self._call_ended.notify_all()

    def _fail_waiting(self) -> None:
        for submission in list(self._waiting):
            for request in submission.requests:
                request.give_up()
