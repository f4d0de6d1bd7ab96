"""A request through Django's session middleware, with Kvorum's engine or with the cache engine on Valkey, and the calls of its cache."""

from typing import Any

import django
from django.conf import settings
from django.contrib.sessions.middleware import SessionMiddleware
from django.core.cache import cache
from django.http import HttpRequest, HttpResponse
from row import Row, expect

CACHE_SECONDS = 3600


def configure(client: str, address: str) -> None:
    if client == "django":
        backend = {"BACKEND": "kvorum.django.KvorumCache", "LOCATION": address}
        settings.configure(SECRET_KEY="secret", SESSION_ENGINE="kvorum.django", KVORUM={"endpoints": address}, CACHES={"default": backend})
    else:
        backend = {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": f"redis://127.0.0.1:{address}"}
        settings.configure(SECRET_KEY="secret", SESSION_ENGINE="django.contrib.sessions.backends.cache", CACHES={"default": backend})
    django.setup()


class DjangoCalls(Row):
    def __init__(self, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.cookies: dict[str, str] = {}
        self.visits = 0
        self.middleware: Any = SessionMiddleware(self.view)
        self.cookies = {name: cookie.value for name, cookie in self.request().cookies.items()}

    def view(self, request: HttpRequest) -> HttpResponse:
        expect(request.session.setdefault("cart", self.value), self.value)
        expect(request.session.setdefault("visits", 0), self.visits)
        if self.call == "session_change":
            self.visits += 1
            request.session["visits"] = self.visits
        return HttpResponse()

    def request(self) -> Any:
        request = HttpRequest()
        request.COOKIES = self.cookies
        return self.middleware(request)

    async def call_session_read(self) -> None:
        self.request()

    call_session_change = call_session_read

    async def call_cache_set(self) -> None:
        cache.set(self.key, self.value, CACHE_SECONDS)

    before_cache_get = call_cache_set

    async def call_cache_get(self) -> None:
        expect(cache.get(self.key), self.value)

    async def before_cache_incr(self) -> None:
        cache.set(self.key, 0, CACHE_SECONDS)

    async def call_cache_incr(self) -> None:
        cache.incr(self.key)
