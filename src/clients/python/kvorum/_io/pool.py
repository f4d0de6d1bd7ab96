"""The connections of one client. Each change is a single operation, so threads need no lock."""

from collections import deque
from collections.abc import Callable
from typing import Generic, Protocol, TypeVar

from .._endpoints import Endpoint
from .._http import Exchange
from .._settings import Settings
from .._time import now

# Nodes close a connection after a minute of idleness, and no write should be sent just then.
_MAX_IDLE_SECONDS = 20


class Connection(Protocol):
    def start(self, exchange: Exchange) -> None: ...

    def detach(self) -> bool:
        """Forgets the exchange, and returns whether its request was sent completely."""

    def is_alive(self) -> bool: ...

    def wake(self) -> None:
        """Wakes whoever waits for the exchange."""

    def close(self) -> None: ...


C = TypeVar("C", bound=Connection)


class Pool(Generic[C]):
    """All of the Network port except waiting."""

    def __init__(self, settings: Settings, create: Callable[[], C]) -> None:
        self._max_idle = settings.connections
        self._create = create
        self._active: dict[Exchange, C] = {}
        self._idle: dict[str, deque[tuple[C, float]]] = {url: deque() for url in settings.urls}
        self._is_closed = False

    def start(self, exchange: Exchange) -> None:
        connection = self._take_idle(exchange.endpoint) or self._create()
        self._active[exchange] = connection
        if self._is_closed:
            exchange.abort("the client is closed")
        else:
            connection.start(exchange)

    def abort(self, exchange: Exchange, reason: str) -> None:
        exchange.abort(reason)
        if connection := self._active.get(exchange):
            connection.wake()

    def release(self, exchange: Exchange) -> None:
        connection = self._active.pop(exchange, None)
        if not connection:
            return
        exchange.close()
        idle = self._idle[exchange.endpoint.url]
        if connection.detach() and exchange.keeps_alive and len(idle) <= self._max_idle:
            idle.append((connection, now()))
        else:
            connection.close()
        if self._is_closed:
            self._close_idle()

    def close(self) -> None:
        self._is_closed = True
        for exchange in self._active.copy():
            self.abort(exchange, "the client is closed")
        self._close_idle()

    def _take_idle(self, endpoint: Endpoint) -> C | None:
        while entry := self._pop_idle(endpoint.url):
            connection, idle_since = entry
            if now() - idle_since < _MAX_IDLE_SECONDS and connection.is_alive():
                return connection
            connection.close()
        return None

    def _close_idle(self) -> None:
        for url in self._idle:
            while entry := self._pop_idle(url):
                connection, _ = entry
                connection.close()

    def _pop_idle(self, url: str) -> tuple[C, float] | None:
        try:
            return self._idle[url].pop()
        except IndexError:
            return None
