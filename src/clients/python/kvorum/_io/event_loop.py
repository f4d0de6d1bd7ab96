"""The runtime and the network for asyncio."""

from __future__ import annotations

import asyncio
import inspect
import math
import socket
from collections.abc import Callable, Coroutine, Sequence
from contextlib import suppress
from typing import Any, TypeVar, cast

from .._http import Exchange
from .._runtime import Network, Work
from .._settings import Settings
from .alpn import Http1Context
from .pool import Pool
from .resolver import Address, Resolver
from .sockets import HEAD_START, create_socket, poll
from .threads import call_in_thread

T = TypeVar("T")

_TIMEOUT_SLICES = 10
_DRAIN_INTERVAL = 0.01


class _Event:
    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._future: asyncio.Future[None] = loop.create_future()

    def set(self) -> None:
        if not self._future.done():
            self._future.set_result(None)

    async def wait(self, timeout: float) -> None:
        timer = self._loop.call_later(timeout, self.set) if timeout < math.inf else None
        try:
            await self._future
        finally:
            if timer:
                timer.cancel()


class _Connection(asyncio.Protocol):
    def __init__(self, runtime: AsyncioRuntime, settings: Settings, resolver: Resolver) -> None:
        self._resolver = resolver
        self._runtime = runtime
        self._settings = settings
        self._transport: asyncio.Transport | None = None
        self._connecting: asyncio.Task[None] | None = None
        self._exchange: Exchange | None = None
        self._is_paused = False
        self.waiter: _Event | None = None

    def start(self, exchange: Exchange) -> None:
        self._exchange = exchange
        if self._transport:
            self._transport.write(exchange.serialize())
        else:
            self._connecting = self._runtime.create_task(
                self._connect(exchange), name="kvorum-connect"
            )

    def resume_reading(self) -> bool:
        """Returns whether data has arrived while nobody waited."""
        was_paused = self._is_paused
        self._is_paused = False
        if was_paused and self._transport:
            self._transport.resume_reading()
        return was_paused

    def detach(self) -> bool:
        self._exchange = None
        self.resume_reading()
        return self._transport is not None and not self._transport.get_write_buffer_size()

    def is_alive(self) -> bool:
        """Asks the socket, because a loop that stood still has not yet heard of its end."""
        if not self._transport or self._transport.is_closing():
            return False
        connected = self._transport.get_extra_info("socket")
        return connected is not None and not poll({connected.fileno(): False}, timeout=0)

    def wake(self) -> None:
        if self.waiter:
            self.waiter.set()

    def close(self) -> None:
        if self._connecting:
            self._connecting.cancel()
        if self._transport:
            self._transport.abort()
            self._transport = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        if self._exchange and not self._exchange.has_ended and not self._exchange.is_sent:
            self._transport.write(self._exchange.serialize())
        else:
            self.close()

    def data_received(self, data: bytes) -> None:
        if not self._exchange:
            self.close()
            return
        self._exchange.receive(data)
        if self.waiter:
            self.waiter.set()
        elif self._transport and not self._is_paused:
            # A slow reader of a watch must slow down the node, not fill the memory.
            self._is_paused = True
            self._transport.pause_reading()

    def connection_lost(self, error: Exception | None) -> None:
        self._transport = None
        if self._exchange and error:
            self._exchange.fail(error)
        elif self._exchange:
            self._exchange.receive_eof()
        self.wake()

    async def _connect(self, exchange: Exchange) -> None:
        try:
            await self._resolve_and_open(exchange)
        except OSError as error:
            if self._exchange:
                exchange.fail(error)
            self.wake()

    async def _resolve_and_open(self, exchange: Exchange) -> None:
        lookup = self._resolver.look_up(exchange.endpoint)
        exchange.is_resolving = True
        for pause in lookup.pauses():
            await asyncio.sleep(pause)
        exchange.is_resolving = False
        addresses = lookup.addresses(exchange.endpoint)
        try:
            await self._open_in_time(exchange, addresses.copy())
        except OSError:
            for pause in lookup.pauses(self._settings.connect_timeout):
                await asyncio.sleep(pause)
            moved = [each for each in lookup.addresses(exchange.endpoint) if each not in addresses]
            if not moved:
                raise
            await self._open_in_time(exchange, moved)

    async def _open_in_time(self, exchange: Exchange, addresses: list[Address]) -> None:
        timeout = self._settings.connect_timeout
        if exchange.endpoint.uses_tls:
            timeout *= 2
        timeout += HEAD_START * (len(addresses) - 1)
        opening = self._open_transport(exchange, addresses)
        await _wait_for(self._runtime.create_task(opening, name="kvorum-connect"), timeout)

    async def _open_transport(self, exchange: Exchange, addresses: list[Address]) -> None:
        while True:
            connected, address = await self._race(exchange, addresses.copy())
            tls: dict[str, Any] = {}
            if exchange.endpoint.uses_tls:
                assert self._settings.ssl_context
                context = Http1Context(self._settings.ssl_context)
                tls = {"ssl": context, "server_hostname": exchange.endpoint.host}
            try:
                await self._runtime.loop.create_connection(lambda: self, sock=connected, **tls)
                return
            except ConnectionError:
                addresses.remove(address)
                if not addresses:
                    raise

    async def _race(
        self, exchange: Exchange, untried: list[Address]
    ) -> tuple[socket.socket, Address]:
        """Returns the socket that connects first."""
        racing: dict[asyncio.Task[socket.socket], Address] = {}
        try:
            while True:
                if untried:
                    _, (host, *_) = address = untried.pop(0)
                    exchange.try_address(host)
                    task = self._runtime.create_task(_open_socket(address), name="kvorum-connect")
                    racing[task] = address
                ended, _ = await asyncio.wait(
                    racing,
                    timeout=HEAD_START if untried else None,
                    return_when=asyncio.FIRST_COMPLETED,
                )
                for task in ended:
                    _, (host, *_) = address = racing.pop(task)
                    if not task.exception() or not (racing or untried):
                        exchange.try_address(host)
                        return task.result(), address
        finally:
            for task in racing:
                if not task.cancel() and not task.cancelled() and not task.exception():
                    task.result().close()


