"""One attempt at one endpoint: the probe that may precede it, its request, and its results.

Operations always travel as a batch, even alone. No proxy rewrites a key in a body, or repeats a
POST.
"""

import math

from ._endpoints import Endpoint
from ._errors import (
    MALFORMED,
    KvorumError,
    UnavailableError,
    UnknownOutcomeError,
    changed_value_error,
    error_of_response,
    too_large_error,
)
from ._http import Exchange
from ._request import Request
from ._results import DETACHED_TYPE, Line, ResultReader
from ._time import now
from ._transport import Transport
from ._writes import REFUSED_ID_CODES, is_unrepeatable

# A smaller request says nothing about the bandwidth.
LARGE_BYTES = 4096
# The duration of a larger exchange says more about the network than about the node.
_MAX_SAMPLED_BYTES = 16_000
# A larger request may not be fully sent when its callers give up. Sending the rest would slow later
# calls.
_MAX_ABANDONED_BYTES = 16_000
_WINDOW_PER_ITEM = 0.002
# A node that told no time is asked again after this many seconds of silence.
_TIME_PROBE_INTERVAL = 5
_BATCH_HEADERS = {
    "Content-Type": "application/x-ndjson",
    "Accept": "application/x-ndjson",
    "X-Kvorum-Buffer": "true",
}


