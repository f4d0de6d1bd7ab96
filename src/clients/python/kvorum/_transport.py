"""What all requests of a client share: the nodes' health, the token and the cluster's time."""

import itertools
import os
from collections.abc import Callable
from contextlib import suppress
from weakref import WeakSet

from ._endpoints import Endpoint, create_endpoints
from ._errors import RejectedError
from ._http import PROBE_PATH, Exchange
from ._mutex import create_mutex
from ._runtime import Runtime
from ._settings import Settings
from ._time import now
from ._token import Token
from ._writes import WriteIds

# Ten calls earn one retry, so that retries cannot multiply an overload.
_RETRIES_PER_CALL = 0.1
_MAX_RETRY_BUDGET = 10.0
_RECOVERY_PROBE_INTERVAL = 1
_MAX_ABANDONED = 64
# An attempt is overdue after this many times its endpoint's response time.
OVERDUE = 2.5


class Transport:
    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.settings = settings
        self.runtime = runtime
        self.resolved_at = runtime.network.resolved_at
        self.endpoints = create_endpoints(settings.urls)
        self.token = Token(runtime, settings.token, settings.token_supplier)
        # Guards the ids, the requests and the queues. Nobody waits while holding it.
        self.mutex = create_mutex()
        self.ids = WriteIds()
        self.last_upload_seconds = 0.0
        # Until a batch's response arrives damaged, as behind a proxy that passes only text.
        self.accepts_detached = True
        self.stop_listeners: set[Callable[[], None]] = set()
        # The exchanges that outlive their calls. One that gets no thread leaves by itself.
        self._abandoned: WeakSet[Exchange] = WeakSet()
        self._is_stopped = False
        self._process = os.getpid()
        self._retry_budget = _MAX_RETRY_BUDGET
        self._request_ids = itertools.count(int.from_bytes(os.urandom(8), "big"))

    @property
    def is_inherited(self) -> bool:
        """Whether this is the copy in a forked child."""
        return self._process != os.getpid()

    @property
    def is_stopped(self) -> bool:
        return self._is_stopped or self._process != os.getpid()

    def stop(self) -> None:
        """Tells all calls and background work to end, without waiting for them."""
        self._is_stopped = True
        for listener in self.stop_listeners.copy():
            listener()
        self.runtime.network.close()

    def next_request_id(self) -> str:
        return f"{next(self._request_ids):016x}"

    def record_call(self) -> None:
        self._retry_budget = min(_MAX_RETRY_BUDGET, self._retry_budget + _RETRIES_PER_CALL)

    def may_retry(self) -> bool:
        """Takes one retry from the budget, if there is one."""
        if self._retry_budget < 1:
            return False
        self._retry_budget -= 1
        return True

    def read_head(self, exchange: Exchange) -> None:
        """Learns the node's health and the cluster's time from the headers of any response."""
        endpoint, status, headers = exchange.endpoint, exchange.status, exchange.headers
        says_sick = b"x-kvorum-sick" in headers
        endpoint.record_response(
            status, says_sick=says_sick, sent_at=exchange.sent_at, is_probe=exchange.is_probe
        )
        if (says_sick or status >= 500) and endpoint.try_reconnect():
            exchange.discard_connection()
        cluster_time = headers.get(b"x-kvorum-time", b"")
        if cluster_time.isdigit() and len(cluster_time) < 20:
            with self.mutex:
                self.ids.hear(int(cluster_time), exchange.sent_at)
        elif status == 200 and b"x-request-id" in headers and not says_sick:
            # A healthy node that tells no time accepts no ids.
            self.ids.knows_time = False

    def create_probe(self, endpoint: Endpoint, batch_headers: dict[str, str] | None) -> Exchange:
        """With headers, the probe is an empty batch. Any response will do."""
        if batch_headers:
            probe = Exchange(
                endpoint, "/kv", batch_headers, on_head=self.read_head, build_body=bytes
            )
        else:
            probe = Exchange(endpoint, PROBE_PATH, {}, on_head=self.read_head)
        probe.is_probe = True
        return probe

    def probe_unhealthy(self) -> None:
        for endpoint in self.endpoints:
            if endpoint.needs_recovery_probe():
                self._probe_if_due(endpoint, _RECOVERY_PROBE_INTERVAL)

    def review_silence(self, endpoint: Endpoint, *, probe_interval: float) -> None:
        """To be called again and again while somebody waits for the endpoint."""
        for each in endpoint.review_silence():
            self._probe_if_due(each, probe_interval)

    def abandon(self, exchange: Exchange) -> None:
        """Takes over an exchange whose callers have timed out or were cancelled.

        Most stay open until they end or are overdue, so that a late response returns the
        connection to the pool.
        """

        def keeps_waiting() -> bool:
            exchange.body.clear()
            if exchange.has_ended or self.is_stopped or now() >= deadline:
                self._abandoned.discard(exchange)
                return False
            return True

        endpoint = exchange.endpoint
        deadline = exchange.active_at + OVERDUE * endpoint.response_time()
        is_useless = len(self._abandoned) >= _MAX_ABANDONED or exchange.has_ended or self.is_stopped
        if is_useless or (exchange.is_sent and endpoint.try_reconnect()):
            self.runtime.network.release(exchange)
            return
        if not exchange.is_sent:
            exchange.replace_with_probe()
            # A handshake can take several round trips.
            deadline += OVERDUE * endpoint.response_time()
        self._abandoned.add(exchange)
        self.runtime.drain(exchange, keeps_waiting)

    def _probe_if_due(self, endpoint: Endpoint, interval: float) -> None:
        timeout = max(self.settings.connect_timeout, endpoint.response_time())
        with self.mutex:
            if not endpoint.begin_probe(interval, longest=self.settings.connect_timeout + timeout):
                return
        self.runtime.spawn(lambda: self._probe(endpoint, timeout), name="kvorum-probe")

    async def _probe(self, endpoint: Endpoint, timeout: float) -> None:
        network = self.runtime.network
        probe = self.create_probe(endpoint, None)
        try:
            with suppress(RejectedError):
                network.start(probe)
                await self._await_probe(probe, timeout)
        finally:
            network.release(probe)
            endpoint.end_probe(is_answered=probe.status != 0)

    async def _await_probe(self, probe: Exchange, timeout: float) -> None:
        while not probe.has_ended:
            deadline = probe.sent_at + timeout if probe.is_sent else now() + timeout
            await self.runtime.network.wait([probe], deadline - now())
            probe.body.clear()
            if probe.is_sent and now() >= probe.sent_at + timeout:
                probe.fail("timed out")
            elif probe.is_resolving and now() >= probe.active_at + timeout:
                probe.fail("the name lookup timed out")
