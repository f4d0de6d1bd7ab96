"""The core of both clients: it admits calls, orders them by key, and hands them to a batcher."""

import threading
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from itertools import filterfalse
from operator import attrgetter
from typing import TYPE_CHECKING, TypeVar
from weakref import WeakValueDictionary

from ._admission import Admission, Ticket
from ._batcher import Batcher, Submission
from ._deadline import Deadline, align_deadlines
from ._errors import KvorumError, closed_error
from ._fairness import LockPlace, OnceCallers, RecentKeys, Turns, UpdatePacing
from ._key_order import KeyOrder
from ._lock_wait import LockWaits
from ._operations import Operation, Outcome, outcome_of
from ._rate_limit import RateLimitDecision
from ._request import Request, deadlines_of
from ._runtime import Condition, Runtime, Work
from ._settings import Settings
from ._spare_renewer import SpareRenewer
from ._stream import StreamMonitor
from ._time import now
from ._transport import Transport
from ._values import Entry

if TYPE_CHECKING:
    from ._lease import Lease

T = TypeVar("T")

_MAX_URGENT_CALLS = 32
_DEFAULT_CONNECTIONS = 32
_LONGEST_WAIT_IN_HANDLER = 2.5
# How long a cleanup may delay an interrupt or a cancellation.
_CLEANUP_WAIT = 1
_BRIEF_CLEANUP_WAIT = 0.05


