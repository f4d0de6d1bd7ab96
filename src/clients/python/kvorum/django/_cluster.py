"""What the session engine and the cache share: a client from Django's settings, and its keys."""

import hashlib
import inspect
from collections.abc import Mapping
from datetime import datetime, timezone
from typing import Any, NamedTuple

from django.core.exceptions import ImproperlyConfigured

from .._blocking import Kvorum
from .._errors import Json

# Nodes refuse a TTL of under a millisecond, or of over 100 years.
_MIN_TTL = 0.001
_MAX_TTL = 36_500 * 86_400
_PAST = datetime.fromtimestamp(0, timezone.utc)


class Cluster(NamedTuple):
    """One client serves all threads, and goes on working in a forked worker."""

    kv: Kvorum
    prefix: str


def connect(setting: str, given: Mapping[str, Any]) -> Cluster:
    """`given` has the client's settings and the prefix. Errors call it `setting`."""
    known = [*inspect.signature(Kvorum).parameters, "prefix"]
    for name in given:
        if name not in known:
            raise ImproperlyConfigured(
                f"{setting} has the unknown key {name!r}; expected one of: {', '.join(known)}"
            )
    arguments = dict(given)
    prefix = arguments.pop("prefix")
    if not isinstance(prefix, str):
        raise ImproperlyConfigured(f"{setting}: prefix must be a str, got {prefix!r}")
    try:
        return Cluster(Kvorum(arguments.pop("endpoints"), **arguments), prefix)
    except (TypeError, ValueError, OSError) as error:
        raise ImproperlyConfigured(f"{setting}: {error}") from error


def hashed(name: str) -> str:
    """Django's keys can be as secret as passwords, and ours appear in lists, logs and backups."""
    return hashlib.sha256(name.encode(errors="surrogatepass")).hexdigest()


def expiry(seconds: float | None) -> Json:
    """The options of a write whose value lasts so long, or for ever."""
    if seconds is None:
        return {}
    return {"ttl": min(max(seconds, _MIN_TTL), _MAX_TTL)} if seconds > 0 else {"expires": _PAST}
