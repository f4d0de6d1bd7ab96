"""The retry loop of one call: where and when it makes an attempt. Whether a write may be repeated is up to its Write.

1. A failed attempt is followed by one at the next endpoint. When all have been tried, another round begins after a pause, provided that
   a write is in doubt or the refusal may pass.
2. An attempt that is overdue, or whose endpoint turns unhealthy, is hedged: the next one begins while it stays open.
3. An endpoint is avoided if it refused or delayed a call that another one then served, or kept one waiting until its deadline.

Operations on keys always travel as a batch, even alone. No URL library or proxy rewrites a key in a body, and proxies do not repeat a POST.
"""

import asyncio
import json
import secrets
from contextlib import suppress

from ._endpoints import Endpoint, best
from ._errors import Json, KvorumError, RejectedError, UnavailableError, UnknownOutcomeError, closed, failure_of, is_problem, proxy_failure
from ._operations import Entry, Operation, to_json
from ._queues import Turn
from ._time import backoff, now
from ._transport import Broken, Exchange, Transport, cancel
from ._writes import MAX_REFUSED_IDS, REFUSED_ID, Write, is_unrepeatable

_MAX_OPEN_ATTEMPTS = 3
_MAX_UNKNOWN_OUTCOMES = 5
# In bytes a second. A window that is too short costs only a second upload, whereas an early hedge makes both uploads late.
_SLOW_UPLOAD, _SLOWEST_UPLOAD = 250_000, 16_000
# The duration of a larger exchange says more about the line than about the node.
_MAX_SAMPLED_BYTES = 16_000
_BATCH_HEADERS = {"Content-Type": "application/x-ndjson", "Accept": "application/x-ndjson", "X-Kvorum-Buffer": "true"}


class Request:
    """An operation on a key, or the path of a list's page."""

    def __init__(self, transport: Transport, what: Operation | str) -> None:
        self.what = what
        self.write = None
        if isinstance(what, Operation) and what._op != "get":
            self.write = Write(transport.ids, what.key, what._plain, transport.retry_writes)
        self.result: Json | KvorumError | None = None

    def line(self, attempt: Exchange, window: float, deadline: float) -> bytes:
        assert isinstance(self.what, Operation)
        fields = self.write.begin(attempt, window, deadline - now()) if self.write else None
        return (self.what._line[:-1] + b"," + to_json(fields)[1:] if fields else self.what._line) + b"\n"

    def judge(self, attempt: Exchange, result: Json | KvorumError) -> None:
        if not self.write:
            final = not isinstance(result, UnavailableError)
        elif isinstance(result, KvorumError):
            final = self.write.failed(attempt, result)
        else:
            final = self.write.succeeded(attempt, result["timestamp"])
        if final:
            self.end(result)

    def end(self, result: Json | KvorumError) -> None:
        if self.write and self.write.in_doubt() and isinstance(result, KvorumError):
            problem = result.problem if isinstance(result, UnknownOutcomeError) and result.code else {"requestId": result.request_id}
            result = UnknownOutcomeError(f"The write was sent and may or may not have been applied. {result}", problem)
        self.result = result
        if self.write:
            self.write.end()

    def read(self, document: Json) -> Json | KvorumError:
        if is_problem(document):
            return failure_of(document, self.write is not None)
        if isinstance(self.what, Operation) and document["key"] != self.what.key:
            raise ValueError("the response is about another key")
        if isinstance(self.what, str) and not isinstance(document["keys"], list):
            raise ValueError("the response is not a page")
        return document


