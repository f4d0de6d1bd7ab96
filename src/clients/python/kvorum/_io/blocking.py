"""The runtime for threads. It looks up their primitives late, so that gevent can patch them."""

import inspect
import threading
import time
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar

from .._errors import RejectedError, cannot_await_error
from .._http import Exchange
from .._runtime import Network, Work
from .._settings import Settings
from .._time import now
from .sockets import SocketNetwork
from .threads import start_thread

T = TypeVar("T")

# A thread may be in a function of the application, which cannot be stopped.
_JOIN_TIMEOUT = 1
_DRAIN_INTERVAL = 0.05
_LONGEST_WAIT = 3600


def run_blocking(coroutine: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that awaits only a BlockingRuntime, and therefore never suspends."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        result: T = end.value
        return result
    raise AssertionError("a blocking call was suspended")


class _Event:
    """Unlike threading.Event, it is safe to set in a finalizer or a signal handler."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._lock.acquire()

    def set(self) -> None:
        with suppress(RuntimeError):
            self._lock.release()

    async def wait(self, timeout: float) -> None:
        self._lock.acquire(timeout=min(timeout, _LONGEST_WAIT))


class BlockingRuntime:
    # Handing a call to another thread costs about as much as a request.
    max_unbatched_calls = 4
    uses_pipelines = False

    def __init__(self, settings: Settings) -> None:
        self.network: Network = SocketNetwork(settings)
        self._threads: set[threading.Thread] = set()
        self._threads_in_core: set[int] = set()

    def is_entered(self) -> bool:
        """Whether the calling thread is in the middle of the core's code."""
        return threading.get_ident() in self._threads_in_core

    def run(self, work: Callable[[], Coroutine[Any, Any, T]]) -> T:
        thread = threading.get_ident()
        try:
            self._threads_in_core.add(thread)
            return run_blocking(work())
        finally:
            self._threads_in_core.discard(thread)

    def event(self) -> _Event:
        return _Event()

    async def sleep(self, seconds: float) -> None:
        if seconds > 0:
            time.sleep(seconds)

    def spawn(self, work: Work, *, name: str) -> bool:
        def run() -> None:
            self._threads.add(threading.current_thread())
            try:
                self.run(work)
            finally:
                self._threads.discard(threading.current_thread())

        return start_thread(run, name=name) is not None

    def drain(self, exchange: Exchange, keeps_waiting: Callable[[], bool]) -> None:
        async def wait() -> None:
            while keeps_waiting():
                await self.network.wait([exchange], _DRAIN_INTERVAL)

        async def receive() -> None:
            try:
                with suppress(RejectedError):
                    await wait()
            finally:
                self.network.release(exchange)

        if not self.spawn(receive, name="kvorum-drain"):
            self.network.release(exchange)

    def call_threadsafe(self, function: Callable[[], None]) -> None:
        function()

    async def call_application(self, function: Callable[..., Any], *arguments: object) -> Any:
        thread = threading.get_ident()
        try:
            self._threads_in_core.discard(thread)
            result = function(*arguments)
        finally:
            self._threads_in_core.add(thread)
        if inspect.iscoroutine(result):
            result.close()
            raise cannot_await_error()
        return result

    async def call_blocking(self, function: Callable[[], object]) -> object:
        return await self.call_application(function)

    async def join(self) -> None:
        deadline = now() + _JOIN_TIMEOUT
        for thread in self._threads.copy():
            if thread.ident != threading.get_ident():
                thread.join(max(0, deadline - now()))
