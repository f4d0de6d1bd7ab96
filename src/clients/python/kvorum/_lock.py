"""Locks: their key, and the objects through which the application holds them."""

import asyncio
from collections.abc import Callable
from concurrent.futures import Future

from typing_extensions import Self

from ._acquisition import Acquisition
from ._errors import LockHeldError, UnavailableError
from ._lease import Lease
from ._leased_key import LeasedKey, document_of
from ._session import Session
from ._sessions import Sessions
from ._time import Duration, to_seconds
from ._values import Entry
from ._with_statement import is_called_by_with_statement

_KEY_PREFIX = "lock:"
_DEFAULT_MAX_WAIT = 10
_MAX_DETACHED_DAYS = 365


class NotDetachedError(Exception):
    """Ends an acquisition, because its secret is wrong, used or expired."""


def create_acquisition(
    session: Session,
    name: str,
    *,
    max_wait: Duration | None,
    lease: Duration,
    margin: Duration,
    at_least: Duration,
    holder: str | None,
    on_lost: Callable[[str], None],
    client: object = None,
    reads_first: bool = False,
    detached_id: str | None = None,
) -> Acquisition:
    """With a `detached_id`, it takes no other value's place, and never creates the key."""

    async def read() -> Entry | None:
        found = await session.execute(key.read, session.settings.timeout)
        if detached_id:
            if not found or document_of(found).get("id") not in (detached_id, key.id):
                raise NotDetachedError
            return found
        if not found or key.is_own(found):
            return found
        document = document_of(found)
        if "holder" not in document:
            state = f"is blocked by another kind of value in {key.name!r}"
        elif "released" in document:
            state = f"is held by {document['holder']}, for its minimum hold time"
        else:
            state = f"is held by {document['holder']}"
        raise LockHeldError(f"The {key.title} {state}")

    if not isinstance(name, str):
        raise TypeError(f"The name of a lock must be a str, got {type(name).__name__}")
    key = LeasedKey(
        _KEY_PREFIX + name,
        title=f"lock {name!r}",
        lease=lease,
        margin=margin,
        at_least=at_least,
        holder=holder,
        members={},
    )
    if max_wait is None:
        # With at_least, a caller that waited would run the job a second time.
        max_wait = 0 if key.at_least else _DEFAULT_MAX_WAIT
    held = Lease(session, key, on_lost=on_lost, client=client)
    # The waiters in the queue of a detached lock wait for this very caller.
    return Acquisition(
        session, held, read, max_wait=max_wait, reads_first=reads_first, queues=not detached_id
    )


def _detached_seconds(ttl: Duration) -> float:
    seconds = to_seconds("ttl", ttl)
    if seconds > _MAX_DETACHED_DAYS * 86_400:
        raise ValueError(f"ttl must be at most {_MAX_DETACHED_DAYS} days, got {ttl!r}")
    return seconds


class _BaseLock:
    def __init__(self, lease: Lease) -> None:
        self.name = lease.key.name.removeprefix(_KEY_PREFIX)
        self.token = lease.token
        self._lease = lease
        self._entries: list[object] = []

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self.name!r} token={self.token} held={self.is_held()}>"

    def is_held(self) -> bool:
        """Whether the lease is still valid, by the clock alone. Once false, it stays false."""
        return self._lease.is_held()

    def _is_first(self, entry: object) -> bool:
        """Appending is atomic, so only one of several threads is first."""
        if not self._entries:
            self._entries.append(entry)
        return self._entries[0] is entry

    def _check_entry(self, entry: object) -> None:
        if not self._is_first(entry) or self._lease.is_closed:
            raise RuntimeError(
                f"This object stands for one acquisition of the lock {self.name!r}, and was "
                f"already used. Call lock({self.name!r}) in each `with` statement"
            )
        if not self.is_held():
            raise UnavailableError(
                f"The lock {self.name!r} was lost before its block began, so acquire it again. "
                f"{self._lease.loss}"
            )

    def _check_exit(self, loss: str | None, error_type: object) -> None:
        """The work's own exception comes first."""
        if loss and error_type is None:
            raise self._lease.loss_error(loss)

    def _check_secret(self, secret: str | None) -> str:
        if secret is None:
            raise RuntimeError(f"The lock {self.name!r} was already closed or detached")
        return secret