async def _open_socket(address: Address) -> socket.socket:
    family, target = address
    created = create_socket(family)
    try:
        await asyncio.get_running_loop().sock_connect(created, target)
    except BaseException:
        created.close()
        raise
    return created


async def _wait_for(future: asyncio.Future[T], timeout: float) -> T:
    """Waits in slices, so that a moment in which the loop is blocked does not use up the time."""
    try:
        for _ in range(_TIMEOUT_SLICES):
            await asyncio.wait([future], timeout=timeout / _TIMEOUT_SLICES)
            if future.done():
                return future.result()
        raise TimeoutError("timed out")
    finally:
        future.cancel()


class _Network(Pool[_Connection]):
    def __init__(self, runtime: AsyncioRuntime, settings: Settings) -> None:
        resolver = Resolver(settings.urls)
        self.resolved_at = resolver.resolved_at
        super().__init__(settings, create=lambda: _Connection(runtime, settings, resolver))
        self._runtime = runtime
        # The next check of each exchange that is being drained.
        self._draining: dict[Exchange, asyncio.TimerHandle] = {}

    def drain(self, exchange: Exchange, keeps_waiting: Callable[[], bool]) -> None:
        """Uses timers, because a task that starts while asyncio.run() ends would never finish."""
        loop = self._runtime.loop
        self._draining.pop(exchange, None)
        if loop.is_closed() or not keeps_waiting():
            self.release(exchange)
            return
        self._active[exchange].resume_reading()
        self._draining[exchange] = loop.call_later(
            _DRAIN_INTERVAL, self.drain, exchange, keeps_waiting
        )

    def close(self) -> None:
        super().close()
        while self._draining:
            exchange, timer = self._draining.popitem()
            timer.cancel()
            self.release(exchange)

    async def wait(self, exchanges: Sequence[Exchange], timeout: float) -> None:
        connections = [self._active[exchange] for exchange in exchanges]
        for exchange, connection in zip(exchanges, connections, strict=True):
            if exchange.has_ended or connection.resume_reading():
                return
        waiter = self._runtime.event()
        for connection in connections:
            connection.waiter = waiter
        try:
            await waiter.wait(timeout)
        finally:
            for connection in connections:
                connection.waiter = None


class AsyncioRuntime:
    max_unbatched_calls = 1
    uses_pipelines = True

    def __init__(self, settings: Settings) -> None:
        self.loop = asyncio.get_running_loop()
        self._network = _Network(self, settings)
        self.network: Network = self._network
        self._tasks: set[asyncio.Task[Any]] = set()

    def event(self) -> _Event:
        return _Event(self.loop)

    async def sleep(self, seconds: float) -> None:
        if seconds > 0:
            await asyncio.sleep(seconds)

    def create_task(self, work: Coroutine[Any, Any, T], *, name: str) -> asyncio.Task[T]:
        task = self.loop.create_task(work, name=name)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task

    def spawn(self, work: Work, *, name: str) -> bool:
        if self.loop.is_closed():
            return False
        self.create_task(work(), name=name)
        return True

    def drain(self, exchange: Exchange, keeps_waiting: Callable[[], bool]) -> None:
        self._network.drain(exchange, keeps_waiting)

    def call_threadsafe(self, function: Callable[[], None]) -> None:
        # The loop may have been closed, and then nothing is left to do.
        with suppress(RuntimeError):
            self.loop.call_soon_threadsafe(function)

    async def call_application(self, function: Callable[..., Any], *arguments: object) -> Any:
        result = function(*arguments)
        return await result if inspect.isawaitable(result) else result

    async def call_blocking(self, function: Callable[[], object]) -> object:
        if inspect.iscoroutinefunction(function):
            return await function()
        result = await asyncio.wrap_future(call_in_thread(function, name="kvorum-worker"))
        return await result if inspect.isawaitable(result) else result

    async def join(self) -> None:
        # A task that is cancelled before its first step would skip its cleanup.
        await asyncio.sleep(0)
        while tasks := {task for task in self._tasks if task is not asyncio.current_task()}:
            for task in tasks:
                task.cancel()
            # A listener of the application can swallow a cancellation.
            await asyncio.wait(tasks, timeout=0.1)
        # Transports close their sockets in the loop's next iteration.
        await asyncio.sleep(0)
