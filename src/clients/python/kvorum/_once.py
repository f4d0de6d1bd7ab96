"""Runs a function once per key. develop/idempotency.md has the form that all clients store.

The key is leased like a lock's, and its value is "pending". The first runner to finish replaces
that with "done" and its result. Every write is conditional and none replaces "done", so all callers
that succeed return the same result.
"""

import base64
import json
import logging
import sys
from contextlib import suppress
from typing import Any

from ._acquisition import Acquisition
from ._admission import Ticket
from ._causes import reports_lost_lock
from ._errors import (
    MALFORMED,
    FingerprintMismatchError,
    InProgressError,
    Json,
    KvorumError,
    LockHeldError,
    RejectedError,
    ResultNotStoredError,
)
from ._fairness import OnceCallers
from ._lease import Lease
from ._leased_key import LeasedKey, document_of
from ._once_result import encode_fingerprint, encode_result
from ._operations import UNSET
from ._session import Session
from ._time import Duration, backoff, now, to_seconds
from ._values import Entry

_logger = logging.getLogger("kvorum")

DEFAULT_TTL = 86_400
# A node would refuse a longer one only after the function has run.
_MAX_TTL_DAYS = 36_500
# By default a waiter outlasts a dead runner's key by this many seconds.
_TAKEOVER_TIME = 10
# How many results a client goes on storing after their callers have left.
_MAX_UNSTORED_RESULTS = 1000


class _Settled(Exception):
    """Ends an acquisition, because the key's value decides the call."""


