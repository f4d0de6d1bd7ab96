"""Kvorum in Django: the session engine "kvorum.django", and the cache backend KvorumCache."""

from django.conf import settings

from ._cache import KvorumCache
from ._sessions import SessionStore, session_cluster

__all__ = ["KvorumCache", "SessionStore"]

# The middleware imports its engine at startup, so a wrong setting stops the server there.
if settings.configured and __name__ == settings.SESSION_ENGINE:
    session_cluster()