class Session:
    """An urgent request renews or ends a lease, and waits behind no ordinary one."""

    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.settings = settings
        self.runtime = runtime
        self.transport = Transport(settings, runtime)
        self.stream_monitor = StreamMonitor(self.transport)
        self.update_turns = Turns(self.transport)
        self.update_pacing = RecentKeys(self.transport, UpdatePacing)
        self.lock_turns = Turns(self.transport)
        self.lock_places = RecentKeys(self.transport, LockPlace)
        self.lock_waits = LockWaits(self.transport)
        # The latest lease of each key.
        self.leases: WeakValueDictionary[str, Lease] = WeakValueDictionary()
        self.once_turns = Turns(self.transport)
        self.once_callers: WeakValueDictionary[str, OnceCallers] = WeakValueDictionary()
        # The calls of once() whose results are being stored in the background.
        self.unstored_results: set[object] = set()
        self.spare_renewer = SpareRenewer(self.transport)
        self._admission = Admission(settings.connections + settings.wait_queue)
        self._batcher = Batcher(self.transport, max_calls=settings.connections)
        self._urgent_batcher = Batcher(self.transport, max_calls=_MAX_URGENT_CALLS)
        uses_pipelines = runtime.uses_pipelines and settings.connections > 1
        self._key_order = KeyOrder(
            # A busy counter leaves a connection to the other keys.
            max_writes=max(settings.connections, _DEFAULT_CONNECTIONS) - 1,
            adds_overtake=settings.connections > 1,
            batch_moved_at=lambda: self._batcher.moved_at,
            send_pipeline=self._batcher.add_pipeline if uses_pipelines else None,
        )
        self._in_flight: set[Ticket] = set()
        self._call_ended = Condition(runtime)
        self._stopped = Condition(runtime)
        self.transport.stop_listeners.add(self._stopped.notify_all)
        self.is_closed = False
        self._stops_when_idle = False

    def check_open(self) -> None:
        if self.is_closed:
            raise closed_error()

    async def admit(
        self,
        call: Callable[[], Awaitable[T]],
        ticket: Ticket | None = None,
        *,
        is_urgent: bool = False,
    ) -> T:
        """Runs a call of the application, which may make several requests. close() waits for it."""
        ticket = ticket or Ticket()
        try:
            self._in_flight.add(ticket)
            if not is_urgent:
                self.check_open()
                with self.transport.mutex:
                    self._admission.enter(ticket)
            result = await call()
            self.leave(ticket)
        except BaseException:
            # Unlike `finally`, this also completes a cleanup that was itself interrupted.
            self.leave(ticket)
            raise
        return result

    def delay_close(self, ticket: Ticket) -> None:
        """Makes close() wait until the ticket leaves. It takes no place in the wait queue."""
        self._in_flight.add(ticket)

    def leave(self, ticket: Ticket) -> None:
        with self.transport.mutex:
            self._admission.leave(ticket)
        self._in_flight.discard(ticket)
        if self.is_closed:
            self._call_ended.notify_all()
            if self._stops_when_idle and not self._in_flight:
                self.stop()

    async def clean_up(
        self, work: Work, cause: BaseException, *, then: Work | None = None, is_brief: bool = False
    ) -> bool:
        """Works in the background, where no further interrupt can stop that.

        Waits a moment for `work`, while close() also waits for `then`. Returns whether they began.
        """
        has_worked = False
        worked = Condition(self.runtime)

        async def run() -> None:
            nonlocal has_worked
            await work()
            has_worked = True
            worked.notify_all()
            if then:
                await then()

        ticket = Ticket()
        self.delay_close(ticket)
        if not self.runtime.spawn(
            lambda: self.admit(run, ticket, is_urgent=True), name="kvorum-cleanup"
        ):
            self.leave(ticket)
            return False
        # An interrupt often ends the process. A coroutine that is being destroyed cannot wait.
        if not isinstance(cause, (KvorumError, GeneratorExit)):
            wait = _BRIEF_CLEANUP_WAIT if is_brief else _CLEANUP_WAIT
            await worked.wait_for(lambda: has_worked, now() + wait)
        return True

    async def call(self, operation: Operation, timeout: float) -> Entry | None:
        """Admits and runs one operation."""
        ticket = Ticket((operation.key,))
        return await self.admit(lambda: self.execute(operation, timeout, ticket), ticket)

    async def decide(self, rate_limit: Operation, timeout: float) -> RateLimitDecision:
        ticket = Ticket((rate_limit.key,))
        outcome = await self.admit(lambda: self._outcome(rate_limit, timeout, ticket), ticket)
        return outcome.decision

    async def execute(
        self,
        operation: Operation,
        timeout: float,
        ticket: Ticket | None = None,
        *,
        is_urgent: bool = False,
    ) -> Entry | None:
        """Runs one operation of a call that was admitted, and raises its failure."""
        return (await self._outcome(operation, timeout, ticket, is_urgent=is_urgent)).entry

    async def _outcome(
        self,
        operation: Operation,
        timeout: float,
        ticket: Ticket | None,
        *,
        is_urgent: bool = False,
    ) -> Outcome:
        request = Request(self.transport, timeout, operation=operation)
        await self.send([request], ticket, is_urgent=is_urgent)
        assert request.result is not None
        return outcome_of(operation, request.result)

    async def send(
        self, requests: list[Request], ticket: Ticket | None = None, *, is_urgent: bool = False
    ) -> None:
        """Gives one request, or those of one part, their results. Ready ones travel together."""
        batcher = self._urgent_batcher if is_urgent else self._batcher
        submission = None
        try:
            with self.transport.mutex:
                for request in requests:
                    self._key_order.join(request, is_urgent=is_urgent)
                if ticket:
                    ticket.requests = requests
                    if ticket.is_refused:
                        ticket.refuse()
            unsent = requests
            # On Python 3.13, an interrupt at the end of `while unsent` would skip the cleanup.
            while True:
                if not unsent:
                    return
                if len(unsent) == 1 and unsent[0].has_turn:
                    ready, unsent = unsent, []
                else:
                    ready, unsent = await self._wait_for_turns(unsent)
                    if requests[0].pipeline:
                        await batcher.wait_for_pipeline(requests[0])
                await self._wait_for_windows(ready)
                if len(requests) > 1:
                    align_deadlines(deadlines_of(requests))
                submission = Submission(ready)
                if not all(map(Request.has_ended, ready)) and not self.transport.is_stopped:
                    await batcher.send(submission)
                batcher.withdraw(submission)
                self._finish(ready)
        except BaseException:
            # Unlike `finally`, this also completes a cleanup that was itself interrupted.
            if submission:
                batcher.withdraw(submission)
            self._finish(requests)
            raise

    async def _wait_for_windows(self, requests: list[Request]) -> None:
        for request in requests:
            if request.write and (delay := request.write.delay()):
                await self.runtime.sleep(min(delay, request.deadline.remaining()))

    @contextmanager
    def reserve_turns(self, requests: list[Request]) -> Iterator[None]:
        """Puts requests ahead of later calls to their keys. The block sends them in this order."""
        try:
            with self.transport.mutex:
                for request in requests:
                    self._key_order.reserve(request)
            yield
        finally:
            with self.transport.mutex:
                # A request that was sent leaves in send(), once its connection is closed.
                for request in filterfalse(attrgetter("is_sent"), requests):
                    self._key_order.leave(request)

    async def _wait_for_turns(self, requests: list[Request]) -> tuple[list[Request], list[Request]]:
        """Waits until some are ready, and returns those and the rest."""
        first = requests[0]
        if all([request.has_turn for request in requests]):
            return requests, []
        if not await first.deadline.wait_for(first.changed, lambda: any(map(_is_ready, requests))):
            first.give_up()
        with self.transport.mutex:
            return list(filter(_is_ready, requests)), list(filterfalse(_is_ready, requests))

    def _finish(self, requests: list[Request]) -> None:
        with self.transport.mutex:
            for request in requests:
                request.give_up()
                self._key_order.leave(request)

    async def run_even_if_closed(self, work: Callable[["Session"], Awaitable[T]]) -> T:
        """For a release or a result whose work has outlasted close(). It gets its own session."""
        if not self.transport.is_stopped or self.transport.is_inherited:
            return await work(self)
        session = Session(self.settings, type(self.runtime)(self.settings))
        try:
            return await work(session)
        finally:
            await session.close()

    async def sleep_while_open(self, seconds: float) -> None:
        await self._stopped.wait_for(lambda: self.transport.is_stopped, now() + seconds)

    async def close(self) -> None:
        """Takes no new calls, waits for those in flight, and ends the background work."""
        self.is_closed = True
        self.lock_waits.stop()
        try:
            deadline = Deadline(self.settings.timeout, self.transport.resolved_at)
            deadline.enter_queue(lambda: self._batcher.moved_at)
            await deadline.wait_for(self._call_ended, lambda: not self._in_flight)
        finally:
            self.stop()
        await self.runtime.join()

    async def close_from_handler(self) -> None:
        """Like close(), for a signal handler or finalizer that has interrupted its thread's call.

        That call stands still meanwhile, and may hold what others need. So the wait leaves them
        time to finish afterwards, and the last one ends the background work.
        """
        self.is_closed = True
        self.lock_waits.stop()
        self._stops_when_idle = True
        tickets = self._in_flight.copy()
        own = {ticket for ticket in tickets if ticket.thread == threading.get_ident()}
        own_keys = {key for ticket in own for key in ticket.keys}
        others = {ticket for ticket in tickets - own if own_keys.isdisjoint(ticket.keys)}
        deadline = now() + min(self.settings.timeout / 2, _LONGEST_WAIT_IN_HANDLER)
        await self._call_ended.wait_for(lambda: others.isdisjoint(self._in_flight), deadline)
        if not self._in_flight:
            self.stop()

    def stop(self) -> None:
        """Like close(), but waits for nothing."""
        self.is_closed = True
        self.lock_waits.stop()
        self.transport.stop()


def _is_ready(request: Request) -> bool:
    return request.has_turn or request.has_ended()