class Once:
    """One call. If begin() says so, its client sets `has_started`, and `result` from the function.

    finish() follows, or fail() after any exception.
    """

    def __init__(
        self,
        session: Session,
        key: str,
        function: object,
        *,
        ttl: Duration,
        lease: Duration,
        margin: Duration,
        max_wait: Duration | None,
        fingerprint: str | bytes | None,
        holder: str | None,
    ) -> None:
        if not isinstance(key, str):
            raise TypeError(f"A key must be a str, got {type(key).__name__}")
        if not callable(function):
            raise TypeError(
                f"once() takes a function such as `lambda: charge(order)`, "
                f"got {type(function).__name__}"
            )
        self._ttl = to_seconds("ttl", ttl)
        if self._ttl > _MAX_TTL_DAYS * 86_400:
            raise ValueError(f"ttl must be at most {_MAX_TTL_DAYS} days, got {ttl!r}")
        # The member "fingerprint" of each value that this call writes, if it has one.
        self._fingerprint = encode_fingerprint(fingerprint)
        self._session = session
        self._key = LeasedKey(
            key,
            title=f"idempotency key {key!r}",
            lease=lease,
            margin=margin,
            at_least=0,
            holder=holder,
            members={"once": "pending", **self._fingerprint},
        )
        # The function runs on after a lapse, so renewals keep others out if they still can.
        self._lease = Lease(session, self._key, on_lost=lambda _: None, survives_lapse=True)
        self._pending_ttl = self._key.lease + self._key.margin
        own = OnceCallers()
        with session.transport.mutex:
            self._callers = session.once_callers.setdefault(key, own)
        self._is_duplicate = self._callers is not own
        # Unlike a lock's waiters, these do not queue, because any runner's result serves all.
        self._acquisition = Acquisition(
            session,
            self._lease,
            self._look,
            max_wait=self._pending_ttl + _TAKEOVER_TIME if max_wait is None else max_wait,
            # Of a burst only the first writes, because conditional writes defeat each other.
            reads_first=self._is_duplicate,
            queues=False,
        )
        self._started_at = now()
        # Makes the client's close() wait for the function and its result.
        self._ticket = Ticket()
        # The value that ends this call without running the function. None for a runner.
        self._final: Json | None = None
        self.has_started = False
        # What the function has returned. Once it is set, the key is never deleted.
        self.result: object = UNSET
        # The result's member of the done entry. It is empty once the result has been refused.
        self._encoded: Json | None = None
        self._refusal: Exception | None = None
        # The exception that the caller is handling, if any.
        self._handled = sys.exc_info()[1]

    async def begin(self) -> bool:
        """Returns whether this caller holds the lease, and so has to run the function."""
        self._session.delay_close(self._ticket)
        try:
            await self._acquire()
        except _Settled:
            return False
        return True

    async def finish(self) -> Any:
        """Returns the key's one result."""
        result = await self._store() if self._final is None else self._decode(self._final)
        self._session.leave(self._ticket)
        return result

    async def fail(self, session: Session, cause: BaseException, *, is_interrupt: bool) -> None:
        """Frees the key, unless the function has returned, was interrupted or has lost a lock."""
        try:
            if self.has_started and self.result is UNSET:
                if is_interrupt:
                    self._forgo_result("was interrupted")
                elif reports_lost_lock(cause, ignored=self._handled):
                    self._forgo_result("has lost a lock")
                    # The loss often ends the process, but no cleanup waits after a KvorumError.
                    cause = self._refusal or cause
            if self.result is UNSET:
                await self._give_back(session, cause)
            elif self._needs_storing() and not await session.clean_up(
                self._store_unobserved, cause
            ):
                self._lease.close()
        finally:
            self._session.leave(self._ticket)

    def _forgo_result(self, how: str) -> None:
        """The function may have had its effect, so its key ends as done, without a result."""
        self._refusal = Exception(f"Its function {how}. Delete the key to run it again")
        self.result, self._encoded = None, {}

    async def _give_back(self, session: Session, cause: BaseException) -> None:
        try:
            # A caller that retries at once should find the key free.
            if self.has_started:
                await self._lease.release(session)
        finally:
            await self._acquisition.abandon(session, cause)

    # The acquisition

    async def _acquire(self) -> None:
        if self._is_duplicate:
            # A replay or a refusal must not wait for its turn behind this client's other callers.
            with suppress(KvorumError):
                await self._session.admit(self._look)
        try:
            await self._acquisition.run()
        except LockHeldError:
            # The winner of the last race may have finished, or have another fingerprint.
            await self._session.admit(self._look)
            raise self._in_progress("another caller") from None

    async def _look(self) -> Entry | None:
        found = await self._read()
        if not found:
            # The key has expired in an outage, and this client's runner is about to write it again.
            runner = self._session.leases.get(self._key.name)
            if runner and runner.is_lapsed():
                raise self._in_progress("another caller")
        elif not self._key.is_own(found):
            document = document_of(found)
            if self._is_pending(document):
                raise self._in_progress(repr(document.get("holder")))
            self._final = document
            raise _Settled
        return found

    async def _read(self) -> Entry | None:
        """One read of a result serves all callers of this client that were waiting by then."""
        if self._callers.done_read_at > self._started_at:
            return self._callers.done
        read_at = now()
        found = await self._session.execute(self._key.read, self._session.settings.timeout)
        if found and document_of(found).get("once") == "done":
            self._callers.done = found
            self._callers.done_read_at = read_at
        return found

    def _is_pending(self, document: Json) -> bool:
        return document.get("once") == "pending" and self._matches(document)

    def _matches(self, document: Json) -> bool:
        own, other = self._fingerprint.get("fingerprint"), document.get("fingerprint")
        return own is None or other is None or own == other

    def _in_progress(self, holder: str) -> InProgressError:
        return InProgressError(
            f"The function for the key {self._key.name!r} is still being run by {holder}. "
            "Try again later, or increase max_wait"
        )

    # The result

    async def _store(self) -> Any:
        # A renewal that meets the stored result has lost nothing.
        self._lease.reports_loss = False
        return await self._session.run_even_if_closed(self._store_through)

    async def _store_through(self, session: Session) -> Any:
        returned_at = now()
        try:
            stored = await self._write_outcome(session, returned_at + self._pending_ttl)
        except KvorumError as error:
            is_transient = not isinstance(error, RejectedError)
            if is_transient and self._store_in_background(returned_at + self._ttl):
                raise self._not_stored(error, "has not been stored yet") from error
            self._lease.close()
            raise self._not_stored(self._refusal or error) from self._refusal or error
        self._lease.close()
        try:
            return self._decode(stored)
        except KvorumError as error:
            raise self._not_stored(self._refusal or error) from self._refusal or error

    def _not_stored(self, cause: Exception, state: str = "could not be stored") -> KvorumError:
        error = ResultNotStoredError(
            f"The function for the key {self._key.name!r} has run, but its result {state}, "
            f"and is in this error's `result`. {cause}"
        )
        error.result = self.result
        error.has_result = True
        return error

    def _needs_storing(self) -> bool:
        return not self._lease.is_closed and self not in self._session.unstored_results

    async def _store_unobserved(self) -> None:
        try:
            await self._store()
        except ResultNotStoredError as error:
            _logger.warning("The result for %r was not stored. %s", self._key.name, error.__cause__)
        finally:
            if self._needs_storing():
                self._lease.close()

    def _store_in_background(self, deadline: float) -> bool:
        """Returns whether that has begun. The renewals go on too, and close() ends both."""

        async def store() -> None:
            try:
                await self._write_outcome(session, deadline)
            except KvorumError as error:
                _logger.warning("The result for %r was not stored. %s", self._key.name, error)
            finally:
                self._lease.close()
                session.unstored_results.discard(self)

        session = self._session
        is_over = now() >= deadline or session.transport.is_stopped
        if is_over or len(session.unstored_results) >= _MAX_UNSTORED_RESULTS:
            return False
        session.unstored_results.add(self)
        if session.runtime.spawn(store, name="kvorum-store"):
            return True
        session.unstored_results.discard(self)
        return False

    async def _write_outcome(self, session: Session, deadline: float) -> Json:
        """After a refusal, an entry without the result keeps retries from running the function."""
        if self._encoded is None:
            try:
                self._encoded = encode_result(self.result)
            except Exception as error:
                self._encoded, self._refusal = {}, error
        try:
            return await self._write_done(session, self._encoded, deadline)
        except KvorumError as error:
            # A node whose memory has stayed full still takes an entry that is no larger.
            is_refused = isinstance(error, RejectedError) or error.code == "memory_full"
            if not is_refused or self._refusal or error.code == "closed":
                raise
            self._encoded, self._refusal = {}, error
        return await self._write_done(session, {}, deadline)

    async def _write_done(self, session: Session, result: Json, deadline: float) -> Json:
        """Returns the value that stands, which may be that of a runner that finished earlier."""
        done = {"once": "done", "id": self._key.id, **self._fingerprint, **result}
        timeout = min(session.settings.timeout, self._pending_ttl)
        etag = self._key.etag
        attempt = 0
        while True:
            # One attempt begins after the deadline, because the process may have been paused.
            is_last = attempt and now() >= deadline
            try:
                if attempt:
                    found = await session.execute(self._key.read, timeout, is_urgent=True)
                    if found and not self._is_pending(document_of(found)):
                        return document_of(found)
                    etag = found.etag if found else None
                put = self._key.put(done, self._ttl, etag)
                await session.execute(put, timeout, is_urgent=True)
                return done
            except KvorumError as error:
                if is_last or session.transport.is_stopped or isinstance(error, RejectedError):
                    raise
            await session.runtime.sleep(backoff(attempt, first=0.01, longest=0.25))
            attempt += 1

    def _decode(self, document: Json) -> Any:
        if document.get("once") in ("pending", "done"):
            if not self._matches(document):
                raise FingerprintMismatchError(
                    f"The key {self._key.name!r} was used with another fingerprint. "
                    "Use a new key for a different request"
                )
            if "result" in document:
                # Callers can share the document, and each may change its own result.
                return json.loads(json.dumps(document["result"]))
            if "resultBase64" not in document:
                raise ResultNotStoredError(
                    f"The function for the key {self._key.name!r} has run or was interrupted, and "
                    "has left no result. Delete the key to run it again"
                )
            with suppress(*MALFORMED):
                return base64.b64decode(document["resultBase64"], validate=True)
        raise RejectedError(
            f"The key {self._key.name!r} holds a value that once() did not write. Use another key",
            {"code": "not_an_idempotency_key"},
        )
