"""The network for threads. Sockets do not block, so one thread can await a call and its hedges."""

from __future__ import annotations

import errno
import math
import os
import select
import socket
import time
from collections.abc import Generator, Iterable, Sequence
from contextlib import suppress
from itertools import filterfalse
from typing import Any

from .._endpoints import Endpoint
from .._errors import closed_error
from .._http import Exchange
from .._mutex import create_mutex
from .._settings import Settings
from .._time import now
from .pool import Pool
from .resolver import Address, Resolver
from .tls import Tls

# How long an address of a host has before the next one is tried beside it, as in RFC 8305.
HEAD_START = 0.25
_READ_BYTES = 1 << 16
_LONGEST_POLL = 3600

# Yields the time until which to wait for the socket, and is told whether that became ready.
_Steps = Generator[float, bool, None]


class _Connection:
    _socket: socket.socket | None = None
    # All open sockets. There are several only while addresses race to connect.
    sockets: tuple[socket.socket, ...] = ()

    def __init__(self, settings: Settings, resolver: Resolver) -> None:
        self._resolver = resolver
        self._settings = settings
        self._process = os.getpid()
        # Keeps wake() away from a descriptor that close() has given back to the system.
        self._closing = create_mutex()
        self._tls: Tls | None = None
        self._unsent = bytearray()
        self._steps: _Steps | None = None
        self.resume_at = math.inf

    def __del__(self) -> None:
        """A signal handler's exception can drop a connection on its way to or from the pool."""
        for each in self.sockets:
            each.close()

    @property
    def wants_to_write(self) -> bool:
        return not self._socket or bool(self._unsent)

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
        return self._socket is not None and not poll({self._socket.fileno(): False}, timeout=0)

    def wake(self) -> None:
        # A forked child shares the connection with its parent.
        if self._process == os.getpid():
            with self._closing:
                for each in self.sockets:
                    with suppress(OSError):
                        each.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        # Without the shutdown, the copy in a forked child would keep the connection open.
        self.wake()
        self._close_sockets(self.sockets)

    def _close_sockets(self, unwanted: Sequence[socket.socket]) -> None:
        with self._closing:
            for each in unwanted:
                each.close()
            self.sockets = tuple(filterfalse(unwanted.__contains__, self.sockets))

    def _run(self, exchange: Exchange) -> _Steps:
        try:
            if not self._socket:
                yield from self._connect(exchange)
                if exchange.endpoint.uses_tls:
                    yield from self._handshake(exchange.endpoint)
            yield from self._send_and_receive(exchange)
        except OSError as error:
            if _is_interrupt(error):
                raise
            exchange.fail(error)
        finally:
            # An interrupt may have dropped data, so nobody can go on with this exchange.
            if not exchange.has_ended:
                exchange.abort("interrupted")

    def _send_and_receive(self, exchange: Exchange) -> _Steps:
        request = exchange.serialize()
        self._unsent += self._tls.encrypt(request) if self._tls else request
        while not exchange.has_ended:
            self._send()
            yield math.inf
            self._receive_response(exchange)

    def _connect(self, exchange: Exchange) -> _Steps:
        lookup = self._resolver.look_up(exchange.endpoint)
        exchange.is_resolving = True
        yield from _sleep(lookup.pauses())
        exchange.is_resolving = False
        addresses = lookup.addresses(exchange.endpoint)
        try:
            yield from self._race(exchange, addresses.copy())
        except OSError as error:
            if _is_interrupt(error):
                raise
            self._close_sockets(self.sockets)
            yield from _sleep(lookup.pauses(self._settings.connect_timeout))
            moved = [each for each in lookup.addresses(exchange.endpoint) if each not in addresses]
            if not moved:
                raise
            yield from self._race(exchange, moved)

    def _race(self, exchange: Exchange, untried: list[Address]) -> _Steps:
        """Keeps the socket that connects first."""
        hosts: dict[socket.socket, str] = {}
        code = 0
        while untried or self.sockets:
            if untried:
                family, target = untried.pop(0)
                exchange.try_address(target[0])
                deadline = now() + (HEAD_START if untried else self._settings.connect_timeout)
                try:
                    hosts[self._begin_connecting(family, target)] = target[0]
                except OSError as error:
                    if not error.errno:
                        raise
                    code = error.errno
                    continue
            is_ready = yield deadline
            if not is_ready and not untried:
                code = errno.ETIMEDOUT
                break
            ready = poll({each.fileno(): True for each in self.sockets}, timeout=0)
            for ended in [each for each in self.sockets if each.fileno() in ready]:
                code = ended.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                if not code:
                    exchange.try_address(hosts[ended])
                    self._close_sockets([each for each in self.sockets if each is not ended])
                    self._socket = ended
                    return
                self._close_sockets([ended])
        raise OSError(code, os.strerror(code))

    def _begin_connecting(
        self, family: socket.AddressFamily, target: tuple[Any, ...]
    ) -> socket.socket:
        created = create_socket(family)
        self.sockets += (created,)
        try:
            with suppress(BlockingIOError):
                created.connect(target)
        except OSError:
            self._close_sockets([created])
            raise
        return created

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
        assert self._socket
        if self._unsent:
            # A server can refuse a large body and hang up. Its response is still there to be read.
            with suppress(BlockingIOError, ConnectionError):
                sent = self._socket.send(self._unsent)
                del self._unsent[:sent]

    def _receive(self) -> bytes | None:
        """Returns None if nothing has arrived."""
        assert self._socket
        try:
            return self._socket.recv(_READ_BYTES)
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
        resolver = Resolver(settings.urls)
        self.resolved_at = resolver.resolved_at
        super().__init__(settings, create=lambda: _Connection(settings, resolver))
        self._process = os.getpid()

    def start(self, exchange: Exchange) -> None:
        self._check_process()
        super().start(exchange)

    async def wait(self, exchanges: Sequence[Exchange], timeout: float) -> None:
        connections = []
        owners = {}
        descriptors = {}
        for exchange in exchanges:
            if exchange.has_ended:
                return
            connection = self._active[exchange]
            connections.append(connection)
            timeout = min(timeout, connection.resume_at - now())
            for each in connection.sockets:
                owners[each.fileno()] = connection
                descriptors[each.fileno()] = connection.wants_to_write
        timeout = min(max(timeout, 0), _LONGEST_POLL)
        ready = [owners[descriptor] for descriptor in poll(descriptors, timeout=timeout)]
        self._check_process()
        for connection in connections:
            if connection in ready or now() >= connection.resume_at:
                connection.resume(is_ready=connection in ready)

    def _check_process(self) -> None:
        """Greenlets survive a fork, and must leave the parent's connections alone."""
        if self._process != os.getpid():
            raise closed_error()


def _sleep(pauses: Iterable[float]) -> _Steps:
    for pause in pauses:
        yield now() + pause


def _is_interrupt(error: OSError) -> bool:
    """Signal handlers commonly raise TimeoutError, which is an OSError without a number."""
    return isinstance(error, TimeoutError) and error.errno is None


def create_socket(family: socket.AddressFamily) -> socket.socket:
    created = socket.socket(family, socket.SOCK_STREAM)
    created.setblocking(False)
    created.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return created


def poll(descriptors: dict[int, bool], *, timeout: float) -> list[int]:
    """Waits until some can be read, or written if their value is true, and returns those."""
    if not descriptors:
        time.sleep(timeout)
        return []
    # Windows and eventlet have no poll(). Elsewhere, select() fails beyond descriptor 1023.
    if not hasattr(select, "poll"):
        writers = [descriptor for descriptor, writes in descriptors.items() if writes]
        readable, writable, failed = select.select(list(descriptors), writers, writers, timeout)
        return [*readable, *writable, *failed]
    poller = select.poll()
    for descriptor, writes in descriptors.items():
        poller.register(descriptor, select.POLLIN | (select.POLLOUT if writes else 0))
    return [descriptor for descriptor, _ in poller.poll(timeout * 1000)]
