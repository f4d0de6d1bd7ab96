"""The addresses of the nodes, and the one rule by which the client judges them.

Other modules report what they see, and follow the verdicts. ../../failover-cases.json has examples.

1. An endpoint counts its attempts in a row that failed, were overdue or were given up. While it is
   sick or unresponsive, its count is at least one.
2. Calls take the first endpoint with the lowest count.
3. A response below 500 clears the count, if its request was sent after the last failure.
4. A node can pass probes while it fails calls. So while another endpoint is healthy, a probe clears
   the count only after a pause, which doubles if the endpoint fails again soon.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from urllib.parse import urlsplit

from ._time import now

_ADDRESS = re.compile(
    r"(?P<scheme>https?://)?"
    r"(?P<host>\[[0-9a-f:.]+]|[a-z0-9_][a-z0-9_.-]*)"
    r"(:(?P<port>\d{1,5}))?"
    r"(?P<path>/[\w./~%-]*)?",
    re.IGNORECASE | re.ASCII,
)

# Nodes need about this many seconds to route around an unresponsive peer.
_MIN_RESPONSE_TIME = 0.2
_FIRST_BACKOFF = 0.5
_LONGEST_BACKOFF = 30
_BACKOFF_RESET = 5
_COMPARED_ENDPOINTS = 2
_RECONNECT_INTERVAL = 1
_MAX_FAILED_ADDRESSES = 64


class Endpoint:
    """Threads share it without a lock, because a lost update only delays a failover."""

    def __init__(self, url: str) -> None:
        parts = urlsplit(url)
        self.url = url
        self.uses_tls = parts.scheme == "https"
        self.host = parts.hostname or ""
        self.port = parts.port or (443 if self.uses_tls else 80)
        self.authority = parts.netloc
        self.base_path = parts.path

        self.others: list[Endpoint] = []
        # Whether a request or a probe got no response, and nothing has arrived since.
        self.is_unresponsive = False
        # Whether the node has reported itself as sick, or its proxy has failed a probe.
        self.is_sick = False
        # Whether the last background probe got no response. Some proxies never pass one.
        self.misses_probes = False
        # Whether the probe before a write is an empty batch, because the usual one got no response.
        self.probes_by_batch = False
        self.heard_at = -math.inf
        self.overloaded_at = -math.inf
        self.reconnected_at = -math.inf
        self._failed_attempts = 0
        # Whether the count holds more than attempts that were given up before they were late.
        self.is_failing = False
        self._failed_at = -math.inf
        self._paused_until = -math.inf
        self._backoff = _FIRST_BACKOFF
        self._probed_at = -math.inf
        self._probing_until = -math.inf
        self._average_latency = 0.0
        # The host's IP addresses that gave no response, the most recent failure last.
        self.failed_addresses: list[str] = []

    def try_last(self, address: str) -> None:
        others = [each for each in self.failed_addresses if each != address]
        self.failed_addresses = [*others, address][-_MAX_FAILED_ADDRESSES:]

    @property
    def failures(self) -> int:
        """The count of the rule."""
        return self._failed_attempts or int(self.is_sick or self.is_unresponsive)

    def response_time(self) -> float:
        """The seconds within which the node should respond."""
        return max(_MIN_RESPONSE_TIME, 4 * self._average_latency)

    def needs_recovery_probe(self) -> bool:
        return self.failures > 0 and not self._is_paused()

    def is_better_than(self, other: Endpoint) -> bool:
        """Whether a call that waits for the other endpoint should move to this one."""
        if other.is_unresponsive:
            return not self.is_unresponsive
        return (other.is_sick or other.is_failing) and self.failures == 0

    def record_failure(self, given_up_after: float = math.inf) -> None:
        """Records an attempt that failed, was overdue or was given up after so long a silence.

        One that was given up early moves no waiting call, because a hedge would make a write start
        over.
        """
        self.is_failing |= given_up_after >= self.response_time()
        self._failed_at = now()
        self._failed_attempts += 1
        if self._failed_attempts > 1 or now() < self._paused_until:
            return
        if now() < self._paused_until + _BACKOFF_RESET:
            self._backoff = min(2 * self._backoff, _LONGEST_BACKOFF)
        else:
            self._backoff = _FIRST_BACKOFF
        self._paused_until = now() + self._backoff

    def record_disconnect(self) -> None:
        """Records a connection that was refused, or that broke under a call or a watch."""
        self.is_unresponsive = True

    def record_data(self) -> None:
        """Records that any part of a response has arrived."""
        self.heard_at = now()
        self.is_unresponsive = False

    def record_response(
        self, status: int, *, says_sick: bool, sent_at: float, is_probe: bool
    ) -> None:
        self.record_data()
        # Proxies may refuse probes, but they send a server error only if their node is gone.
        self.is_sick = says_sick or (is_probe and status >= 500)
        if status < 500 and sent_at > self._failed_at and not (is_probe and self._is_paused()):
            self._failed_attempts = 0
            self.is_failing = False

    def record_latency(self, seconds: float) -> None:
        # The sample is capped, so that one stall does not make long waits seem normal.
        sample = min(seconds, 2 * self.response_time())
        self._average_latency += (sample - self._average_latency) / 8

    def begin_probe(self, interval: float, *, longest: float) -> bool:
        """Returns whether a background probe is due. One that gets no thread ends by itself."""
        if now() < max(self._probing_until, self._probed_at + interval):
            return False
        self._probed_at = now()
        self._probing_until = now() + longest
        return True

    def end_probe(self, *, is_answered: bool) -> None:
        self.misses_probes = not is_answered
        if is_answered:
            self.probes_by_batch = False
        elif self.heard_at < self._probed_at:
            self.is_unresponsive = True
        self._probing_until = -math.inf

    def review_silence(self) -> list[Endpoint]:
        """Returns which endpoints to probe while a request waits for this one.

        It is unresponsive once another one responds while its own probe is overdue. A slow cluster
        or client does not cause that, so a frozen node can be left long before its probe times out.
        """
        overdue_at = self._probed_at + self.response_time() / 2
        if not overdue_at < now() < self._probing_until or self.heard_at >= self._probed_at:
            return [self]
        if any(other.heard_at > overdue_at for other in self.others):
            self.is_unresponsive = True
        return sorted(self.others, key=lambda other: other.failures)[:_COMPARED_ENDPOINTS]

    def try_reconnect(self) -> bool:
        """Returns whether to close a connection that was late or led to a failing node.

        A load balancer then chooses again. A client closes only one a second, because a deadline
        that is too short for any node would otherwise cost a connection per call.
        """
        last = max([each.reconnected_at for each in [self, *self.others]])
        if now() < last + _RECONNECT_INTERVAL:
            return False
        self.reconnected_at = now()
        return True

    def _is_paused(self) -> bool:
        return now() < self._paused_until and 0 in [other.failures for other in self.others]


class WatchHealth:
    """Decides when a watch leaves its endpoint.

    It ignores the counts, or each cancelled call would move it. A watch that began at an endpoint
    in trouble has found no better one, and tolerates that trouble for as long as it lasts.

    Until it is synced, it stays through pauses that are shorter than a probe's timeout. A node that
    loads a large prefix has such pauses, and the next node would have to start over.
    """

    def __init__(self, endpoint: Endpoint) -> None:
        self._endpoint = endpoint
        self._tolerates_sickness = endpoint.is_sick
        self._tolerates_missed_probes = endpoint.misses_probes
        self._has_synced = False

    def record_sync(self) -> None:
        self._has_synced = True

    def should_leave(self, *, is_open: bool) -> bool:
        """`is_open` says whether the watch's response has begun."""
        endpoint = self._endpoint
        self._tolerates_sickness &= endpoint.is_sick
        self._tolerates_missed_probes &= endpoint.misses_probes
        responsive = [other for other in endpoint.others if not other.is_unresponsive]
        if endpoint.is_unresponsive and not is_open:
            return bool(responsive)
        if endpoint.is_unresponsive and (self._has_synced or endpoint.misses_probes):
            return not self._tolerates_missed_probes
        has_better = any(not other.is_sick for other in responsive)
        return endpoint.is_sick and not self._tolerates_sickness and has_better


