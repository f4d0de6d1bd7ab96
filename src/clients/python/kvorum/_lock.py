"""The objects through which the application holds a lock."""

import asyncio
from concurrent.futures import Future

from typing_extensions import Self

from ._errors import UnavailableError
from ._lease import Lease
from ._session import Session
from ._sessions import Sessions
from ._with_statement import is_called_by_with_statement


class _BaseLock:
    def __init__(self, lease: Lease) -> None:
        self.name = lease.name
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
        """Releases the lock. A failure is only logged, and the lock then expires."""
        self.__exit__()

    def close_now(self) -> None:
        """Like close(), but ignores at_least, so that another process can retry a failed job."""
        self._lease.waive_minimum_hold()
        self.close()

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

    def __exit__(self, *exc_info: object) -> None:
        try:
            self._sessions.run(self._lease.release)
        except BaseException as error:
            self._sessions.run(self._lease.abandon, error)
            raise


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
        """Releases the lock. A failure is only logged, and the lock then expires."""
        try:
            await self._lease.release(self._session)
        except BaseException as error:
            await self._lease.abandon(self._session, error)
            raise

    async def close_now(self) -> None:
        """Like close(), but ignores at_least, so that another process can retry a failed job."""
        self._lease.waive_minimum_hold()
        await self.close()

    async def __aenter__(self) -> Self:
        try:
            self._check_entry(object())
        except UnavailableError:
            await self.close_now()
            raise
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()
