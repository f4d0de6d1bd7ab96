"""Django's sessions in Kvorum: SESSION_ENGINE = "kvorum.django". See internals/sessions.md."""

import hashlib
import inspect
import time
from collections.abc import Mapping
from datetime import datetime, timezone
from functools import cache
from typing import Any, NamedTuple

from asgiref.sync import sync_to_async
from django.conf import settings
from django.contrib.sessions.backends.base import (
    VALID_KEY_CHARS,
    CreateError,
    SessionBase,
    UpdateError,
)
from django.core.exceptions import ImproperlyConfigured
from django.core.signals import setting_changed
from django.dispatch import receiver
from django.utils.crypto import get_random_string

from ._blocking import Kvorum
from ._errors import ConditionFailedError, Json
from ._time import backoff
from ._values import Entry

__all__ = ["SessionStore"]

# An attempt is lost only to another request's save of the same session.
_MAX_ATTEMPTS = 100
# Nodes refuse a TTL of over 100 years.
_MAX_TTL = 36_500 * 86_400
_PAST = datetime.fromtimestamp(0, timezone.utc)
_EXAMPLE = 'KVORUM = {"endpoints": "kv1:8080,kv2:8080,kv3:8080"}'


class SessionStore(SessionBase):
    """A session in one expiring key. Only its creation is a write that needs no earlier version.

    The async methods run the blocking ones on a thread, as those of Django's own engines do. An
    AsyncKvorum would lose its connections with each of the event loops that async_to_sync makes.
    """

    _session: Json
    _session_cache: Json
    _session_key: str | None
    # The encoded session as this object last loaded or saved it.
    _seen: str | None = None
    # The version that holds exactly that, if one is known. After clear() alone, any will do.
    _etag: str | None = "*"

    def load(self) -> Json:
        entry = _read(self.session_key)
        if entry is None:
            self._session_key = None
            return {}
        self._seen, self._etag = entry.value, entry.etag
        return self.decode(entry.value)

    def exists(self, session_key: str | None) -> bool:
        return _read(session_key) is not None

    def create(self) -> None:
        self._insert(self._get_new_session_key())
        self.modified = True

    def save(self, must_create: bool = False) -> None:
        """Saves what this object has changed. Raises UpdateError if the session has ended."""
        if must_create and self.session_key:
            return self._insert(self.session_key)
        # Loading drops an unknown key, so it comes first.
        own = self._session
        if self.session_key is None:
            return self.create()
        encoded = self.encode(own)
        etag = self._etag and self._put(self.session_key, encoded, own, if_match=self._etag)
        if not etag:
            self._save_merged(self.session_key, encoded)
        self._seen, self._etag = encoded, etag

    def delete(self, session_key: str | None = None) -> None:
        if session_key is None:
            session_key = self.session_key
        if session_key:
            # With the condition, the client can retry the delete whatever others write meanwhile.
            _cluster().kv.remove(_key(session_key), "*")

    def cycle_key(self) -> None:
        """Moves the session to a new key. If it has ended, only this object's changes move."""
        own = self._session
        old_key, seen = self.session_key, self._seen
        self.create()
        if old_key is None:
            return
        last = _cluster().kv.take(_key(old_key))
        if seen is not None and last != seen:
            self._session_cache = self._merge(seen=seen, own=self.encode(own), stored=last)
            self.save()

    async def acycle_key(self) -> None:
        await sync_to_async(self.cycle_key)()

    @classmethod
    def clear_expired(cls) -> None:
        """The nodes remove expired sessions by themselves."""

    def _get_new_session_key(self) -> str:
        """Django's own method asks whether the key exists, which the insert does anyway."""
        return get_random_string(32, VALID_KEY_CHARS)

    def _insert(self, session_key: str) -> None:
        own = getattr(self, "_session_cache", {})
        encoded = self.encode(own)
        etag = self._put(session_key, encoded, own, if_absent=True)
        if not etag:
            raise CreateError
        self._session_key, self._session_cache = session_key, own
        self._seen, self._etag = encoded, etag

    def _save_merged(self, session_key: str, own: str) -> None:
        """The client's update() would not do: it cannot derive the expiry from the value."""
        for attempt in range(_MAX_ATTEMPTS):
            entry = _read(session_key)
            if entry is None:
                raise UpdateError
            merged = self._merge(seen=self._seen, own=own, stored=entry.value)
            if self._put(session_key, self.encode(merged), merged, if_match=entry.etag):
                return
            time.sleep(backoff(attempt, first=0.004, longest=0.1))
        raise ConditionFailedError(
            f"The session was not saved: other requests changed it {_MAX_ATTEMPTS} times "
            "meanwhile. Keep data that changes so often in a key of its own"
        )

    def _merge(self, *, seen: str | None, own: str, stored: str | None) -> Json:
        """Applies the items that differ between `seen` and `own` to `stored`."""
        before, after, merged = (self.decode(each) if each else {} for each in (seen, own, stored))
        # Python's equality would miss a change from 1 to True.
        dumps = self.serializer().dumps
        for name in before.keys() - after.keys():
            merged.pop(name, None)
        for name, value in after.items():
            if name not in before or dumps({name: value}) != dumps({name: before[name]}):
                merged[name] = value
        return merged

    def _put(self, session_key: str, encoded: str, data: Json, **condition: Any) -> str | None:
        """Returns the new ETag, or None if the condition has failed."""
        age = self.get_expiry_age(expiry=data.get("_session_expiry"))
        expiry: Json = {"ttl": min(age, _MAX_TTL)} if age > 0 else {"expires": _PAST}
        try:
            return _cluster().kv.put(_key(session_key), encoded, **expiry, **condition).etag
        except ConditionFailedError:
            return None


def _read(session_key: str | None) -> Entry | None:
    return _cluster().kv.get_entry(_key(session_key), linearizable=True) if session_key else None


def _key(session_key: str) -> str:
    """A session key is as secret as a password, and keys appear in lists, logs and backups."""
    return _cluster().prefix + hashlib.sha256(session_key.encode()).hexdigest()


class _Cluster(NamedTuple):
    kv: Kvorum
    prefix: str


@cache
def _cluster() -> _Cluster:
    """One client serves all threads, and goes on working in a forked worker."""
    given = getattr(settings, "KVORUM", None)
    if not isinstance(given, Mapping) or not given.get("endpoints"):
        raise ImproperlyConfigured(f"settings.KVORUM must be a dict with endpoints: {_EXAMPLE}")
    known = [*inspect.signature(Kvorum).parameters, "prefix"]
    for name in given:
        if name not in known:
            raise ImproperlyConfigured(
                f"settings.KVORUM has the unknown key {name!r}; expected one of: {', '.join(known)}"
            )
    arguments = dict(given)
    prefix = arguments.pop("prefix", "django-session:")
    if not isinstance(prefix, str):
        raise ImproperlyConfigured(f"settings.KVORUM: prefix must be a str, got {prefix!r}")
    try:
        return _Cluster(Kvorum(arguments.pop("endpoints"), **arguments), prefix)
    except (TypeError, ValueError, OSError) as error:
        raise ImproperlyConfigured(f"settings.KVORUM: {error}") from error


@receiver(setting_changed)
def _follow_overridden_setting(*, setting: str, **_: object) -> None:
    if setting == "KVORUM":
        _cluster.cache_clear()


# The middleware imports its engine at startup, so a wrong setting stops the server there.
if settings.configured and __name__ == settings.SESSION_ENGINE:
    _cluster()