class Attempt:
    # Whether a failure has left a write pending. Reads behind it may then have missed it.
    _has_pending_write = False
    # The exchange that the network has fully started. An interrupt can leave it behind `exchange`.
    _started: Exchange | None = None
    # Whether the transport has taken the exchange over, and will release it.
    _is_abandoned = False
    # Whether a write without an id was sent. Only closing its connection keeps it from undoing a
    # later write.
    _lacks_id = False
    _has_failed = False
    _has_repeated_probe = False
    # None until the response to the batch begins.
    _results: ResultReader | None = None

    def __init__(
        self,
        transport: Transport,
        endpoint: Endpoint,
        requests: list[Request],
        *,
        headers: dict[str, str],
        upload_time: float,
        alternatives: list[Endpoint],
    ) -> None:
        self._transport = transport
        self._network = transport.runtime.network
        self.endpoint = endpoint
        self._requests = requests
        self._headers = headers
        self._upload_time = upload_time
        self._alternatives = alternatives
        # The seconds for which a node may hold a queued insert. It answers a repeat at once.
        self.hold_time = 0.0
        if (queue := requests[0].queue) and not requests[0].is_in_doubt():
            self.hold_time = queue.hold_time()
        # The requests without a result, by their number in the batch.
        self._unanswered = dict(enumerate(requests, start=1))
        self._sent_bytes = 0
        self._max_bytes = transport.settings.max_answer_bytes

        self.has_ended = False
        # Why requests need another attempt.
        self.errors: list[KvorumError] = []
        # A rejection of the whole batch that a new token or a smaller batch may remedy.
        self.rejection: KvorumError | None = None
        self._was_unresponsive = endpoint.is_unresponsive
        self._probes_by_batch = endpoint.probes_by_batch
        self._is_probing = self._needs_probe()
        self.exchange = self._create_exchange()

    @property
    def is_sent(self) -> bool:
        return not self._is_probing and self.exchange.is_sent

    @property
    def has_reached_node(self) -> bool:
        """An endpoint that hangs up twice in a row is as far out of reach as one that refuses."""
        return self.is_sent and not (self._was_unresponsive and self.endpoint.is_unresponsive)

    def start(self) -> None:
        for request in self._requests:
            request.failures.setdefault(self.endpoint.url, "no response in time")
        self._network.start(self.exchange)
        self._started = self.exchange

    def close(self) -> None:
        self.has_ended = True
        if not self._is_abandoned:
            self._network.release(self.exchange)

    def count_failure(self, given_up_after: float = math.inf) -> None:
        """Counts against the endpoint, once."""
        self._switch_probe()
        if not self._has_failed:
            self.endpoint.record_failure(given_up_after)
        self._has_failed = True

    def abandon(self) -> None:
        """Like close(), when the callers have stopped waiting for a response."""
        # Only hanging up takes an insert out of its queue, and its silence is no failure.
        is_held = self.hold_time > 0 and self.is_sent
        if not self.has_ended and self._started is self.exchange and not is_held:
            self.count_failure(now() - self.exchange.active_at)
            if self.exchange.is_resolving:
                for request in self._requests:
                    request.failures[self.endpoint.url] = "the name lookup has not finished"
            if not self._lacks_id and self._sent_bytes <= _MAX_ABANDONED_BYTES:
                self.has_ended = self._is_abandoned = True
                self._transport.abandon(self.exchange)
        self.close()

    def advance(self, *, is_hedged: bool) -> None:
        """Processes what has arrived. `is_hedged` says whether other attempts are open."""
        exchange = self.exchange
        if self._is_probing:
            self._read_probe()
        elif exchange.status == 200:
            try:
                self._read_results(is_hedged)
            except MALFORMED:
                self._fail_as_malformed()
        elif len(exchange.body) > self._max_bytes:
            self._fail_as_too_large()
        elif exchange.is_complete:
            self._read_error()
        if exchange.error and exchange is self.exchange and not self.has_ended:
            self._fail_unanswered(UnavailableError(exchange.error))

    def _needs_probe(self) -> bool:
        """A write needs the cluster's time, and would have an unknown outcome at a frozen node."""
        endpoint = self.endpoint
        if self._transport.ids.knows_time and not endpoint.is_unresponsive:
            return False
        if not any(each.write for each in self._requests):
            return False
        is_quiet = now() - endpoint.heard_at > _TIME_PROBE_INTERVAL
        return endpoint.is_unresponsive or endpoint.is_sick or is_quiet

    def _switch_probe(self) -> None:
        """After a probe without a response, the next one is of the other kind."""
        if self._is_probing and self.exchange.is_sent and not self.exchange.status:
            self.endpoint.probes_by_batch = not self._probes_by_batch

    def _read_probe(self) -> None:
        """A proxy may drop /health/live, and a mock may fail at an empty batch. Either will do."""
        endpoint, probe = self.endpoint, self.exchange
        probe.body.clear()
        if probe.error and probe.is_sent and not self._has_repeated_probe:
            self._switch_probe()
            self._probes_by_batch = not self._probes_by_batch
            self._has_repeated_probe = True
        elif not probe.is_complete:
            return
        elif endpoint.is_sick and any(each.is_better_than(endpoint) for each in self._alternatives):
            self._fail_unanswered(UnavailableError("the node is unhealthy"))
            return
        self._network.release(probe)
        self._is_probing = not probe.is_complete
        self.exchange = self._create_exchange()
        self._network.start(self.exchange)
        self._started = self.exchange

    def _create_exchange(self) -> Exchange:
        if self._is_probing:
            batch_headers = self._headers | _BATCH_HEADERS if self._probes_by_batch else None
            return self._transport.create_probe(self.endpoint, batch_headers)
        on_head = self._transport.read_head
        if path := self._requests[0].path:
            return Exchange(self.endpoint, path, self._headers, on_head=on_head)
        headers = self._headers | _BATCH_HEADERS
        if self._transport.accepts_detached:
            headers["Accept"] += f", {DETACHED_TYPE}"
        if queue := self._requests[0].queue:
            headers |= queue.headers()
        if len(self._requests) > 1:
            # A slow item must not hold up the results of the others.
            headers["X-Kvorum-Order"] = "any"
        return Exchange(self.endpoint, "/kv", headers, on_head=on_head, build_body=self._build_body)

    def _build_body(self) -> bytes:
        # A node chooses the timestamp only when it has the whole value.
        window = self.endpoint.response_time() + self._upload_time
        window += _WINDOW_PER_ITEM * len(self._requests)
        with self._transport.mutex:
            return self._serialize(window)

    def _serialize(self, window: float) -> bytes:
        requests = [request for request in self._requests if request.can_send()]
        self._unanswered = dict(enumerate(requests, start=1))
        body = b"".join([request.serialize(self, window) for request in requests])
        self._lacks_id = any(each.write and not each.write.has_id for each in requests)
        self._sent_bytes = len(body)
        return body

    def _read_results(self, is_hedged: bool) -> None:
        """The last result waits for the response's end, so that the connection can be reused."""
        exchange = self.exchange
        results = self._results = self._results or ResultReader(
            exchange.body,
            count=len(self._unanswered),
            max_bytes=self._max_bytes,
            is_detached=DETACHED_TYPE.encode() in exchange.headers.get(b"content-type", b""),
        )
        for line in results.read_all_but_last():
            self._read_result(line, is_hedged)
        if results.is_last_too_large:
            self._fail_as_too_large()
            return
        if not exchange.is_complete:
            return
        last = results.read_last() if self._unanswered else None
        self._record_duration()
        # A caller that the result wakes should find this connection in the pool.
        self.close()
        if last:
            self._read_result(last, is_hedged)
        if results.dropped:
            self._fail_as_too_large()

    def _fail_as_malformed(self) -> None:
        if not self._requests[0].path:
            self._transport.accepts_detached = False
        if self._results and self._results.is_in_value:
            self._fail_unanswered(changed_value_error())
        else:
            self._read_error()

    def _fail_as_too_large(self) -> None:
        self._fail_unanswered(too_large_error("A response", self._max_bytes))

    def _read_result(self, line: Line, is_hedged: bool) -> None:
        position, document, text = line
        number = document.get("item") or position
        request = self._unanswered[number]
        result = request.parse(document)
        if self._has_pending_write and not request.write:
            del self._unanswered[number]
            return
        request.was_run = True
        if not isinstance(result, KvorumError):
            if request.path:
                request.is_partial |= self.exchange.headers.get(b"x-kvorum-partial") == b"true"
            request.record_success(self, result, text)
        elif is_hedged and is_unrepeatable(result):
            request.replay_failure = result
        else:
            self._record_failure(request, result)
        del self._unanswered[number]

    def _record_duration(self) -> None:
        exchange = self.exchange
        if self.hold_time:
            return
        if self._sent_bytes >= LARGE_BYTES:
            self._transport.last_upload_seconds = exchange.responded_at - exchange.sent_at
        if self._sent_bytes and self._sent_bytes + exchange.received_bytes < _MAX_SAMPLED_BYTES:
            self.endpoint.record_latency(now() - exchange.sent_at)

    def _read_error(self) -> None:
        """Reads a response that speaks for the whole batch."""
        status = self.exchange.status
        for request in self._unanswered.values():
            error = error_of_response(status, self.exchange.body, is_write=bool(request.write))
            if self._can_remedy(error):
                self.rejection = error
                request.record_refusal(self)
            else:
                self._record_failure(request, error)
        self.close()

    def _can_remedy(self, error: KvorumError) -> bool:
        if error.code == "unauthenticated":
            return self._transport.token.is_refreshable
        return error.status == 413 and len(self._unanswered) > 1

    def _fail_unanswered(self, error: KvorumError) -> None:
        for request in self._unanswered.values():
            is_unknown = request.write and self.is_sent
            self._record_failure(request, UnknownOutcomeError(str(error)) if is_unknown else error)
        self.close()

    def _record_failure(self, request: Request, error: KvorumError) -> None:
        is_outage = isinstance(error, (UnavailableError, UnknownOutcomeError))
        if is_outage and error.code not in REFUSED_ID_CODES:
            self.count_failure()
        request.record_failure(self, self.endpoint.url, error, is_sent=self.is_sent)
        if not request.has_ended():
            self.errors.append(error)
            if request.write:
                self._has_pending_write = True
