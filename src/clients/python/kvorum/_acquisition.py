"""Takes the steps that an AcquisitionPlan chooses, and undoes them if no lease comes of it.

A lease begins only with an acknowledged write. So a write of unknown outcome that turns out to
stand is confirmed like a reservation.
"""

from collections.abc import Awaitable, Callable
from functools import partial

from ._acquisition_plan import MIN_INSERT_TIMEOUT, AcquisitionPlan, Answer, Connections, State, Step
from ._deadline import Deadline
from ._errors import (
    ConditionFailedError,
    InProgressError,
    KvorumError,
    LockHeldError,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
    is_overload,
    was_shed,
)
from ._lease import Lease
from ._operations import Operation
from ._request import Request
from ._session import Session
from ._time import Duration, Expiry, backoff, now, to_seconds
from ._values import Entry
from ._writes import packed

# A blind write may hang in an outage. These limits make it fit into the wait.
_MAX_BLIND_TIMEOUT = 2
_MIN_TIMEOUT_AFTER_QUEUE = 0.5
# An abandoned write can take the key after the release has looked for it.
_RECHECK_PAUSES = (0.05, 0.2, 0.75)


class Acquisition:
    """One attempt to begin a lease. After any exception of run(), abandon() must follow.

    `read` returns None for a free key, or an entry to confirm: this contender's own, or a detached
    lock whose secret it has. For any other, it raises.
    """

    def __init__(
        self,
        session: Session,
        lease: Lease,
        read: Callable[[], Awaitable[Entry | None]],
        *,
        max_wait: Duration,
        reads_first: bool,
        queues: bool,
    ) -> None:
        self.lease = lease
        self._session = session
        self._key = key = lease.key
        self._read = read
        self._max_wait = to_seconds("max_wait", max_wait, minimum=0)
        self._place = session.lock_places[key.name] if queues else None
        self._plan = AcquisitionPlan(
            lease=key.lease,
            margin=key.margin,
            at_least=key.at_least,
            reads_first=reads_first,
            retry_writes=session.settings.retry_writes,
        )
        self._error: KvorumError | None = None
        self._back_offs = 0
        # Whether the last request was an insert with the whole lease.
        self._follows_insert = False
        # The fencing token of the write that was last granted, and the end of its lease.
        self._grant = (0, Expiry(0))
        # Whether an answer has shown that the cluster works.
        self._has_answer = False
        # Whether any write has had an unknown outcome.
        self._is_in_doubt = False
        # Whether that was a blind one, and no read has succeeded since.
        self._is_in_outage = False
        # The ETag that the last read has found. Only key.etag allows a release to delete the key.
        self._found_etag: str | None = None
        # The queued insert that is under way, unless an earlier write is in doubt as well.
        self._open_insert: Request | None = None

    async def run(self) -> None:
        session, deadline = self._session, Deadline(self._max_wait)
        # Only the first of a client's waiters asks, so a backlog takes one place in the queue.
        turns = session.lock_turns if self._place else session.once_turns
        await turns.run(
            self._key.name, lambda _: self._take_turn(deadline), since=now(), deadline=deadline
        )

    async def abandon(self, session: Session, cause: BaseException) -> None:
        """Frees the key in the background, where no further interrupt can stop that."""

        async def free() -> None:
            await self._settle_insert()
            await key.free(session)

        async def recheck() -> None:
            for pause in _RECHECK_PAUSES:
                if key.may_be_own:
                    await session.runtime.sleep(pause)
                    await key.free(session)

        key = self._key
        self.lease.waive_minimum_hold()
        self.lease.close()
        self._session.lock_waits.leave(self)
        if key.may_be_own and self._is_in_outage:
            key.free_after_outage(session)
        elif key.may_be_own:
            # The cluster may be down, and a caller's own deadline matters most then.
            is_exiting = isinstance(cause, (KeyboardInterrupt, SystemExit))
            is_brief = not self._has_answer and not is_exiting
            await session.clean_up(free, cause, then=recheck, is_brief=is_brief)

    async def _take_turn(self, deadline: Deadline) -> None:
        try:
            await self._take_steps(deadline, since=self._place.enter() if self._place else now())
        finally:
            # Its traceback would keep the caller's frames alive, and with them the lock's object.
            self._error = None
            if self._place:
                self._place.leave(is_served=self._plan.state is State.ACQUIRED)

    async def _take_steps(self, deadline: Deadline, *, since: float) -> None:
        while True:
            step = self._choose_step(deadline.remaining())
            if step.do == "hold":
                self.lease.begin(*self._grant)
                return
            if step.do == "give_up":
                assert self._error
                raise self._error
            if step.do == "back_off":
                answer = await self._back_off(deadline.remaining())
            else:
                answer = await self._ask(step, since, deadline.remaining())
            self._session.lock_waits.leave(self)
            self._plan.record(step, answer)

    def _choose_step(self, left: float) -> Step:
        session = self._session
        holder = session.leases.get(self._key.name) if self._place else None
        is_held_here = holder is not None and holder.is_held()
        with session.transport.mutex:
            step = self._plan.next(left, self._connections(), is_held_here=is_held_here)
            if step.wait:
                session.lock_waits.enter(self)
        return step

    def _connections(self) -> Connections:
        if not self._place:
            return "none"
        return self._session.lock_waits.connections(len(self._session.lock_turns))

    async def _back_off(self, left: float) -> Answer:
        # An insert has learned nothing about the key, so a replay of once() needs no pause.
        if not self._follows_insert:
            longest = 1 if is_overload(self._error) else 0.25
            pause = backoff(self._back_offs, first=0.01, longest=longest)
            self._back_offs += 1
            await self._session.runtime.sleep(min(pause, left))
        return "rested"

    async def _ask(self, step: Step, since: float, left: float) -> Answer:
        """Raises the failures that no further step can mend."""
        timeout = self._session.settings.timeout
        if step.is_blind:
            shortest = _MIN_TIMEOUT_AFTER_QUEUE if step.wait else MIN_INSERT_TIMEOUT
            timeout = min(timeout, max(shortest, min(left - step.wait, _MAX_BLIND_TIMEOUT)))
        times_out_at = now() + timeout
        # A step that completes an attempt belongs to the call that was admitted for its beginning.
        is_admitted = not step.is_blind and (self._follows_insert or step.do != "read")
        self._follows_insert = False
        try:
            send = partial(self._send, step, since, timeout)
            answer = await self._session.admit(send, is_urgent=is_admitted)
        except KvorumError as error:
            if step.is_blind:
                # A read would count as another failed login. But if the write's short timeout has
                # ended its wait for a new token, the read waits on.
                is_denied = error.code == "unauthenticated" and now() < times_out_at
                is_final = is_denied or error.code == "closed"
            else:
                is_final = isinstance(error, RejectedError)
            # If the first request was shed, to wait would only keep the overload alive.
            if is_final or (self._plan.state is State.START and was_shed(error)):
                raise
            self._error = error
            return "failed"
        self._has_answer = True
        return answer

    async def _send(self, step: Step, since: float, timeout: float) -> Answer:
        self._follows_insert = step.do == "insert"
        answer = await (self._look() if step.do == "read" else self._write(step, since, timeout))
        is_lock = not self.lease.survives_lapse
        if is_lock and answer in ("ours", "granted") and self._session.is_closed:
            # close() waits for this step, but not for the work under a lock.
            await self._key.free(self._session)
            self._session.check_open()
        return answer

    async def _look(self) -> Answer:
        answer: Answer
        try:
            found = await self._read()
            answer = "ours" if found else "free"
        except (LockHeldError, InProgressError) as error:
            found, answer, self._error = None, "held", error
        self._found_etag = found.etag if found else None
        self._key.etag = self._found_etag if found and self._key.is_own(found) else None
        self._is_in_outage = False
        return answer

    async def _write(self, step: Step, since: float, timeout: float) -> Answer:
        key, expiry = self._key, Expiry(self._key.lease)
        etag = (key.etag or self._found_etag) if step.replaces else None
        put = key.put(key.value(renewed=False), step.ttl, etag)
        key.may_be_own = True
        try:
            if step.wait:
                written = await self._queue(put, since, step.wait, timeout)
            else:
                written = await self._session.execute(put, timeout)
        except KvorumError as error:
            return self._record_failure(step, error)
        key.etag = written.etag if written else None
        if step.do == "reserve":
            return "granted" if key.etag else "expired"
        if not written or not key.etag or not written.timestamp or expiry.remaining() <= 0:
            raise UnavailableError(
                f"Acquiring the {key.title} took longer than its lease. Increase the lease"
            )
        self._grant = (packed(written.timestamp), expiry)
        return "granted"

    def _record_failure(self, step: Step, error: KvorumError) -> Answer:
        """Returns the answer for a failed condition, and raises other errors."""
        key = self._key
        self._open_insert = None
        if isinstance(error, UnknownOutcomeError):
            self._is_in_doubt = True
            self._is_in_outage |= step.is_blind
        if isinstance(error, ConditionFailedError):
            key.etag = None
        key.may_be_own = self._is_in_doubt or key.etag is not None
        if not isinstance(error, ConditionFailedError):
            raise error
        self._error = LockHeldError(f"The {key.title} was just acquired by another client")
        return "queued" if step.wait and error.problem.get("queued") is True else "refused"

    async def _queue(
        self, put: Operation, since: float, wait: float, timeout: float
    ) -> Entry | None:
        waits = self._session.lock_waits
        insert = waits.create_insert(put, timeout, since, now() + wait)
        self._open_insert = None if self._is_in_doubt else insert
        written = await waits.send(insert)
        self._open_insert = None
        return written

    async def _settle_insert(self) -> None:
        """Finds out whether an interrupted insert got the lock. A read could miss its grant."""
        insert, self._open_insert = self._open_insert, None
        if insert and insert.write and insert.write.has_id and insert.is_in_doubt():
            waits = self._session.lock_waits
            try:
                written = await waits.send(waits.create_repeat(insert))
                self._key.etag = written.etag if written else None
            except KvorumError as error:
                self._key.may_be_own = error.problem.get("queued") is not True
