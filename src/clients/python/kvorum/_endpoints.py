"""The addresses of the nodes, and what the client knows of their health."""

import math
import re
from collections.abc import Iterable

from ._time import now

_ADDRESS = re.compile(r"(https?://)?(\[[0-9a-f:.]+]|[a-z0-9_][a-z0-9_.-]*)(?::(\d{1,5}))?(/[\w./~%-]*)?", re.IGNORECASE | re.ASCII)


class Endpoint:
    def __init__(self, url: str) -> None:
        self.url = url
        self.silent = False
        self.says_sick = False
        self.heard_at = self.probed_at = self.refused_at = self._avoided_until = -math.inf
        self.probing = False
        self._strikes = 0
        self._usual = 0.0

    def rank(self) -> int:
        """0 if it is healthy, and higher the worse it is."""
        return 3 if self.silent else 2 if self.says_sick else 1 if now() < self._avoided_until else 0

    def patience(self) -> float:
        """The seconds within which it should answer. Nodes need about 0.2 to route around an unresponsive peer."""
        return max(0.2, 4 * self._usual)

    def heard(self) -> None:
        self.heard_at, self.silent = now(), False

    def served(self, took: float) -> None:
        # The sample is capped, so that one stall does not make long waits seem normal.
        self._usual += (min(took, 2 * self.patience()) - self._usual) / 8

    def avoid(self) -> None:
        """A node can pass probes while it fails calls, so the time doubles if it fails again soon."""
        if now() >= self._avoided_until:
            self._strikes = min(self._strikes + 1, 6) if now() < self._avoided_until + 5 else 0
            self._avoided_until = now() + min(30, 0.5 * (1 << self._strikes))


def best(endpoints: Iterable[Endpoint]) -> Endpoint:
    """The first of the healthiest."""
    return min(endpoints, key=Endpoint.rank)


def parse(given: Iterable[str | Iterable[str]], tls: bool) -> list[Endpoint]:
    texts = [text for group in given for text in ([group] if isinstance(group, str) else group)]
    urls = []
    for text in re.split(r"[\s,]+", ",".join(texts).strip(", \n")):
        address = _ADDRESS.fullmatch(text)
        if not address or not 0 < int(address[3] or 80) < 65536:
            # People put passwords and tokens into URLs.
            shown = "one with a password or a query" if re.search("[@?#]", "".join(texts)) else repr(text)
            raise ValueError(f"An endpoint must look like localhost:8080 or https://localhost:8080, got {shown}")
        urls.append(("" if address[1] else "https://" if tls else "http://") + text.rstrip("/"))
    return [Endpoint(url) for url in dict.fromkeys(urls)]
