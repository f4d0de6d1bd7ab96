"""The core of both clients: it admits calls, orders them by key, and hands them to a batcher."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from typing import TypeVar

from ._batcher import Batcher, Submission
from ._deadline import Deadline, align_deadlines
from ._errors import UnavailableError, closed_error
from ._fairness import LockUse, RecentKeys, Turns, UpdatePacing
from ._key_order import KeyOrder
from ._operations import Operation, outcome_of
from ._request import Request
from ._runtime import Condition, Runtime, Work
from ._settings import Settings
from ._stream import StreamMonitor
from ._transport import Transport
from ._values import Entry

T = TypeVar("T")

_MAX_URGENT_CALLS = 32


class Session:
    """An urgent request renews or releases a lock, and waits behind no ordinary one."""

    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.settings = settings
        self.runtime = runtime
        self.transport = Transport(settings, runtime)
        self.stream_monitor = StreamMonitor(self.transport)
        self.update_turns = Turns(self.transport)
        self.update_pacing = RecentKeys(self.transport, UpdatePacing)
        self.lock_turns = Turns(self.transport)
        self.lock_use = RecentKeys(self.transport, LockUse)
        self._key_order = KeyOrder()
        self._batcher = Batcher(self.transport, max_calls=settings.connections)
        self._urgent_batcher = Batcher(self.transport, max_calls=_MAX_URGENT_CALLS)
        self._in_flight: set[object] = set()
        self._call_ended = Condition(runtime)
        self._is_closed = False

    def check_open(self) -> None:
        if self._is_closed:
            raise closed_error()

    async def admit(self, call: Callable[[], Awaitable[T]], *, is_urgent: bool = False) -> T:
        """Runs a call of the application, which may make several requests. close() waits for it."""
        if not is_urgent:
            self.check_open()
            if len(self._in_flight) >= self.settings.connections + self.settings.wait_queue:
                raise UnavailableError(
                    "The request was not sent, because too many calls are waiting. "
                    "Use batch(), or increase wait_queue"
                )
        try:
            self._in_flight.add(call)
            return await call()
        finally:
            self._in_flight.discard(call)
            if self._is_closed:
                self._call_ended.notify_all()

    def spawn_cleanup(self, work: Work) -> bool:
        """Starts background work for which close() waits, and returns whether it could."""
        self._in_flight.add(work)
        if self.runtime.spawn(lambda: self.admit(work, is_urgent=True), name="kvorum-cleanup"):
            return True
        self._in_flight.discard(work)
        return False

    async def call(self, operation: Operation, timeout: float) -> Entry | None:
        """Admits and runs one operation."""
        return await self.admit(lambda: self.execute(operation, timeout))

    async def execute(
        self, operation: Operation, timeout: float, *, is_urgent: bool = False
    ) -> Entry | None:
        """Runs one operation of a call that was admitted, and raises its failure."""
        request = Request(self.transport, timeout, operation=operation)
        await self.send([request], is_urgent=is_urgent)
        assert request.result is not None
        return outcome_of(operation, request.result).entry

    async def send(self, requests: list[Request], *, is_urgent: bool = False) -> None:
        """Sends requests for different keys together, and gives each its result."""
        batcher = self._urgent_batcher if is_urgent else self._batcher
        submission = Submission(requests)
        try:
            with self.transport.mutex:
                for request in requests:
                    self._key_order.join(request, is_urgent=is_urgent)
            for request in requests:
                await self._wait_for_turn(request)
            if len(requests) > 1:
                align_deadlines([request.deadline for request in requests])
            if not all(map(Request.has_ended, requests)) and not self.transport.is_stopped:
                await batcher.send(submission)
            self._finish(batcher, submission)
        except BaseException:
            # Unlike `finally`, this also completes a cleanup that was itself interrupted.
            self._finish(batcher, submission)
            raise

    @contextmanager
    def reserve_turns(self, requests: list[Request]) -> Iterator[None]:
        """Puts requests ahead of later calls to their keys. The block sends them in this order."""
        try:
            with self.transport.mutex:
                for request in requests:
                    self._key_order.reserve(request, lambda: self._batcher.moved_at)
            yield
        finally:
            with self.transport.mutex:
                for request in requests:
                    self._key_order.leave(request)

    async def _wait_for_turn(self, request: Request) -> None:
        if not await request.deadline.wait_for(request.changed, lambda: request.has_turn):
            request.give_up()
        elif request.write and (delay := request.write.delay()):
            await self.runtime.sleep(min(delay, request.deadline.remaining()))

    def _finish(self, batcher: Batcher, submission: Submission) -> None:
        batcher.withdraw(submission)
        with self.transport.mutex:
            for request in submission.requests:
                request.give_up()
                self._key_order.leave(request)

    async def close(self) -> None:
        """Takes no new calls, waits for those in flight, and ends the background work."""
        self._is_closed = True
        try:
            deadline = Deadline(self.settings.timeout)
            deadline.enter_queue(lambda: self._batcher.moved_at)
            await deadline.wait_for(self._call_ended, lambda: not self._in_flight)
        finally:
            self.stop()
        await self.runtime.join()

    def stop(self) -> None:
        """Like close(), but waits for nothing."""
        self._is_closed = True
        self.transport.stop()
