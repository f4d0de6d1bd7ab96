"""What all requests of a client share: the nodes' health, the token and the cluster's time."""

import itertools
import math
import os
from collections.abc import Callable
from contextlib import suppress
from weakref import WeakSet

from ._endpoints import Endpoint
from ._errors import RejectedError
from ._http import Exchange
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
_SUSPECT_PROBE_INTERVAL = 0.25
_MAX_ABANDONED = 64
# In multiples of an endpoint's response time: when an attempt is overdue, and for how long an
# abandoned one stays open.
OVERDUE = 2.5
_ABANDONED_LIFETIME = 5
_PROBE_PATH = "/health/live"


class Transport:
    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.settings = settings
        self.runtime = runtime
        self.resolved_at = runtime.network.resolved_at
        self.endpoints = [Endpoint(url) for url in settings.urls]
        self.token = Token(runtime, settings.token, settings.token_supplier)
        # Guards the ids, the requests and the queues. Nobody waits while holding it.
        self.mutex = create_mutex()
        self.ids = WriteIds()
        self.last_upload_seconds = 0.0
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
        self.probe_unhealthy()

    def may_retry(self) -> bool:
        """Takes one retry from the budget, if there is one."""
        if self._retry_budget < 1:
            return False
        self._retry_budget -= 1
        return True

    def read_head(self, exchange: Exchange) -> None:
        """Learns the node's health and the cluster's time from the headers of any response."""
        headers = exchange.headers
        is_sick = b"x-kvorum-sick" in headers
        exchange.endpoint.is_sick = is_sick
        cluster_time = headers.get(b"x-kvorum-time", b"")
        if cluster_time.isdigit() and len(cluster_time) < 20:
            with self.mutex:
                self.ids.hear(int(cluster_time), exchange.sent_at)
        elif exchange.status == 200 and b"x-request-id" in headers and not is_sick:
            # A healthy node that tells no time accepts no ids.
            self.ids.knows_time = False

    def create_probe(self, endpoint: Endpoint) -> Exchange:
        return Exchange(endpoint, _PROBE_PATH, {}, on_head=self._read_probe_head)

    def _read_probe_head(self, probe: Exchange) -> None:
        self.read_head(probe)
        # Any other response will do, because not every proxy forwards probes.
        if probe.status >= 500:
            probe.endpoint.is_sick = True

    def probe_unhealthy(self) -> None:
        for endpoint in self.endpoints:
            if endpoint.is_unresponsive or endpoint.is_sick:
                self._probe_if_due(endpoint, _RECOVERY_PROBE_INTERVAL)
            elif endpoint.is_suspect:
                self._probe_if_due(endpoint, _RECOVERY_PROBE_INTERVAL, is_lenient=True)

    def suspect(
        self,
        endpoint: Endpoint,
        *,
        probe_interval: float = _SUSPECT_PROBE_INTERVAL,
        is_lenient: bool = False,
    ) -> None:
        """To be called again and again while somebody waits for the endpoint.

        It counts as unresponsive as soon as another one responds while its probe is overdue.
        A slow cluster or a slow client does not cause that.
        """
        self._probe_if_due(endpoint, probe_interval, is_lenient=is_lenient)
        overdue_at = endpoint.probed_at + endpoint.response_time() / 2
        is_overdue = overdue_at < now() < endpoint.probing_until
        if not is_overdue or endpoint.heard_at >= endpoint.probed_at:
            return
        others = [other for other in self.endpoints if other is not endpoint]
        for other in sorted(others, key=Endpoint.health)[:2]:
            self._probe_if_due(other, probe_interval, is_lenient=is_lenient)
            if other.heard_at > overdue_at and endpoint.heard_at < endpoint.probed_at:
                endpoint.is_unresponsive = True

    def abandon(self, exchange: Exchange) -> None:
        """Takes over an exchange whose callers have timed out or were cancelled.

        Callers with short deadlines never wait long enough to tell a silent node from a slow one.
        So the wait goes on without them: silence counts against the endpoint as it would in a
        call, and a late response returns the connection to the pool.
        """

        def keeps_waiting() -> bool:
            exchange.body.clear()
            # A proxy's 504 is no sign of life, although it has ended the silence.
            content_type = exchange.headers.get(b"content-type", b"")
            if exchange.status >= 500 and not content_type.startswith(b"application/problem+json"):
                endpoint.is_sick = True
            if exchange.has_ended or self.is_stopped or now() >= deadline:
                self._abandoned.discard(exchange)
                return False
            silence = now() - exchange.active_at
            if silence >= endpoint.response_time() / 2:
                self.suspect(endpoint, is_lenient=True)
            if silence >= OVERDUE * endpoint.response_time():
                endpoint.avoid()
            return True

        endpoint = exchange.endpoint
        deadline = exchange.active_at + _ABANDONED_LIFETIME * endpoint.response_time()
        if len(self._abandoned) >= _MAX_ABANDONED or exchange.has_ended or self.is_stopped:
            self.runtime.network.release(exchange)
            return
        if not exchange.is_sent:
            exchange.replace_with_get(_PROBE_PATH)
            exchange.is_lenient = True
        self._abandoned.add(exchange)
        self.runtime.drain(exchange, keeps_waiting)

    def _probe_if_due(
        self, endpoint: Endpoint, interval: float, *, is_lenient: bool = False
    ) -> None:
        timeout = max(self.settings.connect_timeout, endpoint.response_time())
        with self.mutex:
            if now() < max(endpoint.probing_until, endpoint.probed_at + interval):
                return
            endpoint.probed_at = now()
            endpoint.probing_until = now() + self.settings.connect_timeout + timeout
        self.runtime.spawn(lambda: self._probe(endpoint, timeout, is_lenient), name="kvorum-probe")

    async def _probe(self, endpoint: Endpoint, timeout: float, is_lenient: bool) -> None:
        network = self.runtime.network
        probe = self.create_probe(endpoint)
        probe.is_lenient = is_lenient
        try:
            with suppress(RejectedError):
                network.start(probe)
                await self._await_probe(probe, timeout)
        finally:
            network.release(probe)
            endpoint.probing_until = -math.inf

    async def _await_probe(self, probe: Exchange, timeout: float) -> None:
        while not probe.has_ended:
            deadline = probe.sent_at + timeout if probe.is_sent else now() + timeout
            await self.runtime.network.wait([probe], deadline - now())
            probe.body.clear()
            if probe.is_sent and now() >= probe.sent_at + timeout:
                probe.is_lenient = False
                probe.fail("timed out")
            elif probe.is_resolving and now() >= probe.active_at + timeout:
                probe.fail("the name lookup timed out")
