"""The key of a lock or of once(), in the format of the Java client, and how it is freed.

Every value that a contender writes has its random id, so a read tells whether a write of unknown
outcome was applied. The key lives longer than the lease by a margin.
"""

import hashlib
import logging
import os
import socket
import uuid
from collections.abc import Callable

from ._acquisition_plan import MAX_INSERT_TTL
from ._errors import ConditionFailedError, Json, KvorumError, RejectedError
from ._operations import UNSET, Operation
from ._session import Session
from ._time import Duration, now, to_seconds
from ._values import Entry

_logger = logging.getLogger("kvorum")

# A renewal or a confirmation that was under way may have changed the ETag.
_MAX_RELEASE_ATTEMPTS = 3
_MAX_DETACH_ATTEMPTS = 3
_RETRY_PAUSE = 1


class LeasedKey:
    """One contender's view of the key.

    Freeing it takes a session, because a finalizer may have to use another than its acquisition.
    """

    def __init__(
        self,
        name: str,
        *,
        title: str,
        lease: Duration,
        margin: Duration,
        at_least: Duration,
        holder: str | None,
        members: Json,
    ) -> None:
        self.name = name
        # What messages call it, such as "lock 'report'".
        self.title = title
        self.id = str(uuid.uuid4())
        self.lease = to_seconds("lease", lease, minimum=1)
        self.margin = to_seconds("margin", margin, minimum=0)
        self.at_least = to_seconds("at_least", at_least, minimum=0)
        if holder is None:
            holder = f"process {os.getpid()} on {socket.gethostname()}"
        self._holder = str(holder)
        # What each value of this contender has, and no other's.
        self._identity = {**members, "id": self.id}
        self.read = Operation.get(name, linearizable=True)

        # That of this contender's latest known value.
        self.etag: str | None = None
        # Whether a value of this contender may stand, now or later.
        self.may_be_own = False
        # Whether a release was refused, and no renewal of this contender explains that.
        self.was_taken = False
        # The end of the minimum hold.
        self.keep_until = 0.0
        # The value with which this contender detaches its lock, once it does.
        self._detached: Json | None = None

    def value(self, *, renewed: bool) -> Json:
        return {"holder": self._holder, **self._identity, "renewed": renewed}

    def is_own(self, entry: Entry) -> bool:
        document = document_of(entry)
        return document.items() >= self._identity.items() or document == self._detached

    def is_renewed(self, entry: Entry) -> bool:
        """Only a renewal proves an unbroken hold. A late acquisition may follow another's turn."""
        return document_of(entry) in (self.value(renewed=True), self._detached)

    def put(self, value: Json, ttl: float, etag: str | None) -> Operation:
        """Replaces the value with this ETag, or without one creates the key."""
        return Operation.put(self.name, value, if_match=etag or UNSET, if_absent=not etag, ttl=ttl)

    async def detach(self, session: Session, secret: str, ttl: float) -> bool:
        """Leaves a value whose id is the secret's hash. Returns False if the key was lost before.

        That value counts as this contender's, so a retry writes it again, and free() undoes it.
        """

        def write() -> Operation:
            return self.put(value, max(ttl, self.keep_until - now()), self.etag)

        value = self.value(renewed=True) | {"id": hash_secret(secret), "detached": True}
        self._detached = value
        for attempts_left in reversed(range(_MAX_DETACH_ATTEMPTS)):
            self.was_taken = False
            try:
                is_written = await self._replace(session, write)
                break
            except KvorumError as error:
                if isinstance(error, RejectedError) or not attempts_left:
                    raise
        self.may_be_own = self.was_taken or not is_written
        return not self.may_be_own

    async def free(self, session: Session) -> None:
        """Removes this contender's value. Logs a failure, and goes on in the background."""
        if not self.may_be_own:
            return
        try:
            await self._replace(session, self._release)
        except KvorumError as error:
            self.may_be_own = False
            if not isinstance(error, RejectedError):
                self.free_after_outage(session)
            if error.code != "closed":
                _logger.warning("The %s could not be released yet. %s", self.title, error)

    def free_after_outage(self, session: Session) -> None:
        """Retries until the key would have expired. Unlike other cleanups, it delays no close()."""

        async def retry() -> None:
            while now() < until and not session.transport.is_stopped:
                try:
                    await self._replace(session, self._release)
                    return
                except RejectedError:
                    return
                except KvorumError:
                    await session.sleep_while_open(_RETRY_PAUSE)

        until = now() + max(MAX_INSERT_TTL, self.lease + self.margin, self.at_least)
        session.runtime.spawn(retry, name="kvorum-cleanup")

    async def _replace(self, session: Session, write: Callable[[], Operation]) -> bool:
        """Makes this contender's last write, if the key is its own. Returns whether it did."""
        timeout = session.settings.timeout
        for _ in range(_MAX_RELEASE_ATTEMPTS):
            if self.etag:
                try:
                    await session.execute(write(), timeout, is_urgent=True)
                    self.may_be_own = False
                    return True
                except ConditionFailedError:
                    self.was_taken = True
            found = await session.execute(self.read, timeout, is_urgent=True)
            if not found or not self.is_own(found):
                # Without an ETag, the acquisition's write may still be on its way.
                self.may_be_own = not self.etag
                return False
            self.was_taken &= not self.is_renewed(found)
            self.etag = found.etag
        return False

    def _release(self) -> Operation:
        time_left = self.keep_until - now()
        if time_left < 0.001:
            return Operation.delete(self.name, if_match=self.etag)
        return self.put(self.value(renewed=True) | {"released": True}, time_left, self.etag)


def hash_secret(secret: str) -> str:
    if not isinstance(secret, str):
        raise TypeError(f"The secret of a lock must be a str, got {type(secret).__name__}")
    return hashlib.sha256(secret.encode(errors="replace")).hexdigest()


def document_of(entry: Entry) -> Json:
    return entry.value if isinstance(entry.value, dict) else {}
