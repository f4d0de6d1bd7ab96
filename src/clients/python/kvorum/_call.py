"""The retry loop of requests that travel together: where and when to make an attempt.

1. A failed attempt is followed by one at the next endpoint. When all have been tried, another round
   begins after a pause, provided that a write is in doubt or the refusal may pass.
2. An attempt that is overdue, or whose endpoint turns unhealthy, is hedged: the next one begins
   while it stays open.

Whether a write may be repeated is up to its Write.
"""

import math

from ._attempt import LARGE_BYTES, Attempt
from ._endpoints import Endpoint, healthiest
from ._errors import KvorumError, UnknownOutcomeError, was_not_started
from ._request import Request, deadlines_of
from ._time import backoff, now
from ._transport import OVERDUE, Transport
from ._writes import MAX_REFUSED_IDS, REFUSED_ID_CODES

_MAX_OPEN_ATTEMPTS = 3
_MAX_UNKNOWN_OUTCOMES = 5
_CHECK_INTERVAL = 0.05
_PROBE_INTERVAL = 0.25
_RETRY_PERIOD = 1
_OVERLOAD_PAUSE = 0.1
# In bytes a second. A window expects a fast network, because a failover waits for it to close.
# A hedge expects a slow one, because it would make both uploads late.
_FAST_UPLOAD = 2_000_000
_SLOW_UPLOAD = 64_000
_FULL_CODES = {"disk_full", "memory_full"}
_OVERLOAD_CODES = {"overloaded", *_FULL_CODES}
_STARTING_CODES = {"not_ready", "voters_unavailable"}


