"""What the calls, watches and locks of one client share: connections, probes, the cluster's time and background tasks."""

from __future__ import annotations

import asyncio
import ssl
from collections.abc import AsyncIterator, Coroutine, Iterator
from contextlib import contextmanager, suppress
from typing import Any, TypeVar

import httpx

from ._credentials import Token
from ._endpoints import Endpoint
from ._errors import RejectedError, UnavailableError, closed
from ._queues import Queues
from ._time import now
from ._writes import WriteIds

T = TypeVar("T")


class Broken(Exception):
    """A request got no complete response."""


def cancel(task: asyncio.Task[Any]) -> None:
    """Cancels until the task has ended, because the HTTP library can swallow a cancellation while it connects."""
    if task.cancel():
        task.get_loop().call_later(0.1, cancel, task)


class Transport:
    def __init__(self, endpoints: list[Endpoint], token: Token, tls: ssl.SSLContext, timeout: float, connect_timeout: float,
                 connections: int, wait_queue: int, retry_writes: bool, max_answer_bytes: int) -> None:
        self.endpoints, self.token, self.tls = endpoints, token, tls
        self.timeout, self.connect_timeout = timeout, connect_timeout
        self.connections, self.wait_queue = connections, wait_queue
        self.retry_writes, self.max_answer_bytes = retry_writes, max_answer_bytes
        self.ids = WriteIds()
        self.slots, self.lock_waiters = Queues(connections), Queues()
        # For each lock that was released just now: since when this client has kept it busy, and when it released it.
        self.busy_locks: dict[str, tuple[float, float]] = {}
        # A closed client takes no new calls, and a stopped one sends nothing more for those in flight.
        self.closed = self.stopped = False
        self._calls: set[asyncio.Future[None]] = set()
        # httpx's own pool looks at every connection for each request, so each connection gets a pool of one.
        self.idle: dict[Endpoint, list[httpx.AsyncHTTPTransport]] = {endpoint: [] for endpoint in endpoints}
        self._retry_budget = 10.0
        self._tasks: set[asyncio.Task[Any]] = set()
        self._loop: asyncio.AbstractEventLoop | None = None

    def check_open(self) -> None:
        self._loop = self._loop or asyncio.get_running_loop()
        if self._loop is not asyncio.get_running_loop():
            raise RuntimeError("An AsyncKvorum belongs to the event loop of its first call. Create one for each loop")
        if self.closed:
            raise closed()

    @contextmanager
    def in_flight(self, urgent: bool = False) -> Iterator[None]:
        """Admits a call of the application, which may make several requests. close() waits for it."""
        self.check_open()
        if not urgent and len(self._calls) >= self.connections + self.wait_queue:
            raise UnavailableError("The request was not sent, because too many calls are waiting. Use batch(), or increase wait_queue")
        self._calls.add(ended := asyncio.get_running_loop().create_future())
        try:
            yield
        finally:
            self._calls.remove(ended)
            ended.set_result(None)

    def spawn(self, work: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        """Starts a task that ends with the client at the latest."""
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        # Nobody asks for the failure of an abandoned task, which asyncio would log.
        task.add_done_callback(lambda _: task.cancelled() or task.exception())
        return task

    def called(self) -> None:
        """Ten calls earn one retry, so that retries cannot multiply an overload."""
        self._retry_budget = min(10, self._retry_budget + 0.1)
        self.probe_unhealthy()

    def may_retry(self) -> bool:
        allowed = self._retry_budget >= 1
        self._retry_budget -= allowed
        return allowed

    async def probe(self, endpoint: Endpoint, patience: float | None = None) -> None:
        """Any response will do, because not every proxy forwards probes. A server error comes from a proxy whose node is gone."""
        exchange = Exchange(self, endpoint)
        await exchange.fetch("/health/live", {}, patience=patience)
        endpoint.says_sick |= exchange.status >= 500

    def probe_unhealthy(self) -> None:
        for endpoint in self.endpoints:
            if endpoint.silent or endpoint.says_sick:
                self._probe_soon(endpoint, 1)

    def suspect(self, endpoint: Endpoint, interval: float) -> None:
        """To be called again and again while somebody waits for the endpoint.

        It counts as silent as soon as another one responds while its probe is overdue. A slow cluster or client does not cause that.
        """
        self._probe_soon(endpoint, interval)
        overdue_at = endpoint.probed_at + endpoint.patience() / 2
        if endpoint.probing and endpoint.heard_at < endpoint.probed_at and now() > overdue_at:
            for witness in sorted((other for other in self.endpoints if other is not endpoint), key=Endpoint.rank)[:2]:
                self._probe_soon(witness, interval)
                endpoint.silent |= witness.heard_at > overdue_at

    def _probe_soon(self, endpoint: Endpoint, interval: float) -> None:
        if not endpoint.probing and now() - endpoint.probed_at >= interval:
            endpoint.probing, endpoint.probed_at = True, now()
            probe = self.spawn(self.probe(endpoint, max(self.connect_timeout, endpoint.patience())))
            probe.add_done_callback(lambda _: setattr(endpoint, "probing", False))

    async def close(self) -> None:
        self.closed = True
        if self._calls:
            await asyncio.wait(self._calls, timeout=self.timeout)
        self.stopped = True
        while self._tasks:
            for task in self._tasks:
                cancel(task)
            await asyncio.wait(self._tasks)
        for idle in self.idle.values():
            while idle:
                await idle.pop().aclose()


class Exchange:
    """One request and its response, which may hold several results. Without a body it is a GET, and with one a POST."""

    def __init__(self, transport: Transport, endpoint: Endpoint, results: int = 1) -> None:
        self._transport, self.endpoint, self._results = transport, endpoint, results
        self.sent = self.aborted = self._complete = False
        self.active_at = now()
        self.status = 0
        self.content_type = ""
        self._connection: httpx.AsyncHTTPTransport | None = None
        self._chunks: AsyncIterator[bytes]
        self._tcp_stream: Any = None

    async def fetch(self, path: str, headers: dict[str, str], body: bytes | None = None, patience: float | None = None) -> bytes:
        try:
            await self.open(path, headers, body, patience)
            return await self.read_all()
        finally:
            await self.close()

    async def open(self, path: str, headers: dict[str, str], body: bytes | None = None, patience: float | None = None) -> None:
        transport, idle = self._transport, self._transport.idle[self.endpoint]
        # Nodes close a connection that has been idle for a minute, and no write should be sent at just that moment.
        self._connection = idle.pop() if idle else httpx.AsyncHTTPTransport(verify=transport.tls, limits=httpx.Limits(keepalive_expiry=20))
        extensions = {"timeout": {"connect": transport.connect_timeout, "read": patience}, "trace": self._trace}
        request = httpx.Request("POST" if body else "GET", self.endpoint.url + path, headers=headers, content=body, extensions=extensions)
        self.sent = True
        self.active_at = sent_at = now()
        response = await self._heard(self._connection.handle_async_request(request))
        self.status, self.content_type = response.status_code, response.headers.get("Content-Type", "").lower()
        self._chunks = response.aiter_raw()
        self.endpoint.says_sick = "X-Kvorum-Sick" in response.headers
        if (time := response.headers.get("X-Kvorum-Time", "")).isdecimal():
            transport.ids.hear(int(time), sent_at)
        elif self.status == 200 and "X-Request-Id" in response.headers and not self.endpoint.says_sick:
            # A healthy node that tells no time accepts no ids.
            transport.ids.knows_time = False
        if self.status == 401:
            transport.token.rejected()

    async def _trace(self, step: str, details: dict[str, Any]) -> None:
        if step.endswith("connect_tcp.started"):
            self.sent = False
        elif step.endswith("connect_tcp.complete"):
            self._tcp_stream = details["return_value"]
        elif step.endswith("start_tls.failed"):
            # The HTTP library leaves the socket open if the handshake is cancelled.
            await self._tcp_stream.aclose()
        elif step.endswith("send_request_headers.started"):
            # The call may already have reported that nothing was sent.
            if self.aborted:
                raise asyncio.CancelledError
            self.sent = True

    async def read(self) -> bytes:
        """The next piece of the response's body, which is empty at its end."""
        chunk = await self._heard(self._next_chunk())
        self._complete = not chunk
        return chunk

    async def _next_chunk(self) -> bytes:
        async for chunk in self._chunks:
            if chunk:
                return chunk
        return b""

    async def read_all(self) -> bytes:
        body = bytearray()
        while chunk := await self.read():
            body += chunk
            if len(body) > self._results * self._transport.max_answer_bytes:
                raise too_large("A response", self._transport.max_answer_bytes)
        return bytes(body)

    async def _heard(self, step: Coroutine[Any, Any, T]) -> T:
        try:
            result = await step
        except (httpx.HTTPError, OSError) as failure:
            self.endpoint.silent = True
            what = "no response" if self.sent else "no connection"
            raise Broken(f"{what} ({str(failure) or type(failure).__name__})") from None
        self.active_at = now()
        self.endpoint.heard()
        return result

    async def close(self) -> None:
        idle = self._transport.idle[self.endpoint]
        if self._connection and self._complete and len(idle) <= self._transport.connections:
            idle.append(self._connection)
        elif self._connection:
            with suppress(httpx.HTTPError, OSError):
                await self._connection.aclose()


def too_large(what: str, limit: int) -> RejectedError:
    return RejectedError(f"{what} exceeds the client's limit of {limit} bytes. Increase max_answer_bytes", {"code": "too_large"})
