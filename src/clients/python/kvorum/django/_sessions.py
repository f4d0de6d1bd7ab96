"""Django's sessions in Kvorum. See internals/sessions.md."""

import time
from collections.abc import Mapping
from datetime import datetime
from functools import cache
from typing import Any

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

from .._errors import ConditionFailedError, Json
from .._time import backoff
from .._values import Entry
from ._changes import Changes
from ._cluster import Cluster, connect, expiry, hashed

# An attempt is lost only to another request's save of the same session.
_MAX_ATTEMPTS = 100
# A marker must outlast the requests that loaded the session under its old key.
_MARKER_SECONDS = 120
_MAX_MARKERS = 100
# An unchanged session is not written to gain less than this, and less than 1% of its age.
_MAX_SKIPPED_SECONDS = 60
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
    # When that version expires.
    _expires: datetime | None = None
    # The items assigned since then.
    _assigned: frozenset[str] = frozenset()

    def __setitem__(self, key: str, value: Any) -> None:
        self.update({key: value})

    # Django's stubs claim that a session is a dict.
    def update(self, dict_: Any) -> None:  # type: ignore[override]
        items = dict(dict_)
        # Assigning an item's own object back is no change. Equal scalars may share an object.
        self._assigned |= {
            name
            for name, value in items.items()
            if value is not self._session.get(name) or isinstance(value, str | int | float | None)
        }
        super().update(items)

    async def aset(self, key: str, value: Any) -> None:
        await self.aupdate({key: value})

    async def aupdate(self, dict_: Any) -> None:
        # This loads the session without blocking the event loop.
        await self.akeys()
        self.update(dict_)

    def load(self) -> Json:
        entry = _read(self.session_key)
        if entry is None:
            self._session_key = None
            return {}
        self._remember(entry.value, entry)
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
        version = None
        # Even an unchanged session is read again. Its cookie must not replace that of a new login.
        if self._etag and self._needs_write(encoded):
            version = self._put(self.session_key, encoded, own, if_match=self._etag)
        version = version or self._save_merged(self.session_key, self._changes(encoded))
        self._remember(encoded, version)
        self._assigned = frozenset()

    def delete(self, session_key: str | None = None) -> None:
        if session_key is None:
            session_key = self.session_key
        if session_key:
            # A marker beside a live session is that of a move that has not ended, or has failed.
            # With the condition, the client can retry a delete whatever others write meanwhile.
            for key in _marker_key(hashed(session_key)), _key(session_key):
                session_cluster().kv.remove(key, "*")

    def cycle_key(self) -> None:
        """Moves the session to a new key. If it has ended, only this object's changes move."""
        own = self._session
        old_key, seen = self.session_key, self._seen
        if old_key is None or seen is None:
            # Nothing was loaded, so there is nothing to merge.
            return super().cycle_key()
        changes = self._changes(self.encode(own))
        # The read comes first, so that no marker names a copy of a session that has ended.
        entry = _read(old_key)
        if entry is None:
            self._session_cache = changes.apply_beside(self._follow(_read_marker(hashed(old_key))))
            return self.create()
        if entry.value != seen:
            self._session_cache = changes.apply_to(self.decode(entry.value))
        self.create()
        self._end_old_key(old_key, copied=entry.value, changes=changes)

    async def acycle_key(self) -> None:
        await sync_to_async(self.cycle_key)()

    @classmethod
    def clear_expired(cls) -> None:
        """The nodes remove expired sessions by themselves."""

    def _get_new_session_key(self) -> str:
        """Django's own method asks whether the key exists, which the insert does anyway."""
        return get_random_string(32, VALID_KEY_CHARS)

    def _end_old_key(self, old_key: str, *, copied: str, changes: Changes) -> None:
        """Leaves a marker and deletes the key. Corrects the new session if that had changed."""
        assert self.session_key
        kv, old, new = session_cluster().kv, hashed(old_key), hashed(self.session_key)
        other = None
        # Of two requests that move a session at once, each must learn of the other.
        if not kv.put_if_absent(_marker_key(old), new, ttl=_MARKER_SECONDS):
            other = _read_marker(old)
            kv.put(_marker_key(old), new, ttl=_MARKER_SECONDS)
        last = kv.take(_key(old_key))
        if last == copied:
            return
        if last is None:
            other = other or _read_marker(old)
            self._session_cache = changes.apply_beside(self._follow(other) if other != new else {})
        else:
            self._session_cache = changes.apply_to(self.decode(last))
        self.save()

    def _follow(self, key_hash: str | None) -> Json:
        """The session at the end of a chain of markers. It is empty if it has ended."""
        cluster = session_cluster()
        for _ in range(_MAX_MARKERS):
            if key_hash is None:
                break
            if encoded := cluster.kv.get(cluster.prefix + key_hash, linearizable=True):
                return self.decode(encoded)
            key_hash = _read_marker(key_hash)
        return {}

    def _insert(self, session_key: str) -> None:
        own = getattr(self, "_session_cache", {})
        encoded = self.encode(own)
        written = self._put(session_key, encoded, own, if_absent=True)
        if not written:
            raise CreateError
        self._session_key, self._session_cache, self._assigned = session_key, own, frozenset()
        self._remember(encoded, written)

    def _remember(self, encoded: str, version: Entry | None) -> None:
        self._seen = encoded
        self._etag, self._expires = (version.etag, version.expires) if version else (None, None)

    def _changes(self, own: str) -> Changes:
        seen = self.decode(self._seen) if self._seen else {}
        return Changes(seen, self.decode(own), self._assigned, self.serializer().dumps)

    def _needs_write(self, own: str) -> bool:
        if self._assigned or not self._is_recent(self._expires, self._session):
            return True
        changes = self._changes(own)
        return changes.would_alter(changes.seen)

    def _is_recent(self, expires: datetime | None, data: Json) -> bool:
        """Whether a write would hardly move this expiry."""
        age = self._age(data)
        margin = min(_MAX_SKIPPED_SECONDS, age / 100)
        return expires is not None and abs(time.time() + age - expires.timestamp()) < margin

    def _age(self, data: Json) -> int:
        return self.get_expiry_age(expiry=data.get("_session_expiry"))

    def _save_merged(self, session_key: str, changes: Changes) -> Entry | None:
        """Returns the stored version if that holds exactly this object's session.

        The client's update() would not do: it cannot derive the expiry from the value.
        """
        for attempt in range(_MAX_ATTEMPTS):
            entry = _read(session_key)
            if entry is None:
                raise UpdateError
            stored = self.decode(entry.value)
            if self._is_recent(entry.expires, stored) and not changes.would_alter(stored):
                return entry if entry.etag == self._etag else None
            merged = changes.apply_to(stored)
            if self._put(session_key, self.encode(merged), merged, if_match=entry.etag):
                return None
            time.sleep(backoff(attempt, first=0.004, longest=0.1))
        raise ConditionFailedError(
            f"The session was not saved: other requests changed it {_MAX_ATTEMPTS} times "
            "meanwhile. Keep data that changes so often in a key of its own"
        )

    def _put(self, session_key: str, encoded: str, data: Json, **condition: Any) -> Entry | None:
        """Returns None if the condition has failed."""
        options = expiry(self._age(data)) | condition
        try:
            return session_cluster().kv.put(_key(session_key), encoded, **options)
        except ConditionFailedError:
            return None


def _read(session_key: str | None) -> Entry | None:
    if not session_key:
        return None
    return session_cluster().kv.get_entry(_key(session_key), linearizable=True)


def _read_marker(key_hash: str) -> str | None:
    """The hash of the session key that has replaced this one."""
    new: str | None = session_cluster().kv.get(_marker_key(key_hash), linearizable=True)
    return new


def _key(session_key: str) -> str:
    return session_cluster().prefix + hashed(session_key)


def _marker_key(key_hash: str) -> str:
    return f"{session_cluster().prefix}new-id:{key_hash}"


@cache
def session_cluster() -> Cluster:
    given = getattr(settings, "KVORUM", None)
    if not isinstance(given, Mapping) or not given.get("endpoints"):
        raise ImproperlyConfigured(f"settings.KVORUM must be a dict with endpoints: {_EXAMPLE}")
    return connect("settings.KVORUM", {"prefix": "django-session:", **given})


@receiver(setting_changed)
def _follow_overridden_setting(*, setting: str, **_: object) -> None:
    if setting == "KVORUM":
        session_cluster.cache_clear()