class Call:
    def __init__(self, transport: Transport, requests: list[Request]) -> None:
        self._transport = transport
        self.requests = requests
        self._deadlines = deadlines_of(requests)
        for deadline in self._deadlines:
            deadline.leave_queue()
        self._started_at = now()
        self._deadline = max([deadline.time for deadline in self._deadlines])
        self._timeout = min([deadline.timeout for deadline in self._deadlines])
        self._has_adds_in_row = any([request.follows_add for request in requests])
        self._size = sum([request.size for request in requests])
        self._request_id = transport.next_request_id()
        self._token = ""
        self._has_replaced_token = False
        self._untried = transport.endpoints
        self._open: list[Attempt] = []
        self._rounds = 0
        self._hedges = 0
        self._refused_ids = 0
        self._unknown_outcomes = 0
        self._retry_until = 0.0
        # Whether it can only wait for an unresponsive node, and so should not hold up other calls.
        self.is_stalled = False

    async def run(self) -> None:
        """Ends each request with a result or an error."""
        try:
            await self._prepare()
            await self._make_attempts()
        except KvorumError as error:
            for request in self.requests:
                request.end(error)
        finally:
            self.close()

    def close(self) -> None:
        for attempt in self._open:
            if all(map(Request.was_served, self.requests)):
                attempt.close()
            else:
                attempt.abandon()
        for request in self.requests:
            request.give_up()

    def count_pending(self) -> int:
        return len([request for request in self.requests if request.result is None])

    async def _prepare(self) -> None:
        self._transport.record_call()
        self._token = await self._transport.token.get(self._deadline)
        for request in self.requests:
            request.request_id = self._request_id
        self._drop_late_requests(needed=0.5)

    def _drop_late_requests(self, *, needed: float) -> None:
        """An attempt that the deadline cuts off would turn a definite failure into an unknown."""
        is_late = {
            each: each.remaining() < min(needed, each.timeout / 4) for each in self._deadlines
        }
        for request in self.requests:
            if is_late[request.deadline] and not (request.write and request.write.is_in_doubt):
                request.give_up()

    async def _make_attempts(self) -> None:
        endpoint: Endpoint | None = healthiest(self._untried)
        is_first = True
        while endpoint and (attempt := self._start_attempt(endpoint)):
            # Only now, because a probe could take the last open connection from the attempt.
            # A retry needs none, and a mock with a list of responses expects none.
            if is_first:
                self._transport.probe_unhealthy()
            is_first = False
            endpoint = await self._wait_or_hedge(attempt) or await self._choose_retry(attempt)
            if endpoint:
                await self._wait_for_windows()

    def _is_active(self) -> bool:
        if all(map(Request.has_ended, self.requests)):
            return False
        return now() < self._deadline and not self._transport.is_stopped

    def _retryable(self) -> list[Request]:
        return [each for each in self.requests if each.can_send() and not each.replay_failure]

    def _is_in_doubt(self) -> bool:
        writes = [each.write for each in self.requests if each.write and not each.has_ended()]
        return bool(self._open) or any(write.is_in_doubt for write in writes)

    def _upload_time(self, bytes_per_second: float) -> float:
        """The estimate leaves time for a repeat, unless the network has just been slower."""
        estimate = min(self._size / bytes_per_second, self._timeout / 4)
        if self._size < LARGE_BYTES:
            return estimate
        return max(estimate, 2 * self._transport.last_upload_seconds)

    def _start_attempt(self, endpoint: Endpoint) -> Attempt | None:
        requests = [request for request in self.requests if request.can_send()]
        if not requests or not self._is_active():
            return None
        if len(self._open) == _MAX_OPEN_ATTEMPTS:
            self._abort(self._open[0])
        self._untried = [other for other in self._untried if other is not endpoint]
        headers = {"X-Request-Id": self._request_id}
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        attempt = Attempt(
            self._transport,
            endpoint,
            requests,
            headers=headers,
            upload_time=self._upload_time(_FAST_UPLOAD),
            alternatives=self._untried,
        )
        self._open.append(attempt)
        attempt.start()
        return attempt

    def _abort(self, attempt: Attempt) -> None:
        attempt.close()
        self._open.remove(attempt)

    async def _receive(self, timeout: float = _CHECK_INTERVAL) -> None:
        """Waits for the open attempts, and processes what they have received."""
        exchanges = [attempt.exchange for attempt in self._open]
        await self._transport.runtime.network.wait(exchanges, min(timeout, self._deadline - now()))
        pending = self.count_pending() if self._has_adds_in_row else 0
        for attempt in self._open.copy():
            attempt.advance(is_hedged=len(self._open) > 1)
            if attempt.has_ended:
                self._open.remove(attempt)
        # A node may run a key's adds one after another, and then each has the whole timeout.
        has_advanced = pending and self.count_pending() < pending
        if has_advanced:
            for deadline in self._deadlines:
                deadline.restart()
        if has_advanced or self._transport.resolved_at() > self._started_at:
            self._deadline = max([deadline.time for deadline in self._deadlines])

    async def _pause(self, seconds: float) -> None:
        end = now() + seconds
        while now() < end and self._is_active():
            await self._receive(min(end - now(), _CHECK_INTERVAL))

    async def _wait_for_windows(self) -> None:
        delays = [each.write.delay() for each in self.requests if each.write and each.can_send()]
        await self._pause(max(delays, default=0))

    async def _wait_or_hedge(self, attempt: Attempt) -> Endpoint | None:
        """Returns None once the attempt has ended, or else the endpoint for another."""
        while True:
            await self._receive()
            if attempt.has_ended or not self._is_active():
                return None
            if attempt.hold_time and (queue := self.requests[0].queue) and queue.is_stopped():
                # The repeat finds out whether the insert was applied before it hung up.
                self._abort(attempt)
                return attempt.endpoint
            if endpoint := self._choose_hedge(attempt):
                attempt.count_failure()
                if not attempt.is_sent or attempt.hold_time:
                    self._abort(attempt)
                return endpoint

    def _choose_hedge(self, attempt: Attempt) -> Endpoint | None:
        current = attempt.endpoint
        silence = now() - attempt.exchange.active_at
        if silence < current.response_time() / 2:
            return None
        self._transport.review_silence(current, probe_interval=_PROBE_INTERVAL)
        allowed = OVERDUE * current.response_time() * 2**self._hedges
        allowed += attempt.hold_time if attempt.is_sent else 0
        is_overdue = silence >= allowed + self._upload_time(_SLOW_UPLOAD)
        requests = self._retryable()
        # A pipeline's reads must not go ahead without a write that cannot be repeated.
        would_reorder = any(
            each.pipeline and not each.has_ended() and not each.can_send() for each in self.requests
        )
        if not requests or would_reorder:
            if is_overdue:
                attempt.count_failure()
            self.is_stalled = current.is_unresponsive
            return None

        other = healthiest(self._untried or self._transport.endpoints)
        if other.is_better_than(current) and (self._untried or current.is_unresponsive):
            return other
        # A hedge supersedes a plain write's attempt, so it needs the time to take much longer.
        has_time = attempt.hold_time or any(
            each.deadline.remaining() >= each.timeout / 2 for each in requests
        )
        if not is_overdue or not has_time or not self._transport.may_retry():
            return None
        self._hedges += 1
        # The same endpoint helps against a dead connection, and behind a load balancer.
        return healthiest([other, current])

    async def _choose_retry(self, attempt: Attempt) -> Endpoint | None:
        """The endpoint of the attempt that follows a failed one, or None to give up."""
        while self._open and self._is_active() and not self._retryable():
            self.is_stalled = all(each.endpoint.is_unresponsive for each in self._open)
            await self._receive()
        if not self._is_active() or not self._retryable():
            return None
        if attempt.rejection and attempt.rejection.status == 413:
            await self._run_in_halves()
            return None
        if attempt.rejection:
            await self._replace_token(attempt.rejection)
            return attempt.endpoint

        codes = {error.code for error in attempt.errors}
        if codes <= REFUSED_ID_CODES and self._refused_ids <= MAX_REFUSED_IDS:
            self._refused_ids += 1
            return attempt.endpoint
        if any(isinstance(error, UnknownOutcomeError) for error in attempt.errors):
            self._unknown_outcomes += 1
            if self._unknown_outcomes == _MAX_UNKNOWN_OUTCOMES:
                return None
        if any(map(was_not_started, attempt.errors)):
            # An overloaded node takes long even to refuse.
            self._drop_late_requests(needed=math.inf)
        if codes & _OVERLOAD_CODES:
            attempt.endpoint.overloaded_at = now()
            if not self._is_in_doubt() and not self._transport.may_retry():
                return await self._leave_overload()
        self._extend_retries(attempt, codes)
        if not self._untried and not await self._start_round(attempt.endpoint):
            return None
        return healthiest(self._untried)

    async def _leave_overload(self) -> Endpoint | None:
        """Leaving for a node with spare capacity costs no budget.

        The pause lets the retries that were paid for find out whether there is one.
        """

        def candidates() -> list[Endpoint]:
            return [each for each in self._untried if now() - each.overloaded_at > _RETRY_PERIOD]

        if candidates():
            await self._pause(_OVERLOAD_PAUSE)
        left = candidates()
        return healthiest(left) if left else None

    def _extend_retries(self, attempt: Attempt, codes: set[str]) -> None:
        is_refused_list = bool(self.requests[0].path) and attempt.exchange.status == 503
        if codes & _STARTING_CODES or is_refused_list:
            self._retry_until = self._deadline
        elif attempt.has_reached_node and codes - _FULL_CODES and not self._retry_until:
            self._retry_until = now() + _RETRY_PERIOD

    async def _start_round(self, last: Endpoint) -> bool:
        """Pauses before all endpoints are tried again. Returns False if it is too late for that."""
        pause = backoff(self._rounds, first=0.04, longest=0.4)
        latest = min(self._retry_until, self._deadline - last.response_time())
        if now() + pause > latest and not self._is_in_doubt():
            return False
        await self._pause(pause)
        self._rounds += 1
        self._untried = self._transport.endpoints
        return True

    async def _replace_token(self, rejection: KvorumError) -> None:
        """The token of a client that was idle may have expired, so a fresh one gets a chance."""
        token = self._transport.token
        if self._has_replaced_token or not await token.replace(self._token, self._deadline):
            raise rejection
        self._has_replaced_token = True
        self._token = await token.get(self._deadline)

    async def _run_in_halves(self) -> None:
        await self._wait_for_windows()
        requests = self._retryable()
        middle = (len(requests) + 1) // 2
        for half in (requests[:middle], requests[middle:]):
            if half:
                await Call(self._transport, half).run()
