"""Runs a function once per key. develop/idempotency.md has the form that all clients store.

The key is itself a lease, whose value is "pending". The first runner to finish replaces that with
"done" and its result. Every write is conditional and none replaces "done", so all callers that
succeed return the same result.
"""

import base64
import hashlib
import json
import logging
import math
from contextlib import suppress
from typing import Any

from ._admission import Ticket
from ._errors import (
    MALFORMED,
    ConditionFailedError,
    FingerprintMismatchError,
    InProgressError,
    Json,
    KvorumError,
    LockHeldError,
    RejectedError,
    ResultNotStoredError,
)
from ._fairness import OnceCallers
from ._lease import Lease, document_of
from ._operations import UNSET, Operation
from ._session import Session
from ._time import Duration, backoff, now, to_seconds
from ._values import Entry, to_json

_logger = logging.getLogger("kvorum")

DEFAULT_TTL = 86_400
# A node would refuse a longer one only after the function has run.
_MAX_TTL_DAYS = 36_500
# By default a waiter outlasts a dead runner's key by this many seconds.
_TAKEOVER_TIME = 10


class Once(Lease):
    """One call. If begin() says so, its client calls the function and sets `result`.

    finish() follows, or fail() after any exception.
    """

    _NOUN = "idempotency key"
    _KEY_PREFIX = ""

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
        fingerprint: str | None,
        holder: str | None,
    ) -> None:
        if not isinstance(key, str):
            raise TypeError(f"A key must be a str, got {type(key).__name__}")
        if not callable(function):
            raise TypeError(
                f"once() takes a function such as `lambda: charge(order)`, "
                f"got {type(function).__name__}"
            )
        super().__init__(
            session,
            key,
            max_wait=max_wait,
            lease=lease,
            margin=margin,
            at_least=0,
            holder=holder,
            on_lost=lambda _: None,
            reads_first=True,
        )
        if max_wait is None:
            self._max_wait = self._duration + self._margin + _TAKEOVER_TIME
        self._ttl = to_seconds("ttl", ttl)
        if self._ttl > _MAX_TTL_DAYS * 86_400:
            raise ValueError(f"ttl must be at most {_MAX_TTL_DAYS} days, got {ttl!r}")
        # The member "fingerprint" of each value that this call writes, if it has one.
        self._fingerprint = _encode_fingerprint(fingerprint)
        self._started_at = now()
        # Makes the client's close() wait for the function and its result.
        self._ticket = Ticket()
        self._callers = OnceCallers()
        # The value that ends this call without running the function. None for a runner.
        self._final: Json | None = None
        # What the function has returned. Once it is set, the key is never deleted.
        self.result: object = UNSET

    async def begin(self) -> bool:
        """Returns whether this caller holds the lease, and so has to run the function."""
        session = self._session
        session.delay_close(self._ticket)
        own = self._callers
        with session.transport.mutex:
            self._callers = session.once_callers.setdefault(self._key, own)
        if self._callers is not own:
            # A replay or a refusal must not wait for its turn behind this client's other callers.
            with suppress(KvorumError):
                await session.admit(self._look)
        if self._final is None:
            await self.acquire()
        return self._final is None

    async def finish(self) -> Any:
        """Returns the key's one result."""
        result = await self._store() if self._final is None else self._decode(self._final)
        self._session.leave(self._ticket)
        return result

    async def fail(self, session: Session, cause: BaseException) -> None:
        try:
            if self.result is UNSET:
                await self._give_back(session, cause)
            elif not self.is_closed and not await session.clean_up(self._store_unobserved, cause):
                self._close()
        finally:
            self._session.leave(self._ticket)

    async def _give_back(self, session: Session, cause: BaseException) -> None:
        try:
            # A caller that retries at once should find the key free.
            if self._etag and isinstance(cause, Exception):
                await self.release(session)
        finally:
            await self.abandon(session, cause)

    # The lease

    def _value(self, *, renewed: bool) -> Json:
        return {"once": "pending", **super()._value(renewed=renewed), **self._fingerprint}

    def _held_until(self) -> float:
        """The function runs on after a lapse, so renewals keep others out if they still can."""
        return math.inf

    def _is_own(self, document: Json) -> bool:
        return super()._is_own(document) and self._is_pending(document)

    def _is_pending(self, document: Json) -> bool:
        return document.get("once") == "pending" and self._matches(document)

    def _matches(self, document: Json) -> bool:
        own, other = self._fingerprint.get("fingerprint"), document.get("fingerprint")
        return own is None or other is None or own == other

    async def _let_others_in(self, deadline: float) -> None:
        """Any runner's result serves all callers, so none can starve."""

    async def _take(self) -> None:
        try:
            await super()._take()
        except LockHeldError:
            # The winner of the race may have finished, or have another fingerprint.
            await self._look()
            if self._final is None:
                raise self._in_progress("another caller") from None

    async def _look(self) -> None:
        if found := await self._read():
            self._yield_to(document_of(found))

    async def _read(self) -> Entry | None:
        """One read of a result serves all callers of this client that were waiting by then."""
        if self._callers.done_read_at > self._started_at:
            return self._callers.done
        read_at = now()
        found = await super()._read()
        if found and document_of(found).get("once") == "done":
            self._callers.done = found
            self._callers.done_read_at = read_at
        return found

    def _yield_to(self, document: Json) -> None:
        if self._is_pending(document):
            raise self._in_progress(repr(document.get("holder")))
        self._final = document

    def _in_progress(self, holder: str) -> InProgressError:
        return InProgressError(
            f"The function for the key {self._key!r} is still being run by {holder}. "
            "Try again later, or increase max_wait"
        )

    async def _report_loss(self) -> None:
        # A renewal that meets the stored result has lost nothing.
        if self.result is UNSET:
            await super()._report_loss()

    # The result

    async def _store(self) -> Any:
        transport = self._session.transport
        if not transport.is_stopped or transport.is_inherited:
            return await self._store_through(self._session)
        # The function has outlasted close(). Without its result, a retry would run it again.
        session = Session(transport.settings, type(transport.runtime)(transport.settings))
        try:
            return await self._store_through(session)
        finally:
            await session.close()

    async def _store_through(self, session: Session) -> Any:
        deadline = now() + self._duration + self._margin
        failure: Exception | None = None
        stored = None
        try:
            stored = await self._write_done(session, _encode_result(self.result), deadline)
        except (KvorumError, TypeError, ValueError, RecursionError) as error:
            failure = error
            # An entry without the result at least keeps retries from running the function again.
            with suppress(KvorumError):
                stored = await self._write_done(session, {}, deadline)
        self._close()
        try:
            if stored is not None:
                return self._decode(stored)
        except KvorumError as error:
            failure = failure or error
        not_stored = ResultNotStoredError(
            f"The function for the key {self._key!r} has run, but its result could not be stored, "
            f"and is in this error's `result`. {failure}"
        )
        not_stored.result = self.result
        not_stored.has_result = True
        raise not_stored from failure

    async def _store_unobserved(self) -> None:
        try:
            await self._store()
        except ResultNotStoredError as error:
            _logger.warning("The result for %r was not stored. %s", self._key, error.__cause__)
        finally:
            self._close()

    async def _write_done(self, session: Session, result: Json, deadline: float) -> Json:
        """Returns the value that stands, which may be that of a runner that finished earlier."""
        done = {"once": "done", "id": self._id, **self._fingerprint, **result}
        timeout = min(session.settings.timeout, self._duration + self._margin)
        etag = self._etag
        attempt = 0
        while True:
            try:
                if attempt:
                    found = await session.execute(self._read_operation(), timeout)
                    if found and not self._is_pending(document_of(found)):
                        return document_of(found)
                    etag = found.etag if found else None
                put = Operation.put(
                    self._key, done, if_match=etag or UNSET, if_absent=not etag, ttl=self._ttl
                )
                await session.execute(put, timeout)
                return done
            except KvorumError as error:
                # However late it is, one read tells whether a result was stored after all.
                has_old_etag = isinstance(error, ConditionFailedError) and not attempt
                if isinstance(error, RejectedError) or (now() >= deadline and not has_old_etag):
                    raise
            await session.runtime.sleep(backoff(attempt, first=0.01, longest=0.25))
            attempt += 1

    def _decode(self, document: Json) -> Any:
        if document.get("once") in ("pending", "done"):
            if not self._matches(document):
                raise FingerprintMismatchError(
                    f"The key {self._key!r} was used with another fingerprint. "
                    "Use a new key for a different request"
                )
            if "result" in document:
                # Callers can share the document, and each may change its own result.
                return json.loads(json.dumps(document["result"]))
            if "resultBase64" not in document:
                raise ResultNotStoredError(
                    f"The function for the key {self._key!r} has run, but its result could not be "
                    "stored. Delete the key to run it again"
                )
            with suppress(*MALFORMED):
                return base64.b64decode(document["resultBase64"], validate=True)
        raise RejectedError(
            f"The key {self._key!r} holds a value that once() did not write. Use another key",
            {"code": "not_an_idempotency_key"},
        )


def _encode_result(result: object) -> Json:
    if isinstance(result, (bytes, bytearray, memoryview)):
        return {"resultBase64": base64.b64encode(result).decode()}
    return {"result": json.loads(to_json(result))}


def _encode_fingerprint(fingerprint: object) -> Json:
    if fingerprint is None:
        return {}
    if not isinstance(fingerprint, str):
        raise TypeError(f"fingerprint must be a str, got {type(fingerprint).__name__}")
    return {"fingerprint": hashlib.sha256(fingerprint.encode(errors="surrogatepass")).hexdigest()}
