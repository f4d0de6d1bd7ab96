"""The addresses of the nodes, and what the client knows of their health."""

import math
import re
from collections.abc import Iterable
from enum import IntEnum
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
_MAX_FAILED_ADDRESSES = 64


class Health(IntEnum):
    """Lower is better."""

    HEALTHY = 0
    AVOIDED = 1
    SICK = 2
    UNRESPONSIVE = 3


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

        self.is_unresponsive = False
        self.is_sick = False
        # Whether a request was closed without a response, and the node has been silent since.
        self.is_suspect = False
        self.heard_at = -math.inf
        self.overloaded_at = -math.inf
        self.probed_at = -math.inf
        self.probing_until = -math.inf
        self._avoided_until = -math.inf
        self._backoff = _FIRST_BACKOFF
        self._average_latency = 0.0
        # The host's IP addresses that gave no response, the most recent failure last.
        self.failed_addresses: list[str] = []

    def try_last(self, address: str) -> None:
        others = [each for each in self.failed_addresses if each != address]
        self.failed_addresses = [*others, address][-_MAX_FAILED_ADDRESSES:]

    def health(self) -> Health:
        if self.is_unresponsive:
            return Health.UNRESPONSIVE
        if self.is_sick:
            return Health.SICK
        return Health.AVOIDED if now() < self._avoided_until else Health.HEALTHY

    def response_time(self) -> float:
        """The seconds within which the node should respond."""
        return max(_MIN_RESPONSE_TIME, 4 * self._average_latency)

    def record_data(self) -> None:
        self.heard_at = now()
        self.is_unresponsive = self.is_suspect = False

    def record_latency(self, seconds: float) -> None:
        # The sample is capped, so that one stall does not make long waits seem normal.
        sample = min(seconds, 2 * self.response_time())
        self._average_latency += (sample - self._average_latency) / 8

    def avoid(self) -> None:
        """A node can pass probes while it fails calls, so the time doubles if it fails again."""
        if now() < self._avoided_until:
            return
        if now() < self._avoided_until + _BACKOFF_RESET:
            self._backoff = min(2 * self._backoff, _LONGEST_BACKOFF)
        else:
            self._backoff = _FIRST_BACKOFF
        self._avoided_until = now() + self._backoff


def healthiest(endpoints: Iterable[Endpoint]) -> Endpoint:
    """Among equals, the first."""
    return min(endpoints, key=Endpoint.health)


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
