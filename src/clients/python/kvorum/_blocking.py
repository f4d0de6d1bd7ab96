"""The blocking client: an AsyncKvorum on a daemon thread, which also renews leases and feeds mirrors while the application works."""

from __future__ import annotations

import asyncio
import functools
import os
import queue
import selectors
import ssl
import threading
import weakref
from collections.abc import Callable, Coroutine, Iterable, Iterator
from concurrent.futures import CancelledError, Future, ThreadPoolExecutor
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Concatenate, ParamSpec, TypedDict, TypeVar

from ._client import AsyncKvorum
from ._credentials import File
from ._errors import KvorumError, LockHeldError, RejectedError, closed
from ._lock import AsyncFencedLock, LockOptions
from ._mirror import Mirror, MirrorOptions
from ._operations import Entry, ExpiryOptions, Operation, Outcome, entry_of
from ._time import Duration
from ._watch import AsyncWatch, WatchEvent, WatchOptions

if TYPE_CHECKING:
    from typing_extensions import Unpack

P = ParamSpec("P")
T = TypeVar("T")


class _DaemonThreads(ThreadPoolExecutor):
    """Runs name lookups and listeners. The standard pool refuses work once the main thread has ended, while others may still call."""

    def submit(self, work: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        def run() -> None:
            try:
                result.set_result(work(*args, **kwargs))
            except BaseException as failure:
                result.set_exception(failure)

        result: Future[T] = Future()
        result.set_running_or_notify_cancel()
        threading.Thread(target=run, name="kvorum-worker", daemon=True).start()
        return result


class _Runner:
    """The client of one process, and its thread, which starts with the first call."""

    def __init__(self, owner: Kvorum, client: AsyncKvorum) -> None:
        self.client, self.process = client, os.getpid()
        self._mutex = threading.RLock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._thread = threading.Thread(target=self._serve, name="kvorum", daemon=True)
        self._closed = False
        # The application's own exit handlers may still use the client.
        weakref.finalize(owner, self._stop).atexit = False

    def submit(self, work: Coroutine[Any, Any, T]) -> Future[T]:
        if self.process != os.getpid():
            work.close()
            raise RejectedError("This object belongs to the parent process. Open it after the fork", {"code": "closed"})
        with self._mutex:
            if self._closed:
                work.close()
                raise closed()
            if not self._loop:
                # A forked child would share an epoll instance with its parent.
                self._loop = asyncio.SelectorEventLoop(getattr(selectors, "PollSelector", selectors.SelectSelector)())
                self._loop.set_default_executor(_DaemonThreads())
                self._thread.start()
            return asyncio.run_coroutine_threadsafe(work, self._loop)

    def run(self, work: Coroutine[Any, Any, T]) -> T:
        running = self.submit(work)
        try:
            return running.result()
        except CancelledError:
            raise closed() from None
        finally:
            running.cancel()

    def _serve(self) -> None:
        assert self._loop
        self._loop.run_forever()
        self._loop.run_until_complete(self._shut_down())
        self._loop.close()

    async def _shut_down(self) -> None:
        await self.client.close()
        # Other threads' calls now fail at their next step, unless they wait for the application.
        while waiting := asyncio.all_tasks() - {asyncio.current_task()}:
            for task in (await asyncio.wait(waiting, timeout=1))[1]:
                task.cancel()
        await asyncio.get_running_loop().shutdown_asyncgens()

    def _stop(self) -> None:
        """Does not wait, because the garbage collector can call this on the client's own thread."""
        if self.process != os.getpid():
            return
        with self._mutex:
            if self._loop and not self._closed:
                # The detour lets the calls that were submitted before take their first step.
                self._loop.call_soon_threadsafe(self._loop.call_soon, self._loop.stop)
            self._closed = True

    def close(self) -> None:
        self._stop()
        if self._loop:
            self._thread.join()


class FencedLock:
    """An acquired lock, whose lease is renewed until it is closed or lost. `token` is greater than that of every earlier holder."""

    def __init__(self, client: Kvorum, lock: AsyncFencedLock) -> None:
        self.name, self.token = lock.name, lock.token
        self._client, self._runner, self._lock = client, client._runner(), lock
        self._lost: Future[str] = Future()
        self._lost.set_running_or_notify_cancel()
        # The application's callbacks may block, so they must not run on the client's thread.
        lock._lost.add_done_callback(lambda lost: _DaemonThreads().submit(self._lost.set_result, lost.result()))

    def is_held(self) -> bool:
        """Whether the lease is still valid, by the clock alone. Once false, it stays false."""
        return self._lock.is_held()

    def lost(self) -> Future[str]:
        """Completes with the reason when the lock is lost, and never after close()."""
        return self._lost

    def close(self) -> None:
        """Releases the lock. A failure is only logged, and the lock then expires."""
        with suppress(KvorumError):
            self._runner.run(self._lock.close())

    def close_now(self) -> None:
        """Like close(), but ignores at_least, so that another process can retry a failed job."""
        with suppress(KvorumError):
            self._runner.run(self._lock.close_now())

    def __enter__(self) -> FencedLock:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Watch:
    """The events of a watch that has begun. Leaving a `for` or `with` closes it, and so may any thread."""

    def __init__(self, client: Kvorum, watch: AsyncWatch) -> None:
        self._client, self._runner, self._watch = client, client._runner(), watch

    def __next__(self) -> WatchEvent:
        async def step() -> WatchEvent | None:
            return await anext(self._watch, None)

        is_over = self._runner._closed and self._runner.process == os.getpid()
        if is_over or not (event := self._runner.run(step())):
            raise StopIteration
        return event

    def __iter__(self) -> Iterator[WatchEvent]:
        with self:
            while event := next(self, None):
                yield event

    def close(self) -> None:
        # This must not wait, because the garbage collector can close an iterator on the client's own thread.
        with suppress(KvorumError):
            self._runner.submit(self._watch.__aexit__())

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _blocking(method: Callable[Concatenate[AsyncKvorum, P], Coroutine[Any, Any, T]]) -> Callable[Concatenate[Kvorum, P], T]:
    @functools.wraps(method)
    def call(self: Kvorum, /, *args: P.args, **kwargs: P.kwargs) -> T:
        runner = self._runner()
        return runner.run(method(runner.client, *args, **kwargs))

    return call


class Settings(TypedDict, total=False):
    timeout: Duration
    connect_timeout: Duration
    token: str | Callable[[], str] | None
    token_file: File | None
    authorities: File | None
    certificate: File | tuple[File, File] | None
    ssl_context: ssl.SSLContext | None
    connections: int
    wait_queue: int
    retry_writes: bool
    max_answer_bytes: int


class Kvorum:
    """A client of a Kvorum cluster, which all threads can share, and which also works after a fork. It connects lazily.

    A str is stored as text, bytes as bytes, and any other value as JSON. Durations are seconds or timedeltas. A client that is
    garbage-collected is closed, so its locks, watches and mirrors refer to it.
    """

    def __init__(self, *endpoints: str | Iterable[str], **settings: Unpack[Settings]) -> None:
        client = AsyncKvorum(*endpoints, **settings)
        # A forked child cannot resolve the arguments again: an iterator is spent by then, and the working directory may be another.
        self._urls = [endpoint.url for endpoint in client._transport.endpoints]
        self._settings: Settings = {**settings, "token_file": client._transport.token.file, "ssl_context": client._transport.tls,
                                    "authorities": None, "certificate": None}
        # A child keeps its parent's runner, because collecting that could shut down the sockets that they share.
        self._runners = {os.getpid(): _Runner(self, client)}

    get = _blocking(AsyncKvorum.get)
    get_entry = _blocking(AsyncKvorum.get_entry)
    put = _blocking(AsyncKvorum.put)
    put_if_absent = _blocking(AsyncKvorum.put_if_absent)
    replace = _blocking(AsyncKvorum.replace)
    remove = _blocking(AsyncKvorum.remove)
    delete = _blocking(AsyncKvorum.delete)
    expire = _blocking(AsyncKvorum.expire)
    add = _blocking(AsyncKvorum.add)
    take = _blocking(AsyncKvorum.take)

    def _runner(self) -> _Runner:
        process = os.getpid()
        return self._runners.get(process) or self._runners.setdefault(process, _Runner(self, AsyncKvorum(self._urls, **self._settings)))

    def batch(self, operations: Iterable[Operation], *, timeout: Duration | None = None) -> list[Outcome]:
        """Runs any number of operations, and returns their outcomes in order. It is no transaction, and the timeout is for each part."""
        runner = self._runner()
        # A generator may block or call the client, so it runs on this thread.
        return runner.run(runner.client.batch(list(operations), timeout=timeout))

    def update(self, key: str, change: Callable[[Any], Any], default: Any = None, *, timeout: Duration | None = None,
               **options: Unpack[ExpiryOptions]) -> Any:
        """Changes a value atomically, and returns the new one. It keeps its expiry unless the options set one.

        `change` gets the value, or `default` if there is none, and returns the new value or DELETE. It runs on the calling thread,
        possibly several times.
        """
        def on_calling_thread(value: Any) -> asyncio.Future[Any]:
            changed: Future[Any] = Future()
            changed.set_running_or_notify_cancel()
            jobs.put((value, changed))
            return asyncio.wrap_future(changed)

        runner = self._runner()
        jobs: queue.SimpleQueue[tuple[Any, Future[Any]] | None] = queue.SimpleQueue()
        running = runner.submit(runner.client.update(key, on_calling_thread, default, timeout=timeout, **options))
        running.add_done_callback(lambda _: jobs.put(None))
        try:
            while job := jobs.get():
                job[1].set_result(change(job[0]))
            if running.cancelled():
                raise closed()
            return running.result()
        finally:
            running.cancel()

    def _list(self, prefix: str, after: str | None, values: bool, timeout: Duration | None) -> Iterator[Entry]:
        while True:
            runner = self._runner()
            page = runner.run(runner.client._page(prefix, after, values, timeout))
            yield from map(entry_of, page["keys"])
            if not (after := page.get("next")):
                return

    def entries(self, prefix: str = "", *, after: str | None = None, timeout: Duration | None = None) -> Iterator[Entry]:
        """The entries with this prefix in UTF-8 byte order, fetched page by page. The timeout is for each page."""
        return self._list(prefix, after, True, timeout)

    def keys(self, prefix: str = "", *, after: str | None = None, timeout: Duration | None = None) -> Iterator[str]:
        """Like entries(), without the values."""
        return (entry.key for entry in self._list(prefix, after, False, timeout))

    def watch(self, prefix: str = "", *, timeout: Duration | None = None, **options: Unpack[WatchOptions]) -> Watch:
        """The changes of the keys with this prefix. Returns once the watch has begun, so it reports all later changes."""
        runner = self._runner()
        return Watch(self, runner.run(runner.client.watch(prefix, timeout=timeout, **options).__aenter__()))

    def mirror(self, prefix: str = "", *, timeout: Duration | None = None, **options: Unpack[MirrorOptions]) -> Mirror:
        """A local copy of the keys with this prefix. Returns once it is complete. Listeners run one at a time, and may block."""
        runner = self._runner()
        if on_change := options.get("on_change"):
            options["on_change"] = lambda key, entry: asyncio.to_thread(on_change, key, entry)
        if on_status := options.get("on_status"):
            options["on_status"] = lambda status: asyncio.to_thread(on_status, status)
        mirror = runner.run(runner.client.mirror(prefix, timeout=timeout, **options).__aenter__())
        mirror._client = self
        return mirror

    def lock(self, name: str, **options: Unpack[LockOptions]) -> FencedLock:
        """Acquires the lock in the key lock:NAME. Raises LockHeldError if it is still held after `max_wait`."""
        async def acquire() -> FencedLock:
            return FencedLock(self, await runner.client.lock(name, **options))

        runner = self._runner()
        return runner.run(acquire())

    def try_lock(self, name: str, **options: Unpack[LockOptions]) -> FencedLock | None:
        """Like lock(), but returns None if the lock is held, and by default does not wait."""
        options.setdefault("max_wait", 0)
        try:
            return self.lock(name, **options)
        except LockHeldError:
            return None

    def close(self) -> None:
        """Waits for the calls in flight, and ends all watches and mirrors, and the thread. Open locks are lost, and expire."""
        self._runner().close()

    def __enter__(self) -> Kvorum:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
