"""Django's cache in Kvorum. An outage is an error, and never a miss."""

import logging
import pickle
import re
import time
from collections.abc import Iterable
from functools import lru_cache
from itertools import islice
from typing import Any

from asgiref.sync import sync_to_async
from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache
from django.core.exceptions import ImproperlyConfigured

from .._errors import ConditionFailedError, Json, KvorumError
from .._operations import Operation
from ._cluster import Cluster, connect, expiry, hashed

_NO_ROOM = re.compile("quota_exceeded|memory_full|disk_full|.*too_large")
_DELETES_AT_ONCE = 1000
_MISSING = object()
# Django makes a backend for each thread and request. Those with equal settings share a client.
_clusters: dict[str, Cluster] = {}


def _on_thread(method: str) -> Any:
    async def call(self: BaseCache, *arguments: Any, **keywords: Any) -> Any:
        return await sync_to_async(getattr(self, method))(*arguments, **keywords)

    return call


class KvorumCache(BaseCache):
    # Django's own versions of these make one call for each key, or are not atomic.
    aget_many, aset_many, adelete_many = map(_on_thread, ("get_many", "set_many", "delete_many"))
    aget_or_set, aincr = map(_on_thread, ("get_or_set", "incr"))

    def __init__(self, location: str | Iterable[str], params: Json) -> None:
        super().__init__(params)
        if not location:
            raise ImproperlyConfigured('KvorumCache needs a LOCATION, such as "kv1:8080,kv2:8080"')
        given = {"prefix": "django-cache:", **params.get("OPTIONS", {}), "endpoints": location}
        if repr(given) not in _clusters:
            _clusters.setdefault(repr(given), connect("settings.CACHES", given))
        self._kv, prefix = _clusters[repr(given)]
        self._prefix = f"{prefix}{self.key_prefix}:" if self.key_prefix else prefix

    def get(self, key: Any, default: Any = None, version: int | None = None) -> Any:
        entry = self._kv.get_entry(self._key(key, version))
        return _decode(entry.value) if entry else default

    def get_many(self, keys: Iterable[Any], version: int | None = None) -> dict[Any, Any]:
        keys = list(keys)
        outcomes = self._kv.batch(Operation.get(self._key(key, version)) for key in keys)
        entries = zip(keys, (outcome.entry for outcome in outcomes), strict=True)
        return {key: _decode(entry.value) for key, entry in entries if entry}

    def set(
        self, key: Any, value: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> None:
        self.set_many({key: value}, timeout, version)

    def set_many(
        self, data: dict[Any, Any], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> list[Any]:
        """Returns the keys for which there was no room. Their old values are evicted."""
        outcomes = self._kv.batch(
            Operation.put(self._key(key, version), _encode(value), **self._expiry(timeout))
            for key, value in data.items()
        )
        failures = {key: each.failure for key, each in zip(data, outcomes, strict=True)}
        skipped = [key for key, failure in failures.items() if failure and self._skips(failure)]
        if skipped:
            self.delete_many(skipped, version)
        _raise_first(each for each in failures.values() if each and not self._skips(each))
        return skipped

    def add(
        self, key: Any, value: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> bool:
        options = self._expiry(timeout)
        return self._kv.put_if_absent(self._key(key, version), _encode(value), **options)

    def get_or_set(
        self, key: Any, default: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> Any:
        """Django's own method would raise the error of add() when there is no room."""
        if (value := self.get(key, _MISSING, version)) is not _MISSING:
            return value
        value = default() if callable(default) else default
        try:
            return (
                value if self.add(key, value, timeout, version) else self.get(key, value, version)
            )
        except KvorumError as failure:
            if not self._skips(failure):
                raise
            return value

    def touch(self, key: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        return self._kv.expire(self._key(key, version), **self._expiry(timeout))

    def incr(self, key: Any, delta: int = 1, version: int | None = None) -> int:
        try:
            return self._kv.add(self._key(key, version), delta, if_present=True)
        except ConditionFailedError:
            raise ValueError(f"Key '{key}' not found") from None

    def delete(self, key: Any, version: int | None = None) -> bool:
        return self._kv.remove(self._key(key, version), "*")

    def delete_many(self, keys: Iterable[Any], version: int | None = None) -> None:
        self._delete(self._key(key, version) for key in keys)

    def clear(self) -> None:
        # Another cache's prefix may begin with this one.
        is_own = re.compile(re.escape(self._prefix) + "[0-9a-f]{64}").fullmatch
        keys = filter(is_own, self._kv.keys(self._prefix))
        while part := list(islice(keys, _DELETES_AT_ONCE)):
            self._delete(part)

    def _key(self, key: Any, version: int | None) -> str:
        return self._prefix + hashed(self.make_and_validate_key(key, version))

    def _expiry(self, timeout: Any) -> Json:
        return expiry(self.default_timeout if timeout is DEFAULT_TIMEOUT else timeout)

    def _delete(self, keys: Iterable[str]) -> None:
        """With the condition, a key that is not cached gets no tombstone."""
        outcomes = self._kv.batch(Operation.delete(key, if_present=True) for key in keys)
        _raise_first(each.failure for each in outcomes)

    def _skips(self, failure: KvorumError) -> bool:
        """Whether the failure only means that there is no room. It then warns."""
        if is_full := bool(_NO_ROOM.fullmatch(failure.code)):
            _warn_once(self._prefix, failure.code, minute=time.monotonic() // 60)
        return is_full


@lru_cache
def _warn_once(prefix: str, code: str, *, minute: float) -> None:
    message = "The cache %r skips values (%s). Cache less, or raise the quota or the nodes' limit"
    logging.getLogger("kvorum").warning(message, prefix, code)


def _raise_first(failures: Iterable[KvorumError | None]) -> None:
    for failure in failures:
        if failure and not isinstance(failure, ConditionFailedError):
            raise failure


def _encode(value: Any) -> int | bytes:
    """An integer stays a number, to which a node can add."""
    is_number = type(value) is int and -(2**63) <= value < 2**63
    return value if is_number else pickle.dumps(value, pickle.HIGHEST_PROTOCOL)


def _decode(value: int | str | bytes) -> Any:
    return pickle.loads(value) if isinstance(value, bytes) else int(value)
