"""The port through which the core reaches the network, waits, and starts background work.

The core is written as coroutines, but awaits nothing except a Runtime. The runtime for asyncio
suspends them. The one for threads blocks instead, so they run to their end without an event loop.
"""

import math
from collections.abc import Callable, Coroutine, Sequence
from typing import Any, Protocol

from ._http import Exchange
from ._settings import Settings
from ._time import now

Work = Callable[[], Coroutine[Any, Any, None]]


class Event(Protocol):
    """Wakes one waiter, once."""

    def set(self) -> None: ...

    async def wait(self, timeout: float) -> None: ...


class Network(Protocol):
    """Carries exchanges over pooled connections."""

    # Tells when a connection last waited for a host's first lookup.
    resolved_at: Callable[[], float]

    def start(self, exchange: Exchange) -> None:
        """Begins to connect or to send. The exchange must be released."""

    async def wait(self, exchanges: Sequence[Exchange], timeout: float) -> None:
        """Returns at the latest when one of the exchanges receives data or has ended."""

    def abort(self, exchange: Exchange, reason: str) -> None:
        """Ends an exchange for which another thread or task may be waiting."""

    def release(self, exchange: Exchange) -> None:
        """Returns the connection to the pool, or closes it. A second call does nothing."""

    def close(self) -> None:
        """Aborts all exchanges, and closes the pool."""


class Runtime(Protocol):
    network: Network
    # How many calls may be in flight before further ones are collected into batches.
    max_unbatched_calls: int
    # Whether a key's backlog is sent in pipelines. That of threads cannot outgrow their number.
    uses_pipelines: bool

    def __init__(self, settings: Settings) -> None: ...

    def event(self) -> Event: ...

    async def sleep(self, seconds: float) -> None: ...

    def spawn(self, work: Work, *, name: str) -> bool:
        """Starts background work. Returns False if it cannot, as while the interpreter exits."""

    def drain(self, exchange: Exchange, keeps_waiting: Callable[[], bool]) -> None:
        """Carries on in the background while `keeps_waiting`, and then releases the exchange."""

    def call_threadsafe(self, function: Callable[[], None]) -> None:
        """Calls into the core from any thread."""

    async def call_application(self, function: Callable[..., Any], *arguments: object) -> Any:
        """Calls a function of the application, which may use the client in turn."""

    async def call_blocking(self, function: Callable[[], object]) -> object:
        """Calls a function that may block, without holding up other work."""

    async def join(self) -> None:
        """Waits for the background work to end, after it was told to."""


class Condition:
    """Lets threads or tasks wait for a predicate. Whoever may have made it true notifies them.

    It holds no lock, so a signal handler's exception cannot leave it locked.
    """

    def __init__(self, runtime: Runtime) -> None:
        self._runtime = runtime
        self._waiters: set[Event] = set()

    def notify_all(self) -> None:
        if self._waiters:
            for waiter in self._waiters.copy():
                waiter.set()

    async def wait_for(self, predicate: Callable[[], object], deadline: float = math.inf) -> bool:
        """Returns whether the predicate became true before the deadline."""
        while not predicate():
            timeout = deadline - now()
            if timeout <= 0:
                return False
            waiter = self._runtime.event()
            try:
                self._waiters.add(waiter)
                # Another thread may have notified before the waiter was added.
                if not predicate():
                    await waiter.wait(timeout)
            finally:
                self._waiters.discard(waiter)
        return True