def create_endpoints(urls: Iterable[str]) -> list[Endpoint]:
    endpoints = [Endpoint(url) for url in urls]
    for each in endpoints:
        each.others = [other for other in endpoints if other is not each]
    return endpoints


def healthiest(endpoints: Iterable[Endpoint]) -> Endpoint:
    """The first of the endpoints with the lowest count."""
    return min(endpoints, key=lambda endpoint: endpoint.failures)


def parse_urls(endpoints: Iterable[str | Iterable[str]], *, default_scheme: str) -> list[str]:
    texts: list[str] = []
    for group in endpoints:
        if not isinstance(group, Iterable):
            raise TypeError(f"An endpoint must be a str such as 'localhost:8080', got {group!r}")
        texts.extend([group] if isinstance(group, str) else group)
    joined = ",".join(texts).strip(", \n")

    urls = []
    for text in re.split(r"[\s,]+", joined):
        address = _ADDRESS.fullmatch(text)
        if not address or not 0 < int(address["port"] or 80) < 65536:
            # People put passwords and tokens into URLs.
            shown = "one with a password or a query" if re.search("[@?#]", joined) else repr(text)
            raise ValueError(
                f"An endpoint must look like localhost:8080 or https://localhost:8080, got {shown}"
            )
        url = text if address["scheme"] else f"{default_scheme}://{text}"
        urls.append(url.rstrip("/"))
    return list(dict.fromkeys(urls))
