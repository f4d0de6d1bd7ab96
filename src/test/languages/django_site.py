"""A site for gunicorn, made of the samples of develop/sessions.md and adapters.md. Its throttle's prefix is $TEST_PREFIX."""

import os
import re
from importlib import import_module
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.cache import cache
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, JsonResponse
from django.urls import path


def run_sample(page: str, index: int) -> dict[str, Any]:
    names: dict[str, Any] = {}
    code = re.findall(r"(?s)```python\n(.*?)```", (Path(__file__).parents[2] / "docs/develop" / page).read_text())[index]
    exec(re.sub(r'localhost:8080[^"]*', os.environ["TEST_NODES"], code).replace("shop", os.environ["TEST_PREFIX"]), names)
    return {name: value for name, value in names.items() if name[0].isupper()}


settings.configure(
    **run_sample("sessions.md", 0),
    **run_sample("adapters.md", 0),
    SECRET_KEY="secret",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    REST_FRAMEWORK={"DEFAULT_AUTHENTICATION_CLASSES": [], "UNAUTHENTICATED_USER": None},
)
for options in settings.KVORUM, *(each.setdefault("OPTIONS", {}) for each in settings.CACHES.values()):
    options["timeout"] = 30
application = get_wsgi_application()
# The workers are forked from a process that has used its client.
cache.set("visits", 0)

rest = import_module("rest_framework.decorators")
throttles = rest.throttle_classes([run_sample("adapters.md", 1)["SharedThrottle"]])
throttled = rest.api_view(["POST"])(throttles(lambda _: JsonResponse({})))


def visit(request: HttpRequest) -> JsonResponse:
    """The body arrives when the test wants this worker to go on. The session is loaded before."""
    request.session.get("visitor")
    request.session[request.body.decode()] = True
    status = throttled(request).status_code
    return JsonResponse({"worker": os.getpid(), "status": status, "visits": cache.incr("visits"), "items": len(request.session.keys())})


urlpatterns = [path("", visit)]
