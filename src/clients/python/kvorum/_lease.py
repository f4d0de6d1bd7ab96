"""Holds a key that was acquired: renews it, notices its loss, and releases it.

A lease counts from when its write was sent, because no node can have begun to count earlier.
"""

import itertools
import logging
import math
import secrets
import weakref
from collections.abc import Callable

from ._errors import ConditionFailedError, KvorumError, LockLostError
from ._leased_key import LeasedKey
from ._operations import Operation
from ._runtime import Condition
from ._session import Session
from ._time import Expiry, now
from ._values import Entry

_logger = logging.getLogger("kvorum")

# Timers stand still while the machine is suspended, so they must be short.
_CHECK_INTERVAL = 0.5
_TAKEN = "Its key was deleted, or has expired"


class Lease:
    """It exists before it begins, so that an interrupted acquisition can always end it."""

    def __init__(
        self,
        session: Session,
        key: LeasedKey,
        *,
        on_lost: Callable[[str], None],
        survives_lapse: bool = False,
        client: object = None,
    ) -> None:
        self.key = key
        self._session = session
        self._on_lost = on_lost
        # Whether renewals go on after it has run out, because its work cannot be stopped.
        self.survives_lapse = survives_lapse
        # A blocking client that is garbage-collected would end the renewals.
        self._client = client

        self.token = 0
        self.is_closed = False
        self.loss: str | None = None
        self.reports_loss = True
        # Counting is atomic, so only one of several threads is the first to release.
        self._releases = itertools.count()
        self._ended = Condition(session.runtime)
        self._owner: weakref.ref[object] | None = None
        self._expiry = Expiry(0)
        self._lacks_renewer = False
        self._retry_at = 0.0
        self._renewal_error: KvorumError | None = None

    def begin(self, token: int, expiry: Expiry) -> None:
        session, key = self._session, self.key
        self.token = token
        self._expiry = expiry
        if key.at_least:
            key.keep_until = now() + key.at_least
        session.leases[key.name] = self
        has_renewer = session.runtime.spawn(self._keep_renewing, name="kvorum")
        if not has_renewer and not session.spare_renewer.add(self._renew_or_report):
            self._lacks_renewer = True
            _logger.warning("The %s is not renewed, because no thread could be started", key.title)

    def is_held(self) -> bool:
        if self._session.transport.is_inherited:
            self._lose("The lock belongs to the parent process")
        elif self._session.transport.is_stopped:
            self._lose("The lock's client was closed")
        elif self._time_left() <= 0:
            cause = f". Last error: {self._renewal_error}" if self._renewal_error else ""
            self._lose("The lease was not renewed in time" + cause)
        return not self.is_closed and not self.loss

    def is_lapsed(self) -> bool:
        """Whether renewals go on although the lease has run out.

        A key that is missing then has probably expired, and is written again. One that goes missing
        within the lease was deleted on purpose.
        """
        return self._expiry.remaining() <= 0 and self.is_held()

    def tie_to(self, owner: object) -> None:
        """Ends the renewals once the owner is garbage-collected, when nobody can release it."""
        self._owner = weakref.ref(owner)

    def waive_minimum_hold(self) -> None:
        self.key.keep_until = 0

    def close(self) -> None:
        """Ends the renewals, and leaves the key as it is."""
        # A lease that has run out unnoticed still counts as lost.
        self.is_held()
        self.is_closed = True
        if self._session.transport.is_inherited:
            self.key.may_be_own = False
        self._wake_renewer()

    async def release(self, session: Session) -> str | None:
        """Tells its first caller why the key was lost, if it was. Other failures are only logged.

        After an interrupt or a cancellation, abandon() must follow.
        """
        if next(self._releases) or self.is_closed:
            return None
        self.close()
        if self._session.transport.is_inherited:
            return None
        await session.admit(lambda: session.run_even_if_closed(self.key.free), is_urgent=True)
        if not self.loss and self.key.was_taken:
            return _TAKEN
        return self.loss

    async def detach(self, session: Session, ttl: float) -> str | None:
        """Returns the secret, or None if the lease was released or detached before.

        After any exception, abandon() must follow.
        """
        if next(self._releases) or self.is_closed:
            return None
        # The lease ends first, because the write may shorten the key's life without an answer.
        self.close()
        secret = secrets.token_hex(16)
        if self.loss or not await session.admit(
            lambda: self.key.detach(session, secret, ttl), is_urgent=True
        ):
            raise self.loss_error(self.loss or _TAKEN)
        return secret

    def loss_error(self, reason: str) -> LockLostError:
        return LockLostError(
            f"The {self.key.title} was lost before its release, so another holder may have run "
            f"meanwhile. {reason}"
        )

    async def abandon(self, session: Session, cause: BaseException) -> None:
        """Releases the key in the background, where no further interrupt can stop that."""
        self.close()
        if self.key.may_be_own:
            await session.clean_up(lambda: self.key.free(session), cause)

    def _time_left(self) -> float:
        return math.inf if self.survives_lapse else self._expiry.remaining()

    async def _keep_renewing(self) -> None:
        transport = self._session.transport
        transport.stop_listeners.add(self._ended.notify_all)
        try:
            await self._renew_while_held()
        finally:
            transport.stop_listeners.discard(self._ended.notify_all)
            self._lose("The lock's client was closed")
            await self._report_loss()

    async def _renew_while_held(self) -> None:
        while self.is_held():
            check_at = await self._renew_if_due()
            await self._ended.wait_for(lambda: not self.is_held(), check_at)

    async def _renew_or_report(self) -> bool:
        if not self.is_held():
            await self._report_loss()
            return False
        await self._renew_if_due()
        return True

    async def _report_loss(self) -> None:
        if self.loss and self.reports_loss and not self._session.transport.is_inherited:
            _logger.warning("The %s was lost. %s", self.key.title, self.loss)
            await self._session.runtime.call_application(self._on_lost, self.loss)

    async def _renew_if_due(self) -> float:
        """Returns when to check again."""
        due_in = self._expiry.remaining() - self.key.lease * 2 / 3
        time = max(now() + due_in, self._retry_at)
        if self._owner and self._owner() is None:
            self._lose("Its `with` statement was interrupted, and its object garbage-collected")
        elif (started_at := now()) >= time:
            try:
                await self._renew(self.key.etag)
            except KvorumError as error:
                self._renewal_error = error
                self._retry_at = started_at + min(self.key.lease / 10, 0.5)
        return min(time, now() + min(self._time_left(), _CHECK_INTERVAL))

    async def _renew(self, etag: str | None) -> None:
        key, expiry = self.key, Expiry(self.key.lease)
        # Every write covers at_least, because the holder may die before its release.
        ttl = max(key.lease + key.margin, key.keep_until - now())
        try:
            written = await self._execute(key.put(key.value(renewed=True), ttl, etag))
        except ConditionFailedError:
            if etag:
                await self._check_owner()
            return
        if not written or not written.etag:
            self._lose("The lease expired before the node responded")
            return
        key.etag = written.etag
        if self.is_held():
            self._expiry = expiry
            self._renewal_error = None

    async def _check_owner(self) -> None:
        found = await self._execute(self.key.read)
        if not found and self.is_lapsed():
            await self._renew(None)
        elif not found:
            self._lose("The lock's key no longer exists")
        elif self.key.is_renewed(found):
            self.key.etag = found.etag
        else:
            self._lose("The lock is now held by another owner")

    async def _execute(self, operation: Operation) -> Entry | None:
        # A node that hangs must leave time to ask another one, and not delay the news of a loss.
        timeout = min(self.key.lease / 4, 2, self._time_left())
        return await self._session.execute(operation, timeout, is_urgent=True)

    def _lose(self, reason: str) -> None:
        """The key stays, because the holder may need the margin to stop its work."""
        if not self.is_closed and not self.loss:
            self.loss = reason
            self._wake_renewer()
            if self._lacks_renewer:
                self._on_lost(reason)

    def _wake_renewer(self) -> None:
        if not self._session.transport.is_inherited:
            self._session.runtime.call_threadsafe(self._ended.notify_all)
