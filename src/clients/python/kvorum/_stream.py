"""The event stream behind a watch or a mirror, and how it is resumed at another node."""

import re
import zlib
from collections.abc import Callable
from typing import Protocol
from urllib.parse import quote

from ._endpoints import Endpoint, WatchHealth, healthiest
from ._errors import (
    MALFORMED,
    KvorumError,
    RejectedError,
    UnavailableError,
    closed_error,
    error_of_response,
    too_large_error,
)
from ._events import EventParser, WatchEvent, decode_event
from ._http import Exchange
from ._runtime import Condition
from ._time import backoff, now
from ._transport import Transport

# A node speaks every 5 seconds.
HEARTBEAT_TIMEOUT = 15
# A node that is stale for half a minute without progress is left.
_MAX_STALE_IN_A_ROW = 6
_CHECK_INTERVAL = 0.1
_PROBE_INTERVAL = 0.5


class StreamMonitor:
    """Moves streams away from unhealthy nodes. One does so for all, so idle streams can sleep."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._healths: dict[Exchange, WatchHealth] = {}
        self._is_running = False
        self._stopped = Condition(transport.runtime)
        transport.stop_listeners.add(self._stopped.notify_all)

    def add(self, exchange: Exchange, health: WatchHealth) -> None:
        with self._transport.mutex:
            self._healths[exchange] = health
            if self._is_running:
                return
            self._is_running = True
        if not self._transport.runtime.spawn(self._run, name="kvorum-monitor"):
            self._is_running = False

    def remove(self, exchange: Exchange) -> None:
        with self._transport.mutex:
            self._healths.pop(exchange, None)

    async def _run(self) -> None:
        transport = self._transport
        while not await self._stopped.wait_for(
            lambda: transport.is_stopped, now() + _CHECK_INTERVAL
        ):
            with transport.mutex:
                if not self._healths:
                    self._is_running = False
                    return
                watched = {exchange.endpoint for exchange in self._healths}
            for endpoint in watched:
                transport.review_silence(endpoint, probe_interval=_PROBE_INTERVAL)
            transport.probe_unhealthy()
            with transport.mutex:
                unhealthy = self._find_unhealthy()
            for exchange in unhealthy:
                transport.runtime.network.abort(exchange, "the node is unhealthy")

    def _find_unhealthy(self) -> list[Exchange]:
        quiet_since = now() - _CHECK_INTERVAL
        return [
            exchange
            for exchange, health in self._healths.items()
            if health.should_leave(is_open=exchange.status != 0)
            and exchange.active_at < quiet_since
        ]


class Subscriber(Protocol):
    async def on_event(self, event: WatchEvent) -> None:
        """The stream waits for this."""

    async def on_refusal(self, error: KvorumError) -> bool:
        """A node has refused the account. Returns whether to keep reconnecting."""

    async def on_failure(self, error: Exception) -> None:
        """The stream has ended for good."""


class Stream:
    """Reads events in the background, from one node after another."""

    def __init__(
        self,
        transport: Transport,
        monitor: StreamMonitor,
        subscriber: Subscriber,
        prefix: str,
        *,
        exact: bool = False,
        state: bool = False,
        values: bool = True,
        since: str | None = None,
    ) -> None:
        if exact and not prefix:
            raise ValueError("An exact watch needs a key")
        if since is not None and not re.fullmatch(r"[!-~]+", since):
            raise ValueError("since must be the id of an event")
        self._transport = transport
        self._network = transport.runtime.network
        self._monitor = monitor
        self._subscriber = subscriber
        self._wants_state = state
        self._last_id = since

        # A node sends its refusals as events to a client that asks for an event stream by name.
        self._headers = {"Accept": "*/*"}
        query = f"watch=true&values={str(bool(values)).lower()}"
        if exact:
            path, headers = _address_of_key(prefix)
            self._path = f"{path}?{query}"
            self._headers |= headers
        else:
            self._path = f"/kv?prefix={_escape(prefix)}&{query}"

        # Notified when the stream ends, and by its subscriber.
        self.changed = Condition(transport.runtime)
        self.failure: Exception | None = None
        self._is_stopped = False
        self._exchange: Exchange | None = None
        self._token = ""
        self._has_replaced_token = False
        self._last_problem: KvorumError = UnavailableError("No node began the watch in time")
        self._progress_at = now()
        self._rounds = 0
        self._stale_in_a_row = 0

    def has_ended(self) -> bool:
        return self._is_stopped or self._transport.is_stopped

    def was_inherited_open(self) -> bool:
        """Whether this process was forked while the stream was running."""
        return self._transport.is_inherited and not self._is_stopped

    def start(self) -> None:
        if not self._transport.runtime.spawn(self._run, name="kvorum"):
            self.failure = UnavailableError("A watch needs a thread, but none could be started")
            self.stop()

    def stop(self) -> None:
        """Any thread may call this. It does not wait."""
        self._is_stopped = True
        if not self._transport.is_inherited:
            self._transport.runtime.call_threadsafe(self._wake)

    async def open(
        self, is_ready: Callable[[], bool], timeout: float, *, optional: bool = False
    ) -> None:
        """Starts, and waits for the subscriber to be ready.

        Stops and raises if that fails, except that an optional stream outlasts an outage.
        """
        try:
            self.start()
            if await self.wait_for(is_ready, timeout):
                return
            if self.failure or self.has_ended():
                raise self.failure or closed_error()
            if not optional or not isinstance(self._last_problem, UnavailableError):
                raise self._last_problem
        except BaseException:
            self.stop()
            raise

    async def wait_for(self, is_ready: Callable[[], bool], timeout: float) -> bool:
        """Waits for as long as events keep arriving."""

        def is_decided() -> bool:
            return is_ready() or self.has_ended()

        while not is_decided() and now() < self._progress_at + timeout:
            await self.changed.wait_for(is_decided, self._progress_at + timeout)
        return is_ready()

    def _wake(self) -> None:
        if exchange := self._exchange:
            self._network.abort(exchange, "the watch was closed")
        self.changed.notify_all()

    async def _run(self) -> None:
        self._transport.stop_listeners.add(self._wake)
        try:
            await self._keep_connecting()
        except Exception as error:
            if not self.has_ended():
                self.failure = error
        finally:
            self._transport.stop_listeners.discard(self._wake)
            # Greenlets survive a fork. Their end in the child must not look like a close.
            if not self._transport.is_inherited:
                self.stop()
        if self.failure:
            await self._subscriber.on_failure(self.failure)

    async def _keep_connecting(self) -> None:
        while not self.has_ended():
            await self._try_each_endpoint()
            pause = backoff(self._rounds, first=0.1, longest=2)
            await self.changed.wait_for(self.has_ended, now() + pause)
            self._rounds += 1

    async def _try_each_endpoint(self) -> None:
        untried = self._transport.endpoints.copy()
        while untried and not self.has_ended():
            endpoint = healthiest(untried)
            untried.remove(endpoint)
            try:
                await self._follow(endpoint)
            except MALFORMED:
                await self._handle_error(_watch_error(endpoint, "the response is malformed"))
            except KvorumError as error:
                await self._handle_error(error)

    async def _handle_error(self, error: KvorumError) -> None:
        """Raises the error if it is final."""
        # A watch outlives its token, so only the rejection of a fresh one is final.
        needs_token = error.code == "unauthenticated" and not self._has_replaced_token
        is_temporary = isinstance(error, UnavailableError) or error.code == "too_many_failed_logins"
        is_refusal = isinstance(error, RejectedError) and (
            error.status in (401, 403) or error.code == "too_many_failed_logins"
        )
        if is_refusal and not needs_token and await self._subscriber.on_refusal(error):
            return
        if not needs_token and not is_temporary:
            raise error
        # After a stale event, the node has already said why it disconnects.
        if not self._stale_in_a_row:
            await self._deliver(WatchEvent("stale", problem=error))
        if needs_token:
            deadline = now() + self._transport.settings.timeout
            await self._transport.token.replace(self._token, deadline)
            self._has_replaced_token = now() < deadline

    async def _follow(self, endpoint: Endpoint) -> None:
        self._stale_in_a_row = 0
        self._token = await self._transport.token.get(now() + self._transport.settings.timeout)
        exchange = self._exchange = self._create_exchange(endpoint)
        health = WatchHealth(endpoint)
        try:
            self._monitor.add(exchange, health)
            self._network.start(exchange)
            await self._read_head(exchange)
            await self._read_events(exchange, health)
        finally:
            self._monitor.remove(exchange)
            self._network.release(exchange)

    def _create_exchange(self, endpoint: Endpoint) -> Exchange:
        path = self._path
        headers = self._headers.copy()
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        if self._last_id:
            headers["Last-Event-ID"] = self._last_id
        elif self._wants_state:
            path += "&state=true"
        return Exchange(endpoint, path, headers, on_head=self._transport.read_head)

    async def _read_head(self, exchange: Exchange) -> None:
        """Raises unless an event stream begins."""
        timeout = self._transport.settings.timeout
        limit = self._transport.settings.max_answer_bytes
        await self._receive(exchange, until=lambda: exchange.status, timeout=timeout)
        content_type = exchange.headers.get(b"content-type", b"").lower()
        if exchange.status == 200 and content_type.startswith(b"text/event-stream"):
            return
        await self._receive(
            exchange,
            until=lambda: exchange.is_complete or len(exchange.body) > limit,
            timeout=timeout,
        )
        if len(exchange.body) > limit:
            raise too_large_error("A response", limit)
        raise error_of_response(exchange.status, exchange.body, is_write=False)

    async def _read_events(self, exchange: Exchange, health: WatchHealth) -> None:
        parser = EventParser(self._transport.settings.max_answer_bytes)
        while self._stale_in_a_row < _MAX_STALE_IN_A_ROW:
            await self._receive(exchange, until=lambda: exchange.body, timeout=HEARTBEAT_TIMEOUT)
            chunk = bytes(exchange.body)
            exchange.body.clear()
            for name, data, event_id in parser.add(chunk):
                if name == "synced":
                    health.record_sync()
                if name == "loading":
                    self._note_progress()
                elif event := decode_event(name, data, event_id):
                    await self._deliver(event)

    async def _receive(
        self, exchange: Exchange, *, until: Callable[[], object], timeout: float
    ) -> None:
        deadline = now() + timeout
        while not until():
            if self.has_ended():
                raise closed_error()
            if exchange.has_ended:
                raise _watch_error(exchange.endpoint, exchange.error or "the node ended the stream")
            if now() >= deadline:
                raise _watch_error(
                    exchange.endpoint,
                    "no heartbeat. Check that the node is running, "
                    "and that no proxy buffers the stream",
                )
            await self._network.wait([exchange], deadline - now())

    async def _deliver(self, event: WatchEvent) -> None:
        if self.has_ended():
            raise closed_error()
        if event.problem:
            self._stale_in_a_row += 1
            # A node's refusal says more than a failure to reach another node.
            if event.problem.status or not self._last_problem.status:
                self._last_problem = event.problem
        else:
            self._note_progress()
        if event.type == "synced":
            self._rounds = 0
            self._has_replaced_token = False
        self._last_id = event.id or self._last_id
        await self._subscriber.on_event(event)

    def _note_progress(self) -> None:
        self._stale_in_a_row = 0
        self._progress_at = now()


def _watch_error(endpoint: Endpoint, reason: str) -> UnavailableError:
    return UnavailableError(f"The watch on {endpoint.url} failed: {reason}")


def _address_of_key(key: str) -> tuple[str, dict[str, str]]:
    """A key's path, and the header by which a node notices that a proxy has rewritten it."""
    return f"/kv/{_escape(key)}", {"X-Kvorum-Key-Checksum": f"{zlib.crc32(key.encode()):08x}"}


def _escape(key: str) -> str:
    # An escaped dot keeps proxies from taking the key ".." for a parent path.
    return quote(key, safe="").replace(".", "%2E")
