"""The network for threads. Sockets do not block, so one thread can await a call and its hedges."""

from __future__ import annotations

import errno
import math
import os
import select
import socket
import threading
import time
from collections.abc import Generator, Sequence
from contextlib import suppress

from .._endpoints import Endpoint
from .._errors import closed_error
from .._http import Exchange
from .._settings import Settings
from .._time import now
from .pool import Pool
from .threads import Address, resolve
from .tls import Tls

_READ_BYTES = 1 << 16
_LOOKUP_POLL_INTERVAL = 0.002
_LONGEST_POLL = 3600

# Yields the time until which to wait for the socket, and is told whether that became ready.
_Steps = Generator[float, bool, None]


class _Connection:
    socket: socket.socket | None = None

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._process = os.getpid()
        # Keeps wake() away from a descriptor that close() has given back to the system.
        self._closing = threading.RLock()
        self._tls: Tls | None = None
        self._unsent = bytearray()
        self._is_connecting = False
        self._steps: _Steps | None = None
        self.resume_at = math.inf

    def __del__(self) -> None:
        """A signal handler's exception can drop a connection on its way to or from the pool."""
        if self.socket:
            self.socket.close()

    @property
    def wants_to_write(self) -> bool:
        return self._is_connecting or bool(self._unsent)

    def start(self, exchange: Exchange) -> None:
        self._steps = self._run(exchange)
        self.resume_at = next(self._steps, math.inf)

    def resume(self, *, is_ready: bool) -> None:
        assert self._steps
        with suppress(StopIteration):
            self.resume_at = self._steps.send(is_ready)

    def detach(self) -> bool:
        self._steps = None
        return not self._unsent

    def is_alive(self) -> bool:
        """An idle connection has nothing to read but its end."""
        return not _poll([self], timeout=0)

    def wake(self) -> None:
        # A forked child shares the connection with its parent.
        if self._process == os.getpid():
            with self._closing, suppress(OSError):
                if self.socket:
                    self.socket.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        # Without the shutdown, the copy in a forked child would keep the connection open.
        self.wake()
        with self._closing:
            if self.socket:
                self.socket.close()

    def _run(self, exchange: Exchange) -> _Steps:
        try:
            if not self.socket:
                yield from self._connect(exchange)
                if exchange.endpoint.uses_tls:
                    yield from self._handshake(exchange.endpoint)
            request = exchange.serialize()
            self._unsent += self._tls.encrypt(request) if self._tls else request
            while not exchange.has_ended:
                self._send()
                yield math.inf
                self._receive_response(exchange)
        except OSError as error:
            # Signal handlers commonly raise TimeoutError, which is an OSError without a number.
            if isinstance(error, TimeoutError) and error.errno is None:
                raise
            exchange.fail(error)

    def _connect(self, exchange: Exchange) -> _Steps:
        deadline = now() + self._settings.connect_timeout
        lookup = resolve(exchange.endpoint)
        while not lookup.done():
            if now() > deadline:
                raise ConnectionError("the name lookup timed out")
            yield now() + _LOOKUP_POLL_INTERVAL
        *others, last = addresses = lookup.result()
        timeout = self._settings.connect_timeout / len(addresses)
        for address in others:
            try:
                yield from self._connect_to(exchange, address, timeout)
                return
            except OSError:
                self.close()
        yield from self._connect_to(exchange, last, timeout)

    def _connect_to(self, exchange: Exchange, address: Address, timeout: float) -> _Steps:
        family, target = address
        exchange.try_address(target[0])
        self.socket = socket.socket(family, socket.SOCK_STREAM)
        self.socket.setblocking(False)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with suppress(BlockingIOError):
            self.socket.connect(target)
        self._is_connecting = True
        is_ready = yield now() + timeout
        self._is_connecting = False
        code = (
            self.socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
            if is_ready
            else errno.ETIMEDOUT
        )
        if code:
            raise OSError(code, os.strerror(code))

    def _handshake(self, endpoint: Endpoint) -> _Steps:
        assert self._settings.ssl_context
        deadline = now() + self._settings.connect_timeout
        self._tls = Tls(self._settings.ssl_context, endpoint.host)
        self._unsent += self._tls.handshake(b"")
        while not self._tls.is_established:
            self._send()
            is_ready = yield deadline
            if not is_ready:
                raise ConnectionError("the TLS handshake timed out")
            data = self._receive()
            if data == b"":
                raise ConnectionError("the connection was closed during the TLS handshake")
            if data:
                self._unsent += self._tls.handshake(data)

    def _send(self) -> None:
        assert self.socket
        if self._unsent:
            # A server can refuse a large body and hang up. Its response is still there to be read.
            with suppress(BlockingIOError, ConnectionError):
                sent = self.socket.send(self._unsent)
                del self._unsent[:sent]

    def _receive(self) -> bytes | None:
        """Returns None if nothing has arrived."""
        assert self.socket
        try:
            return self.socket.recv(_READ_BYTES)
        except BlockingIOError:
            return None

    def _receive_response(self, exchange: Exchange) -> None:
        data = self._receive()
        if data and (plaintext := self._tls.decrypt(data) if self._tls else data):
            exchange.receive(plaintext)
        if data == b"" or (self._tls and self._tls.is_closed):
            exchange.receive_eof()


class SocketNetwork(Pool[_Connection]):
    def __init__(self, settings: Settings) -> None:
        super().__init__(settings, create=lambda: _Connection(settings))
        self._process = os.getpid()

    def start(self, exchange: Exchange) -> None:
        self._check_process()
        super().start(exchange)

    async def wait(self, exchanges: Sequence[Exchange], timeout: float) -> None:
        connections = []
        for exchange in exchanges:
            if exchange.has_ended:
                return
            connection = self._active[exchange]
            connections.append(connection)
            timeout = min(timeout, connection.resume_at - now())
        ready = _poll(connections, timeout=min(max(timeout, 0), _LONGEST_POLL))
        self._check_process()
        for connection in connections:
            if connection in ready or now() >= connection.resume_at:
                connection.resume(is_ready=connection in ready)

    def _check_process(self) -> None:
        """Greenlets survive a fork, and must leave the parent's connections alone."""
        if self._process != os.getpid():
            raise closed_error()


def _poll(connections: list[_Connection], *, timeout: float) -> list[_Connection]:
    """Waits until some of the connections are ready, and returns those."""
    by_descriptor = {each.socket.fileno(): each for each in connections if each.socket}
    if not by_descriptor:
        time.sleep(timeout)
        return []
    # Windows and eventlet have no poll(). Elsewhere, select() fails beyond descriptor 1023.
    if not hasattr(select, "poll"):
        writers = [descriptor for descriptor, each in by_descriptor.items() if each.wants_to_write]
        readable, writable, failed = select.select(list(by_descriptor), writers, writers, timeout)
        return [by_descriptor[descriptor] for descriptor in (*readable, *writable, *failed)]
    poller = select.poll()
    for descriptor, each in by_descriptor.items():
        poller.register(descriptor, select.POLLIN | (select.POLLOUT if each.wants_to_write else 0))
    return [by_descriptor[descriptor] for descriptor, _ in poller.poll(timeout * 1000)]