class Call:
    """An urgent call does not wait for one of the client's connections."""

    def __init__(self, transport: Transport, what: list[Operation] | list[str], timeout: float, urgent: bool = False) -> None:
        self._transport, self._timeout, self._urgent = transport, timeout, urgent
        self._deadline = now() + timeout
        self._requests = [Request(transport, each) for each in what]
        self._size = sum(len(each._line) for each in what if isinstance(each, Operation))
        self._slot: Turn | None = None
        self._headers = {"X-Request-Id": secrets.token_hex(8)}
        self._untried = list(transport.endpoints)
        self._open: dict[Exchange, asyncio.Task[KvorumError | None]] = {}
        self._blamed: set[Endpoint] = set()
        self._troubles: dict[str, str] = {}
        self._refusal: Json = {"requestId": self._headers["X-Request-Id"]}
        self._rounds = self._hedges = self._resends = self._unknown_outcomes = 0
        self._retry_until = 0.0
        self.answered = False  # whether a node has run the requests, with whatever results
        self._driver: asyncio.Task[None]

    async def run(self) -> list[Json | KvorumError]:
        """The result of each request. Only a cancellation is raised."""
        self._driver, failure = self._transport.spawn(self._drive()), None
        try:
            await asyncio.wait([self._driver], timeout=self._timeout)
            for attempt in self._open:
                if self._pending():
                    attempt.endpoint.avoid()
            if self._driver.done() and not self._driver.cancelled():
                self._driver.result()
        except KvorumError as refusal:
            failure = refusal
        finally:
            self._driver.cancel()
            for attempt in list(self._open):
                self._abort(attempt)
            for request in self._pending():
                request.end(failure or self._summary())
            self._free_slot()
        return [request.result for request in self._requests if request.result is not None]

    def _pending(self) -> list[Request]:
        return [request for request in self._requests if request.result is None]

    def _writes(self) -> list[Write]:
        return [request.write for request in self._pending() if request.write]

    def _free_slot(self) -> None:
        if self._slot:
            self._transport.slots.leave("", self, self._slot)

    def _summary(self) -> KvorumError:
        troubles = "; ".join(f"{url}: {trouble}" for url, trouble in self._troubles.items())
        unsent = f"The request was not sent: it waited too long for its token, or for earlier calls (timeout: {self._timeout} s)"
        return UnavailableError(f"No node could handle the request. {troubles}" if troubles else unsent, self._refusal)

    async def _drive(self) -> None:
        transport = self._transport
        if transport.stopped:
            raise closed()
        transport.called()
        for write in self._writes():
            await asyncio.shield(write.turn.ready)
        if not self._urgent:
            self._slot = transport.slots.join("", self)
            await asyncio.shield(self._slot.ready)
        self._headers |= await transport.token.headers()
        # An attempt that the deadline cuts off would turn a definite failure into an unknown outcome.
        target = best(self._untried) if self._deadline - now() > min(0.5, self._timeout / 4) else None
        while target:
            if delay := max((write.delay() for write in self._writes()), default=0):
                await asyncio.sleep(delay)
            if len(self._open) == _MAX_OPEN_ATTEMPTS:
                self._abort(next(iter(self._open)))
            self._untried = [endpoint for endpoint in self._untried if endpoint is not target]
            attempt = Exchange(transport, target, results=len(self._requests))
            task = self._open[attempt] = transport.spawn(self._attempt(attempt))
            target = await self._hedge(attempt, task) or await self._retry(attempt, task.result())

    def _abort(self, attempt: Exchange) -> None:
        attempt.aborted = True
        cancel(self._open.pop(attempt))
        self._troubles.setdefault(attempt.endpoint.url, "no response in time")
        if not attempt.sent:
            for write in self._writes():
                write.refused(attempt)

    async def _hedge(self, attempt: Exchange, task: asyncio.Task[KvorumError | None]) -> Endpoint | None:
        """Waits for the attempt. Returns None once it has ended, or else the endpoint at which to make another."""
        transport, endpoint = self._transport, attempt.endpoint
        overdue = 2.5 * endpoint.patience() * (1 << self._hedges) + min(self._size / _SLOWEST_UPLOAD, self._timeout / 4)
        while (await asyncio.wait([task], timeout=0.05))[1]:
            quiet = now() - attempt.active_at
            if quiet < endpoint.patience() / 2 or attempt not in self._open:
                continue
            transport.suspect(endpoint, 0.25)
            if attempt.sent and not all(write.can_repeat() for write in self._writes()):
                if endpoint.silent:
                    self._free_slot()
                continue
            target = best(self._untried or transport.endpoints)
            if target.rank() >= endpoint.rank() or not (self._untried or endpoint.silent):
                # A hedge supersedes a plain write's attempt, so it needs the time to take much longer.
                if quiet < overdue or self._deadline - now() < self._timeout / 2 or not transport.may_retry():
                    continue
                self._hedges += 1
                # A second attempt at the same endpoint helps against a dead connection, and behind a load balancer.
                target = endpoint if target.rank() > endpoint.rank() else target
            self._blamed.add(endpoint)
            if not attempt.sent:
                self._abort(attempt)
            return target
        return None

    async def _retry(self, attempt: Exchange, failure: KvorumError | None) -> Endpoint | None:
        """The endpoint of the attempt that follows a failed one, or None to give up."""
        if not failure:
            return None
        if failure.code in REFUSED_ID and self._resends <= MAX_REFUSED_IDS:
            self._resends += 1
            return attempt.endpoint
        self._blamed.add(attempt.endpoint)
        self._unknown_outcomes += isinstance(failure, UnknownOutcomeError)
        must_go_on = bool(self._open) or any(write.in_doubt() for write in self._writes())
        if self._unknown_outcomes == _MAX_UNKNOWN_OUTCOMES:
            return None
        if failure.code in ("overloaded", "disk_full", "memory_full"):
            attempt.endpoint.refused_at = now()
            # Leaving one full node is free. The budget is for a refusal that the other nodes share.
            is_general = all(now() - other.refused_at < 1 for other in self._untried)
            if is_general and not must_go_on and not self._transport.may_retry():
                return None
        elif failure.code in ("not_ready", "voters_unavailable") or (failure.status == 503 and not self._size):
            self._retry_until = self._deadline
        elif attempt.sent:
            self._retry_until = self._retry_until or now() + 1
        if not self._untried:
            pause = backoff(self._rounds, 0.04, 0.4)
            if not must_go_on and now() + pause > min(self._retry_until, self._deadline - attempt.endpoint.patience()):
                return None
            await asyncio.sleep(pause)
            self._rounds, self._untried = self._rounds + 1, list(self._transport.endpoints)
        return best(self._untried)

    async def _attempt(self, attempt: Exchange) -> KvorumError | None:
        """Makes the attempt, and ends the requests that it decides. Returns why others are still pending."""
        requests, endpoint = self._pending(), attempt.endpoint
        results: list[Json | KvorumError]
        try:
            await self._probe_first(endpoint)
            requests = self._pending()
            results = await self._send(attempt, requests)
        except (Broken, RejectedError) as broken:
            endpoint.avoid()
            refusal = broken if isinstance(broken, RejectedError) else UnavailableError(str(broken))
            results = [UnknownOutcomeError(str(broken)) if request.write and attempt.sent else refusal for request in requests]
        if attempt.aborted:
            return None
        del self._open[attempt]
        failure = None
        for request, result in sorted(zip(requests, results, strict=True), key=lambda pair: is_unrepeatable(pair[1])):
            if is_unrepeatable(result) and request.result is None and self._open:
                if failure:
                    # The batch's other requests need their next attempt now.
                    continue
                self._troubles[endpoint.url] = str(result)
                # Nodes cannot replay every response, such as a large taken value. An open attempt may still bring it.
                await asyncio.wait(self._open.values())
                if not self._pending():
                    return None
            if request.result is None:
                request.judge(attempt, result)
            if request.result is None and isinstance(result, KvorumError) and (not failure or failure.code in REFUSED_ID):
                failure = result
        if failure:
            self._troubles[endpoint.url] = str(failure)
            if isinstance(failure, UnavailableError) and is_problem(failure.problem):
                self._refusal = failure.problem
        elif not self._pending():
            for other in self._blamed - {endpoint}:
                other.avoid()
            self._driver.cancel()
        return failure

    async def _probe_first(self, endpoint: Endpoint) -> None:
        """A write needs the cluster's time, and would have an unknown outcome at a frozen node."""
        lacks_time = not self._transport.ids.knows_time and (endpoint.says_sick or now() - endpoint.heard_at > 5)
        if endpoint.silent or (lacks_time and self._writes()):
            await self._transport.probe(endpoint)
            if endpoint.says_sick and any(other.rank() < endpoint.rank() for other in self._untried):
                raise Broken("the node is unhealthy")

    async def _send(self, attempt: Exchange, requests: list[Request]) -> list[Json | KvorumError]:
        endpoint, sent_at = attempt.endpoint, now()
        if attempt.aborted:
            raise asyncio.CancelledError
        if isinstance(path := requests[0].what, str):
            body = await attempt.fetch(path, self._headers)
        else:
            # A node chooses the timestamp only when it has the whole value, so the window covers the upload. It leaves time for a repeat.
            window = min(endpoint.patience() + 0.002 * len(requests) + self._size / _SLOW_UPLOAD, self._timeout / 3)
            lines = b"".join(request.line(attempt, window, self._deadline) for request in requests)
            body = await attempt.fetch("/kv", self._headers | _BATCH_HEADERS, lines)
            if self._size + len(body) < _MAX_SAMPLED_BYTES:
                endpoint.served(now() - sent_at)
        with suppress(ValueError, LookupError, TypeError):
            if attempt.status == 200:
                documents = [body] if isinstance(path, str) else body.removesuffix(b"\n").split(b"\n")
                results = [request.read(json.loads(document)) for request, document in zip(requests, documents, strict=True)]
                self.answered = True
                return results
            if is_problem(problem := json.loads(body)):
                return [request.read(problem) for request in requests]
        return [proxy_failure(attempt.status, request.write is not None) for request in requests]


async def run(transport: Transport, operation: Operation, timeout: float, urgent: bool = False) -> Entry | None:
    """Runs one operation of a call that is in flight, and raises its failure."""
    (result,) = await Call(transport, [operation], timeout, urgent).run()
    return operation._outcome(result).entry
