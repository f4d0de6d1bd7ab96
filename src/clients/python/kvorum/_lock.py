"""Locks, in the format of the Java client and the command line.

Every value that a contender writes has its random id, so a read tells whether a write of unknown outcome was applied. A lease counts from
when its write was sent, because no node can have begun to count earlier. The key lives longer than the lease by a margin.
"""

from __future__ import annotations

import asyncio
import itertools
import logging
import os
import socket
import uuid
from contextlib import suppress
from typing import TypedDict

from ._call import run
from ._errors import ConditionFailedError, Json, KvorumError, LockHeldError, RejectedError, UnavailableError, UnknownOutcomeError
from ._operations import Entry, Operation, WriteOptions
from ._time import Duration, backoff, now, seconds
from ._transport import Transport
from ._writes import packed

_log = logging.getLogger("kvorum")

# A client that has kept a lock busy for this many seconds leaves it free, long enough for another that polls to read and write the key.
_LONGEST_TURN, _PAUSE = 3, 0.6


class LockOptions(TypedDict, total=False):
    max_wait: Duration
    lease: Duration
    margin: Duration
    at_least: Duration
    holder: str


def _document(entry: Entry | None) -> Json:
    return entry.value if entry and isinstance(entry.value, dict) else {}


class AsyncFencedLock:
    """An acquired lock, whose lease is renewed until it is closed or lost. `token` is greater than that of every earlier holder."""

    def __init__(self, transport: Transport, name: str, max_wait: Duration | None = None, lease: Duration = 20, margin: Duration = 10,
                 at_least: Duration = 0, holder: str | None = None) -> None:
        self.name, self.token = name, 0
        self._transport, self._key, self._id = transport, "lock:" + name, str(uuid.uuid4())
        self._lease, self._margin = seconds("lease", lease, 1), seconds("margin", margin, 0)
        self._at_least = seconds("at_least", at_least, 0)
        # With at_least, a caller that waited would run the job a second time.
        self._max_wait = (0 if self._at_least else 10) if max_wait is None else seconds("max_wait", max_wait, 0)
        self._process = os.getpid()
        self._holder = f"process {self._process} on {socket.gethostname()}" if holder is None else str(holder)
        self._etag: str | None = None
        self._ends_at = self._kept_until = self._busy_since = 0.0
        self._over = self._closed = self._may_be_ours = False
        self._trouble = ""
        self._lost: asyncio.Future[str] = asyncio.get_running_loop().create_future()
        self._renewal: asyncio.Task[None]

    def is_held(self) -> bool:
        """Whether the lease is still valid, by the clock alone. Once false, it stays false."""
        if now() >= self._ends_at:
            self._over = True
        return not self._over and self._process == os.getpid()

    def lost(self) -> asyncio.Future[str]:
        """Completes with the reason when the lock is lost, and never after close()."""
        return asyncio.shield(self._lost)

    async def close(self) -> None:
        """Releases the lock. A failure is only logged, and the lock then expires."""
        if self._closed:
            return
        self._lose_if_expired()
        self._closed = self._over = True
        self._renewal.cancel()
        try:
            await self._release()
        except KvorumError as failure:
            if failure.code != "closed":
                _log.warning("The lock %r could not be released, and will expire. %s", self.name, failure)
        busy_locks = self._transport.busy_locks
        busy_locks[self.name] = busy = self._busy_since, now()
        asyncio.get_running_loop().call_later(_PAUSE, lambda: busy_locks.get(self.name) is busy and busy_locks.pop(self.name))

    async def close_now(self) -> None:
        """Like close(), but ignores at_least, so that another process can retry a failed job."""
        self._kept_until = 0
        await self.close()

    async def __aenter__(self) -> AsyncFencedLock:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _run(self, operation: Operation) -> Entry | None:
        # While the lease runs, a node that hangs must leave time to ask another one.
        timeout = min(self._lease / 4, 2) if self.token and not self._closed else self._transport.timeout
        with self._transport.in_flight(urgent=bool(self.token)):
            return await run(self._transport, operation, timeout, urgent=bool(self.token))

    async def _read(self) -> Entry | None:
        return await self._run(Operation.get(self._key, linearizable=True))

    def _value(self, renewed: bool) -> Json:
        return {"holder": self._holder, "id": self._id, "renewed": renewed}

    async def _acquire(self) -> AsyncFencedLock:
        deadline = now() + self._max_wait
        try:
            # Only the first of a client's waiters asks the cluster, because many conditional writes of one key defeat each other.
            async with self._transport.lock_waiters.turn(self.name, self._max_wait):
                for attempt in itertools.count():
                    self._busy_since, released_at = self._transport.busy_locks.get(self.name, (now(), 0))
                    if released_at - self._busy_since > _LONGEST_TURN:
                        await asyncio.sleep(min(released_at + _PAUSE, deadline) - now())
                        self._busy_since = now()
                    try:
                        await self._take()
                        break
                    except KvorumError as failure:
                        if now() >= deadline or (isinstance(failure, RejectedError) and failure.code != "level_not_reached"):
                            raise
                    await asyncio.sleep(min(backoff(attempt, 0.01, 0.25), deadline - now()))
        except BaseException:
            # Otherwise everybody would wait for a lock that nobody uses.
            if self._may_be_ours and not self._transport.closed:
                self._transport.spawn(self._release())
            raise
        self._kept_until = now() + self._at_least
        self._renewal = self._transport.spawn(self._keep())
        self._renewal.add_done_callback(lambda _: self._lose("The lock's client was closed"))
        self._expire_when_due()
        return self

    async def _take(self) -> None:
        found = await self._read()
        document = _document(found)
        if found and document.get("id") != self._id:
            state = f"is held by {document['holder']}" if "holder" in document else f"is blocked by another kind of value in {self._key!r}"
            raise LockHeldError(f"The lock {self.name!r} {state}" + (", for its minimum hold time" if "released" in document else ""))
        # If a write of unknown outcome turns out to stand, it is written again: a lease begins only with an acknowledged write.
        condition: WriteOptions = {"if_match": found.etag} if found else {"if_absent": True}
        condition["ttl"] = max(self._lease + self._margin, self._at_least)
        was_ours, self._may_be_ours, sent_at = self._may_be_ours, True, now()
        try:
            written = await self._run(Operation.put(self._key, self._value(False), **condition))
        except KvorumError as failure:
            self._may_be_ours = was_ours or isinstance(failure, UnknownOutcomeError)
            if isinstance(failure, ConditionFailedError):
                raise LockHeldError(f"The lock {self.name!r} was just acquired by another client") from None
            raise
        if not (written and written.etag and written.timestamp and now() < sent_at + self._lease):
            raise UnavailableError(f"Acquiring the lock {self.name!r} took longer than its lease. Increase the lease")
        self.token, self._etag, self._ends_at = packed(written.timestamp), written.etag, sent_at + self._lease

    def _lose_if_expired(self) -> bool:
        if not self.is_held():
            self._lose("The lease was not renewed in time" + self._trouble)
        return self._over

    def _expire_when_due(self) -> None:
        if not self._lose_if_expired():
            # The loop's timers stand still while the machine is suspended, so they must be short.
            asyncio.get_running_loop().call_later(min(1, self._ends_at - now()), self._expire_when_due)

    async def _keep(self) -> None:
        while True:
            await asyncio.sleep(self._ends_at - now() - self._lease * 2 / 3)
            retry_at = now() + min(self._lease / 10, 0.5)
            try:
                await self._renew()
            except KvorumError as failure:
                self._trouble = f". Last error: {failure}"
                await asyncio.sleep(retry_at - now())

    async def _renew(self) -> None:
        if self._lose_if_expired():
            return
        sent_at = now()
        # Every write covers at_least, because the holder may die before its release.
        ttl = max(self._lease + self._margin, self._kept_until - sent_at)
        try:
            written = await self._run(Operation.put(self._key, self._value(True), if_match=self._etag, ttl=ttl))
        except ConditionFailedError:
            found = await self._read()
            # Only a renewal proves that the lock was ours without a break: a late attempt to take it may follow somebody else's turn.
            if not found or _document(found) != self._value(True):
                return self._lose("The lock is now held by another owner" if found else "The lock's key no longer exists")
            self._etag = found.etag
            return
        if not written or not written.etag:
            return self._lose("The lease expired before the node responded")
        self._etag = written.etag
        if self.is_held():
            self._ends_at, self._trouble = sent_at + self._lease, ""

    def _lose(self, reason: str) -> None:
        """The key stays, because the holder may need the margin to stop its work."""
        self._over = True
        self._renewal.cancel()
        if not self._closed and not self._lost.done():
            _log.warning("The lock %r was lost. %s", self.name, reason)
            self._lost.set_result(reason)

    async def _release(self) -> None:
        # A renewal that was under way may have changed the ETag.
        for _ in range(3):
            with suppress(ConditionFailedError):
                if self._etag:
                    left, released = self._kept_until - now(), self._value(True) | {"released": True}
                    await self._run(Operation.put(self._key, released, if_match=self._etag, ttl=left) if left >= 0.001
                                    else Operation.delete(self._key, if_match=self._etag))
                    return
            found = await self._read()
            if not found or _document(found).get("id") != self._id:
                return
            self._etag = found.etag
