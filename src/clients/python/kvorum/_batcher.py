"""Limits the calls in flight, and lets waiting requests share a batch.

While few calls are in flight, each caller sends its own. Shared batches are sent in the background,
so a caller that is cancelled or interrupted takes nobody else's request with it.

The number of their items in flight grows while nodes serve them promptly, as in TCP's slow start.
Further items would only wait at a node, where their windows run out. A request that has waited for
room is refused if too little of a strict timeout is left.
"""

import itertools
import math
from collections import OrderedDict
from dataclasses import dataclass

from ._backlog import Backlog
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
_CHECK_INTERVAL = 0.05
_MIN_ITEMS_IN_FLIGHT = 64
# Many clients at the usual minimum are more than a node can even refuse.
_MIN_ITEMS_IN_OVERLOAD = 2
_MAX_ITEMS_IN_FLIGHT = 512
_TARGET_LATENCY = 0.4
# How far into the queue to look for the items of one batch.
_LOOKAHEAD = 128


@dataclass(eq=False)
class Submission:
    """The requests of one caller, or a pipeline."""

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
        self._item_limit = _MIN_ITEMS_IN_FLIGHT
        # Whether the last batch has left requests behind. Lingering would then gain nothing.
        self._has_backlog = False
        self._backlog = Backlog()
        self.moved_at = -math.inf
        transport.stop_listeners.add(self._fail_waiting)

    async def send(self, submission: Submission) -> None:
        """Returns when the requests have ended or are overdue. withdraw() must follow."""
        limit = self._max_calls
        if self._can_share(submission):
            limit = min(limit, self._transport.runtime.max_unbatched_calls, self._item_limit)
        with self._transport.mutex:
            if self._waiting or len(self._running) >= limit:
                self._enqueue(submission)
            else:
                submission.own_call = Call(self._transport, submission.requests)
                self._running.add(submission.own_call)
        if not submission.own_call and not self._ensure_sender():
            self._take_back(submission)

        if submission.own_call:
            await submission.own_call.run()
            self._follow_overload(submission.own_call)
            return
        for request in submission.requests:
            await request.deadline.wait_for(request.changed, request.has_ended)

    def add_pipeline(self, requests: list[Request]) -> None:
        """The caller holds the mutex. wait_for_pipeline() must follow for each request."""
        self._enqueue(Submission(requests))

    async def wait_for_pipeline(self, request: Request) -> None:
        """Returns when the request has ended, or has left its pipeline."""
        if not self._transport.is_stopped and self._ensure_sender():
            await request.deadline.wait_for(
                request.changed, lambda: request.has_ended() or not request.pipeline
            )
        if request.pipeline:
            request.give_up()

    def _enqueue(self, submission: Submission) -> None:
        self._waiting[submission] = None
        for request in submission.requests:
            request.backlog = self._backlog
            request.deadline.enter_queue(lambda: self.moved_at)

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
        if not self._has_backlog:
            # An event loop first starts all tasks of a burst, which must not use up their time.
            self.moved_at = now()
        try:
            await self._wait_for_capacity()
        except BaseException:
            self._has_sender = False
            raise
        with self._transport.mutex:
            self._has_sender = False
            if self._has_backlog:
                self._refuse_late_requests()
            if not self._waiting:
                self._has_backlog = False
                return
            first, _ = self._waiting.popitem(last=False)
            if self._can_share(first):
                call = Call(self._transport, self._fill_batch(first.requests[0]))
                self._shared.add(call)
            else:
                call = Call(self._transport, first.requests)
            self._running.add(call)
            self._has_backlog = bool(self._waiting)
        started_at, latency_before = now(), self._backlog.latency
        try:
            self._ensure_sender()
            await call.run()
            latency = now() - started_at
            if not self._is_halved():
                self._adjust_item_limit(call, latency=latency)
            self._follow_overload(call)
            self._record_served(call, started_at, latency, latency_before)
        finally:
            self._finish(call)

    def _record_served(self, call: Call, started_at: float, latency: float, before: float) -> None:
        for _ in filter(Request.was_served, call.requests):
            self._backlog.record_served(latency, before)
            if not self._has_backlog:
                self._backlog.record_empty(started_at)

    def _refuse_late_requests(self) -> None:
        """Looks as far into the queue as the next batch can. The caller holds the mutex."""
        late: list[Submission] = []
        for position, submission in enumerate(self._waiting):
            if position - len(late) > _LOOKAHEAD:
                break
            if all(map(self._is_too_late, submission.requests)):
                late.append(submission)
        for submission in late:
            self._waiting.pop(submission, None)
            for request in submission.requests:
                request.give_up()

    def _is_too_late(self, request: Request) -> bool:
        deadline = request.deadline
        left = deadline.remaining()
        if self._is_halved() and left < deadline.timeout / 2:
            return True
        return deadline.is_strict and self._backlog.is_too_late(deadline.started_at, left)

    def _is_halved(self) -> bool:
        return self._item_limit < _MIN_ITEMS_IN_FLIGHT

    async def _wait_for_capacity(self) -> None:
        with self._transport.mutex:
            first = next(iter(self._waiting), None)
        if first and self._can_share(first) and not self._has_backlog:
            await self._call_ended.wait_for(
                lambda: len(self._running) < _MAX_IMMEDIATE_CALLS, now() + _LINGER
            )
        # Nobody notifies when a call stalls, or when only some of its items end.
        while self._waiting and not self._has_capacity():
            await self._call_ended.wait_for(self._has_capacity, now() + _CHECK_INTERVAL)

    def _has_capacity(self) -> bool:
        calls = [call for call in self._running.copy() if not call.is_stalled]
        # A bulk load must not use up the limit for the application's other calls.
        items = sum([call.count_pending() if call in self._shared else 1 for call in calls])
        limit = self._item_limit if self._is_halved() else max(self._item_limit, self._max_calls)
        return len(calls) < self._max_calls and items < limit

    def _adjust_item_limit(self, call: Call, *, latency: float) -> None:
        served = len([request for request in call.requests if request.was_served()])
        if latency < _TARGET_LATENCY:
            self._item_limit = min(self._item_limit + served, _MAX_ITEMS_IN_FLIGHT)
        else:
            self._item_limit = max(self._item_limit - len(call.requests), _MIN_ITEMS_IN_FLIGHT)

    def _follow_overload(self, call: Call) -> None:
        """Each refusal halves the limit, and each success restores one item."""
        for request in call.requests:
            if request.met_overload:
                self._item_limit = max(self._item_limit // 2, _MIN_ITEMS_IN_OVERLOAD)
                self._backlog.record_refusal(now())
            elif self._is_halved() and request.was_served():
                self._item_limit += 1

    def _fill_batch(self, first: Request) -> list[Request]:
        """Reads and writes travel apart, so that large values cannot leave writes unconfirmed.

        A batch writes each key once, because a node would wait for its disk between such items.
        """
        batch = [first]
        keys = {first.key}
        size = first.size
        for submission in list(itertools.islice(self._waiting, _LOOKAHEAD)):
            request = submission.requests[0]
            if request.write and request.key in keys:
                continue
            if bool(request.write) != bool(first.write) or not self._can_share(submission):
                continue
            size += request.size
            if size > _MAX_BATCH_BYTES or len(batch) >= min(_MAX_BATCH_ITEMS, self._item_limit):
                break
            del self._waiting[submission]
            batch.append(request)
            keys.add(request.key)
        return batch

    def _finish(self, call: Call) -> None:
        if any(map(Request.was_served, call.requests)):
            self.moved_at = now()
            if self._has_backlog:
                self._backlog.record_move(self.moved_at)
        self._running.discard(call)
        self._shared.discard(call)
        self._call_ended.notify_all()

    def _fail_waiting(self) -> None:
        for submission in list(self._waiting):
            for request in submission.requests:
                request.give_up()
