"""The client for asyncio."""

import asyncio
import inspect
import ssl
import sys
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from datetime import datetime
from typing import Any

from typing_extensions import Self

from ._bulk import Listing, run_batch
from ._causes import follows_cancellation
from ._deadline import DEFAULT_TIMEOUT
from ._errors import ConditionFailedError, LockHeldError
from ._io.event_loop import AsyncioRuntime
from ._leased_key import hash_secret
from ._lock import AsyncFencedLock, NotDetachedError, create_acquisition
from ._mirror import Mirror, MirrorOptions, MirrorState, MirrorStatus
from ._once import DEFAULT_TTL, Once
from ._opening import Opening, OpeningWatch
from ._operations import UNSET, Operation, Outcome, Quorum, Unset
from ._rate_limit import RateLimitDecision
from ._session import Session
from ._settings import File, Settings
from ._time import Duration
from ._update import Update
from ._values import Entry
from ._watch import AsyncWatch, EventQueue


class AsyncKvorum:
    """A client of a Kvorum cluster for one event loop, with the settings and methods of Kvorum.

    A cancelled write may have been applied.
    """

    def __init__(
        self,
        *endpoints: str | Iterable[str],
        timeout: Duration = DEFAULT_TIMEOUT,
        connect_timeout: Duration = 1,
        token: str | Callable[[], str | Awaitable[str]] | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | tuple[File, File] | None = None,
        ssl_context: ssl.SSLContext | None = None,
        connections: int = 32,
        wait_queue: int = 10_000,
        retry_writes: bool = True,
        max_answer_bytes: int = 128 << 20,
    ) -> None:
        self._settings = Settings(
            endpoints,
            timeout=timeout,
            connect_timeout=connect_timeout,
            token=token,
            token_file=token_file,
            authorities=authorities,
            certificate=certificate,
            ssl_context=ssl_context,
            connections=connections,
            wait_queue=wait_queue,
            retry_writes=retry_writes,
            max_answer_bytes=max_answer_bytes,
        )
        self._bound: tuple[asyncio.AbstractEventLoop, Session] | None = None

    async def get(
        self,
        key: str,
        default: Any = None,
        *,
        r: Quorum | None = None,
        linearizable: bool = False,
        timeout: Duration | None = None,
    ) -> Any:
        """Returns the key's value, or `default` if it has none."""
        entry = await self._call(Operation.get(key, r=r, linearizable=linearizable), timeout)
        return entry.value if entry else default

    async def get_entry(
        self,
        key: str,
        *,
        r: Quorum | None = None,
        linearizable: bool = False,
        timeout: Duration | None = None,
    ) -> Entry | None:
        """Returns the key's value with its ETag and expiry, or None."""
        return await self._call(Operation.get(key, r=r, linearizable=linearizable), timeout)

    async def put(
        self,
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        keep_ttl: bool = False,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        context: str | None = None,
        content_type: str | None = None,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> Entry:
        """Writes a value. It never expires unless `ttl`, `expires` or `keep_ttl` is set.

        Raises ConditionFailedError if `if_match`, `if_absent` or `if_present` is not met.
        """
        operation = Operation.put(
            key,
            value,
            ttl=ttl,
            expires=expires,
            keep_ttl=keep_ttl,
            if_match=if_match,
            if_absent=if_absent,
            if_present=if_present,
            context=context,
            content_type=content_type,
            w=w,
        )
        entry = await self._call(operation, timeout)
        assert entry
        return entry

    async def put_if_absent(
        self,
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        keep_ttl: bool = False,
        context: str | None = None,
        content_type: str | None = None,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> bool:
        """Writes only if the key has no value, and returns whether it did."""
        operation = Operation.put(
            key,
            value,
            if_absent=True,
            ttl=ttl,
            expires=expires,
            keep_ttl=keep_ttl,
            context=context,
            content_type=content_type,
            w=w,
        )
        return await self._call_conditional(operation, timeout)

    async def replace(
        self,
        key: str,
        etag: str | None,
        value: object,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        keep_ttl: bool = False,
        context: str | None = None,
        content_type: str | None = None,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> bool:
        """Writes only if the value still has this ETag, and returns whether it did."""
        operation = Operation.put(
            key,
            value,
            if_match=etag,
            ttl=ttl,
            expires=expires,
            keep_ttl=keep_ttl,
            context=context,
            content_type=content_type,
            w=w,
        )
        return await self._call_conditional(operation, timeout)

    async def remove(self, key: str, etag: str | None, *, timeout: Duration | None = None) -> bool:
        """Deletes only if the value still has this ETag, and returns whether it did."""
        return await self._call_conditional(Operation.delete(key, if_match=etag), timeout)

    async def delete(
        self,
        key: str,
        *,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        context: str | None = None,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> None:
        """Deletes a key. Deleting a missing key succeeds."""
        operation = Operation.delete(
            key,
            if_match=if_match,
            if_absent=if_absent,
            if_present=if_present,
            context=context,
            w=w,
        )
        await self._call(operation, timeout)

    async def expire(
        self,
        key: str,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        keep_ttl: bool = False,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> bool:
        """Sets the expiry to `ttl` or `expires`, or removes it if there is neither.

        Returns False if the key has no value.
        """
        operation = Operation.expire(
            key,
            ttl=ttl,
            expires=expires,
            keep_ttl=keep_ttl,
            if_match=if_match,
            if_absent=if_absent,
            if_present=if_present,
            w=w,
        )
        return await self._call(operation, timeout) is not None

    async def add(
        self,
        key: str,
        amount: int = 1,
        *,
        min: int | None = None,
        max: int | None = None,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        if_present: bool = False,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> int:
        """Adds atomically, and returns the sum. A missing key counts as 0.

        Raises ConditionFailedError if the sum would be beyond `min` or `max`, or if `if_present`
        is set and the key is missing.
        """
        operation = Operation.add(
            key, amount, min=min, max=max, ttl=ttl, expires=expires, if_present=if_present, w=w
        )
        entry = await self._call(operation, timeout)
        assert entry
        return int(entry.value)

    async def rate_limit(
        self,
        key: str,
        rate: int,
        per: Duration,
        *,
        burst: int | None = None,
        cost: int = 1,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> RateLimitDecision:
        """Takes `cost` tokens from a bucket that gains `rate` in each period, up to `burst`.

        The burst defaults to the rate. A refusal raises nothing, but the decision is false.
        """
        operation = Operation.rate_limit(key, rate, per, burst=burst, cost=cost, w=w)
        return await self._session().decide(operation, self._settings.resolve_timeout(timeout))

    async def take(
        self,
        key: str,
        default: Any = None,
        *,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        context: str | None = None,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> Any:
        """Deletes a key and returns its value, which only one caller gets. Others get `default`."""
        operation = Operation.take(
            key,
            if_match=if_match,
            if_absent=if_absent,
            if_present=if_present,
            context=context,
            w=w,
        )
        entry = await self._call(operation, timeout)
        return entry.value if entry else default

    async def update(
        self,
        key: str,
        change: Callable[[Any], Any],
        default: Any = None,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        w: Quorum | None = None,
        timeout: Duration | None = None,
    ) -> Any:
        """Changes a value atomically, and returns the new one. It keeps its expiry by default.

        `change` gets the value, or `default` if there is none, and returns the new value or DELETE.
        It may be a coroutine function, and can run several times.
        """
        update = Update(
            self._session(), key, change, default, ttl=ttl, expires=expires, w=w, timeout=timeout
        )
        return await update.run()

    async def batch(
        self, operations: Iterable[Operation], *, timeout: Duration | None = None
    ) -> list[Outcome]:
        """Runs any number of operations, and returns their outcomes in order.

        It is not a transaction. It is sent in parts, and the timeout is for each part.
        """
        seconds = self._settings.resolve_timeout(timeout)
        return await run_batch(self._session(), list(operations), seconds, keeps_order=True)

    def entries(
        self,
        prefix: str = "",
        *,
        after: str | None = None,
        readable_only: bool = False,
        timeout: Duration | None = None,
    ) -> AsyncIterator[Entry]:
        """Yields the entries with this prefix in UTF-8 byte order. The timeout is for each page.

        If the account can read only some of them, that raises RejectedError unless `readable_only`.
        """
        return self._list(
            prefix, after=after, values=True, readable_only=readable_only, timeout=timeout
        )

    def keys(
        self,
        prefix: str = "",
        *,
        after: str | None = None,
        readable_only: bool = False,
        timeout: Duration | None = None,
    ) -> AsyncIterator[str]:
        """Like entries(), without the values."""
        return self._list(
            prefix, after=after, values=False, readable_only=readable_only, timeout=timeout
        )

    def watch(
        self,
        prefix: str = "",
        *,
        exact: bool = False,
        state: bool = False,
        values: bool = True,
        since: str | None = None,
        all_events: bool = False,
        timeout: Duration | None = None,
    ) -> OpeningWatch:
        """Watches the keys with this prefix. Iterate at once, or await the watch's beginning.

        Args:
            exact: Watch one key instead of a prefix.
            state: Begin with the existing keys.
            values: Include the values.
            since: Resume after the event with this id.
            all_events: Also yield each `synced` and `stale`.
        """
        seconds = self._settings.resolve_timeout(timeout)

        async def open_watch() -> AsyncWatch:
            queue = EventQueue(
                self._session(),
                prefix,
                exact=exact,
                state=state,
                values=values,
                since=since,
                all_events=all_events,
            )
            await queue.open(seconds)
            return AsyncWatch(queue)

        return OpeningWatch(open_watch)

    def mirror(
        self,
        prefix: str = "",
        *,
        on_change: Callable[[str, Entry | None], object] | None = None,
        on_status: Callable[[MirrorStatus], object] | None = None,
        max_bytes: int = 256 << 20,
        optional: bool = False,
        timeout: Duration | None = None,
    ) -> Opening[Mirror]:
        """Keeps a local copy of the keys with this prefix. It opens once it is complete.

        With `optional`, an outage gives an empty mirror that fills when the cluster is back.
        The listeners run one at a time, and may be coroutine functions.
        """
        options = MirrorOptions(
            prefix=prefix,
            on_change=on_change,
            on_status=on_status,
            max_bytes=max_bytes,
            optional=optional,
            timeout=self._settings.resolve_timeout(timeout),
        )

        async def open_mirror() -> Mirror:
            state = MirrorState(self._session(), options)
            await state.open()
            return Mirror(state)

        return Opening(open_mirror)

    def lock(
        self,
        name: str,
        *,
        max_wait: Duration | None = None,
        lease: Duration = 20,
        margin: Duration = 10,
        at_least: Duration = 0,
        holder: str | None = None,
    ) -> Opening[AsyncFencedLock]:
        """Acquires the lock in the key lock:NAME, and renews it in the background.

        Args:
            max_wait: When to raise LockHeldError. By default 10 seconds, or 0 with `at_least`.
                math.inf waits for ever.
            lease: How long the lock stays valid without a renewal.
            margin: How much longer others wait for a lock that was not released.
            at_least: How long the lock stays taken even if it is released earlier.
            holder: The description that others see. By default, the process and the host.
        """
        return Opening(
            lambda: self._acquire(
                name,
                max_wait=max_wait,
                lease=lease,
                margin=margin,
                at_least=at_least,
                holder=holder,
            )
        )

    async def _acquire(self, name: str, **options: Any) -> AsyncFencedLock:
        session = self._session()
        lost: asyncio.Future[str] = asyncio.get_running_loop().create_future()
        acquisition = create_acquisition(session, name, on_lost=lost.set_result, **options)
        try:
            await acquisition.run()
        except BaseException as error:
            await acquisition.abandon(session, error)
            raise
        return AsyncFencedLock(acquisition.lease, lost, session)

    async def try_lock(
        self,
        name: str,
        *,
        max_wait: Duration | None = 0,
        lease: Duration = 20,
        margin: Duration = 10,
        at_least: Duration = 0,
        holder: str | None = None,
    ) -> AsyncFencedLock | None:
        """Like lock(), but returns None if the lock is held, and by default does not wait."""
        try:
            return await self._acquire(
                name,
                max_wait=max_wait,
                lease=lease,
                margin=margin,
                at_least=at_least,
                holder=holder,
                reads_first=True,
            )
        except LockHeldError:
            return None

    async def attach_lock(
        self,
        name: str,
        secret: str,
        *,
        max_wait: Duration = 10,
        lease: Duration = 20,
        margin: Duration = 10,
        at_least: Duration = 0,
        holder: str | None = None,
    ) -> AsyncFencedLock | None:
        """Becomes the holder of a lock that detach() has left, with a higher fencing token.

        Returns None if the secret is wrong, was used or has expired. The arguments are those of
        lock(), but `max_wait` limits only the wait through an outage.
        """
        try:
            return await self._acquire(
                name,
                max_wait=max_wait,
                lease=lease,
                margin=margin,
                at_least=at_least,
                holder=holder,
                reads_first=True,
                detached_id=hash_secret(secret),
            )
        except (NotDetachedError, LockHeldError):
            return None

    async def once(
        self,
        key: str,
        function: Callable[[], object],
        *,
        ttl: Duration = DEFAULT_TTL,
        lease: Duration = 20,
        margin: Duration = 10,
        max_wait: Duration | None = None,
        fingerprint: str | bytes | None = None,
        holder: str | None = None,
    ) -> Any:
        """Runs the function once per key, and gives every caller its result as it was stored.

        If the function raises or its process dies, the next caller runs it again. But after a
        LockLostError, also as a cause or in a group, later callers get ResultNotStoredError.
        It may return an awaitable, which runs in the caller's task. If that is cancelled, it may
        have had its effect, so later callers get ResultNotStoredError. To let it finish, wrap this
        call in asyncio.shield().

        Args:
            ttl: How long the result is kept. By default a day.
            lease: How long a runner keeps the key without a renewal.
            margin: How much longer others wait for a runner that has died.
            max_wait: When to raise InProgressError. By default 10 seconds after lease and margin.
            fingerprint: Describes the request. Another one raises FingerprintMismatchError.
            holder: The description that others see. By default, the process and the host.
        """
        session = self._session()
        once = Once(
            session,
            key,
            function,
            ttl=ttl,
            lease=lease,
            margin=margin,
            max_wait=max_wait,
            fingerprint=fingerprint,
            holder=holder,
        )
        cancellations = _count_cancellations()
        try:
            if await once.begin():
                once.has_started = True
                returned = function()
                once.result = await returned if inspect.isawaitable(returned) else returned
            return await once.finish()
        except BaseException as error:
            # A cleanup in the function can replace the caller's cancellation by its own failure.
            is_interrupt = not isinstance(error, Exception) or (
                follows_cancellation(error) and _count_cancellations() > cancellations
            )
            await once.fail(session, error, is_interrupt=is_interrupt)
            raise

    async def close(self) -> None:
        """Waits for the calls in flight, and ends all watches and mirrors. Open locks expire."""
        if not self._bound or not self._bound[0].is_closed():
            await self._session().close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()

    def _session(self) -> Session:
        running = asyncio.get_running_loop()
        if not self._bound:
            self._bound = (running, Session(self._settings, AsyncioRuntime(self._settings)))
        loop, session = self._bound
        if loop is not running:
            raise RuntimeError(
                "An AsyncKvorum belongs to the event loop of its first call. "
                "Create one for each loop"
            )
        return session

    async def _call(self, operation: Operation, timeout: Duration | None) -> Entry | None:
        return await self._session().call(operation, self._settings.resolve_timeout(timeout))

    async def _call_conditional(self, operation: Operation, timeout: Duration | None) -> bool:
        try:
            await self._call(operation, timeout)
        except ConditionFailedError:
            return False
        return True

    async def _list(
        self,
        prefix: str,
        *,
        after: str | None,
        values: bool,
        readable_only: bool,
        timeout: Duration | None,
    ) -> AsyncIterator[Any]:
        seconds = self._settings.resolve_timeout(timeout)
        listing = Listing(
            prefix, after=after, values=values, readable_only=readable_only, timeout=seconds
        )
        while listing.has_more:
            for item in await listing.next_page(self._session()):
                yield item


def _count_cancellations() -> int:
    """The current task's pending cancellations. Python 3.10 cannot tell."""
    if sys.version_info >= (3, 11) and (task := asyncio.current_task()):
        return task.cancelling()
    return 0
