"""The bearer token and its refresh. No message shows a token."""

import math
from collections.abc import Callable

from ._errors import UnavailableError
from ._runtime import Condition, Runtime
from ._settings import check_token
from ._time import now

_REFRESH_INTERVAL = 1
# A refresh that has taken this many seconds is repeated, although it cannot be stopped.
_REFRESH_TIMEOUT = 5
_MAX_RUNNING_REFRESHES = 8
# Calls wait a moment for a supplier that has been fast, because nodes count each revoked token as a
# failed login. A forked child begins with the token that the client was created with.
_FAST_REFRESH = 0.02
_GRACE = 0.25


class Token:
    """A fixed token, or one that is refreshed in the background once it is old or was rejected."""

    def __init__(self, runtime: Runtime, text: str, supplier: Callable[[], object] | None) -> None:
        self._runtime = runtime
        self._text = text
        self._supplier = supplier
        self._changed = Condition(runtime)
        self._running: set[object] = set()
        self._started_at = -math.inf
        self._finished_at = -math.inf
        self._is_supplier_fast = True
        self._grace_until = -math.inf
        self._failure = "did not return in time"

    @property
    def is_refreshable(self) -> bool:
        return self._supplier is not None

    async def get(self, deadline: float) -> str:
        """Falls back to the last token if a refresh is slow. It is empty if the client has none."""
        if not self._supplier:
            return self._text
        if now() - self._finished_at > _REFRESH_INTERVAL:
            await self._start_refresh()
        if not self._text:
            await self._changed.wait_for(self._is_refreshed, deadline)
        elif not self._is_refreshed():
            latest = now() + (deadline - now()) / 4
            await self._changed.wait_for(self._is_refreshed, min(self._grace_until, latest))
        if not self._text:
            raise UnavailableError(
                f"The request was not sent, because the token function {self._failure}"
            )
        return self._text

    async def replace(self, rejected: str, deadline: float) -> bool:
        """Waits for another token than the rejected one, and returns whether there is one."""
        if self._supplier and self._text == rejected:
            await self._start_refresh()
            await self._changed.wait_for(self._is_refreshed, deadline)
        return self._text != rejected

    def _is_refreshed(self) -> bool:
        return self._finished_at >= self._started_at

    async def _start_refresh(self) -> None:
        is_under_way = not self._is_refreshed() and now() - self._started_at < _REFRESH_TIMEOUT
        if is_under_way or len(self._running) >= _MAX_RUNNING_REFRESHES:
            return
        if self._is_supplier_fast:
            self._grace_until = now() + _GRACE
        self._is_supplier_fast = False
        self._started_at = now()
        if not self._runtime.spawn(self._refresh, name="kvorum-token"):
            await self._refresh()

    async def _refresh(self) -> None:
        """Keeps the previous token if the supplier fails."""
        assert self._supplier
        refresh = object()
        previous = self._text
        started_at = now()
        self._running.add(refresh)
        try:
            text = check_token(await self._runtime.call_blocking(self._supplier))
            # A stalled refresh must not replace the token of a later one.
            if self._text == previous:
                self._text = text
        except Exception as error:
            self._failure = f"failed with {type(error).__name__}"
        finally:
            self._running.discard(refresh)
            self._is_supplier_fast = now() - started_at < _FAST_REFRESH
            self._finished_at = now()
            self._changed.notify_all()