class FencedLock(_BaseLock):
    """An acquired lock, whose lease is renewed until it is closed or lost. It can be entered once.

    `token` is greater than that of every earlier holder.
    """

    def __init__(self, lease: Lease, lost: Future[str], sessions: Sessions) -> None:
        super().__init__(lease)
        self._lost = lost
        self._sessions = sessions

    def lost(self) -> Future[str]:
        """Completes with the reason when the lock is lost, and never after close()."""
        return self._lost

    def close(self) -> None:
        """Releases the lock. The first call raises LockLostError if it was lost.

        A release that fails is logged, and retried in the background.
        """
        self.__exit__()

    def close_now(self) -> None:
        """Ends a failed job: ignores at_least, so that others can retry it, and also a loss."""
        self._lease.waive_minimum_hold()
        self.__exit__(Exception)

    def detach(self, ttl: Duration) -> str:
        """Stops holding the lock, but keeps others out for `ttl`, or for the rest of at_least.

        Returns a secret with which any process can call attach_lock() once. After a KvorumError,
        such as LockLostError, the lock is released instead. Either way, close() then does nothing.
        """
        seconds = _detached_seconds(ttl)
        try:
            secret = self._sessions.run(self._lease.detach, seconds)
        except BaseException as error:
            self._sessions.run(self._lease.abandon, error)
            raise
        return self._check_secret(secret)

    def __enter__(self) -> Self:
        entry = object()
        try:
            if is_called_by_with_statement():
                self._lease.tie_to(self)
            self._check_entry(entry)
        except BaseException:
            if self._is_first(entry):
                self.close_now()
            raise
        return self

    def __exit__(self, error_type: object = None, *_: object) -> None:
        try:
            loss = self._sessions.run(self._lease.release)
        except BaseException as error:
            self._sessions.run(self._lease.abandon, error)
            raise
        self._check_exit(loss, error_type)


class AsyncFencedLock(_BaseLock):
    """An acquired lock, whose lease is renewed until it is closed or lost. It can be entered once.

    `token` is greater than that of every earlier holder.
    """

    def __init__(self, lease: Lease, lost: asyncio.Future[str], session: Session) -> None:
        super().__init__(lease)
        self._lost = lost
        self._session = session

    def lost(self) -> asyncio.Future[str]:
        """Completes with the reason when the lock is lost, and never after close()."""
        return asyncio.shield(self._lost)

    async def close(self) -> None:
        """Releases the lock. The first call raises LockLostError if it was lost.

        A release that fails is logged, and retried in the background.
        """
        await self.__aexit__()

    async def close_now(self) -> None:
        """Ends a failed job: ignores at_least, so that others can retry it, and also a loss."""
        self._lease.waive_minimum_hold()
        await self.__aexit__(Exception)

    async def detach(self, ttl: Duration) -> str:
        """Stops holding the lock, but keeps others out for `ttl`, or for the rest of at_least.

        Returns a secret with which any process can call attach_lock() once. After a KvorumError,
        such as LockLostError, the lock is released instead. Either way, close() then does nothing.
        """
        seconds = _detached_seconds(ttl)
        try:
            secret = await self._lease.detach(self._session, seconds)
        except BaseException as error:
            await self._lease.abandon(self._session, error)
            raise
        return self._check_secret(secret)

    async def __aenter__(self) -> Self:
        try:
            self._check_entry(object())
        except UnavailableError:
            await self.close_now()
            raise
        return self

    async def __aexit__(self, error_type: object = None, *_: object) -> None:
        try:
            loss = await self._lease.release(self._session)
        except BaseException as error:
            await self._lease.abandon(self._session, error)
            raise
        self._check_exit(loss, error_type)
