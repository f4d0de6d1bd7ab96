"""The session engine inside Django, against the nodes of .ci/languages. Its settings are the sample of develop/sessions.md.

A request overlaps with those that its own view makes, so no timing is involved.
"""

import asyncio
import hashlib
import json
import multiprocessing
import os
import re
import socket
import subprocess
import sys
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest.mock import patch

import django
import pytest
from asgiref.sync import async_to_sync
from django.conf import settings
from django.contrib import auth
from django.contrib.sessions.backends.base import CreateError, UpdateError
from django.core import signing
from django.core.exceptions import ImproperlyConfigured
from django.core.management import call_command
from django.http import HttpRequest, JsonResponse
from django.test import AsyncClient, Client, override_settings
from django.urls import path
from django.utils import timezone

from kvorum import Kvorum, KvorumError
from kvorum.django import SessionStore

PAGE = Path(__file__).parents[2] / "docs/develop/sessions.md"
CASES = json.loads((Path(__file__).parents[2] / "clients/session-cases.json").read_text())["cases"]
Action = Callable[[Any], object]


def view(request: HttpRequest) -> JsonResponse:
    request.META["action"](request)
    return JsonResponse({name: value for name, value in request.session.items() if not name.startswith("_")})


async def count_visits(request: HttpRequest) -> JsonResponse:
    await request.session.aset("visits", await request.session.aget("visits", 0) + 1)
    await request.session.acycle_key()
    return JsonResponse(dict(await request.session.aitems()))


urlpatterns = [path("", view), path("visits", count_visits)]


@pytest.fixture(scope="module", autouse=True)
def project() -> None:
    sample: dict[str, Any] = {}
    (code,) = re.findall(r"(?s)```python\n(.*?)```", PAGE.read_text())
    exec(re.sub(r'localhost:8080[^"]*', os.environ["TEST_NODES"], code), {}, sample)
    sample["KVORUM"]["timeout"] = 30
    settings.configure(
        **sample,
        SECRET_KEY="secret",
        ALLOWED_HOSTS=["testserver"],
        ROOT_URLCONF=__name__,
        INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth", "django.contrib.sessions"],
        MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware", "django.contrib.auth.middleware.AuthenticationMiddleware"],
        DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    )
    django.setup()
    call_command("migrate", verbosity=0)


@pytest.fixture
def kv() -> Iterator[Kvorum]:
    with Kvorum(os.environ["TEST_NODES"], timeout=30) as client:
        yield client


def get(session_key: str, action: Action = lambda _: None) -> Any:
    """Has the view run the action, for a browser with this cookie."""
    browser = Client()
    browser.cookies["sessionid"] = session_key
    return browser.get("/", action=action)


def put(**data: object) -> Action:
    return lambda request: request.session.update(data)


def around(session_key: str, other: Action, then: Action) -> Any:
    """A slow request, which loads its session before another one runs."""
    return get(session_key, lambda request: (request.user.is_authenticated, get(session_key, other), then(request)))


def cookie_of(response: Any) -> str:
    return str(response.cookies["sessionid"].value)


def is_logged_in(session_key: str) -> bool:
    return bool(get(session_key).wsgi_request.user.is_authenticated)


def key_of(session_key: str) -> str:
    return "shop-session:" + hashlib.sha256(session_key.encode()).hexdigest()


def log_in(request: HttpRequest) -> None:
    auth.login(request, auth.get_user_model().objects.get_or_create(username="ada")[0])


@pytest.fixture
def ada() -> str:
    """The cookie of a user who has put tea into her cart, and has then logged in."""
    return cookie_of(get(cookie_of(get("", put(cart="tea"))), log_in))


@pytest.mark.parametrize("is_async", [False, True])
def test_the_engine_keeps_the_contract_of_session_base(is_async: bool) -> None:
    def call(session: SessionStore, method: str, *arguments: object) -> Any:
        """Each async call has an event loop of its own."""
        return (async_to_sync(getattr(session, f"a{method}")) if is_async else getattr(session, method))(*arguments)

    session = SessionStore("unknown-key")
    assert call(session, "load") == {} and session.session_key is None
    assert not call(session, "exists", "unknown-key") and not call(session, "exists", None)
    call(session, "delete")
    call(session, "create")
    first = session.session_key
    assert session.modified and call(session, "exists", first)
    pytest.raises(CreateError, call, SessionStore(first), "save", True)

    session["cart"] = ["tea", "\ud83d"]
    call(session, "save")
    moved = SessionStore(first)
    call(moved, "cycle_key")
    second = moved.session_key
    assert call(SessionStore(second), "load") == {"cart": ["tea", "\ud83d"]} and not call(session, "exists", first)
    pytest.raises(UpdateError, call, session, "save")

    emptied = SessionStore(second)
    emptied.clear()
    call(emptied, "save")
    assert call(moved, "exists", second) and call(SessionStore(second), "load") == {}
    call(moved, "flush")
    assert moved.session_key is None and not call(moved, "exists", second)
    pytest.raises(UpdateError, call, emptied, "save")

    chosen = SessionStore(uuid.uuid4().hex)
    call(chosen, "save", True)
    call(session, "delete", chosen.session_key)
    assert not call(chosen, "exists", chosen.session_key)
    call(session, "clear_expired")


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"rule {case['rule']}: {case['name']}")
def test_a_case_that_all_stores_run(kv: Kvorum, case: dict[str, Any]) -> None:
    def load(other: SessionStore) -> SessionStore:
        session = SessionStore(other.session_key)
        session.keys()
        return session

    prefix = f"{uuid.uuid4().hex}:"
    with override_settings(KVORUM={**settings.KVORUM, "prefix": prefix}):
        first = SessionStore()
        first.update(case["stored"])
        first.save()
        sessions = {request: load(first) for request in {row[0] for row in case["rows"]}}
        for request, *step in case["rows"]:
            session: Any = sessions[request]
            match step:
                case ["load", other]:
                    sessions[request] = load(sessions[other])
                case ["set", item, value]:
                    session[item] = value
                case ["assignBack", item]:
                    session[item] = session[item]
                case ["append", item, element]:
                    session[item].append(element)
                case ["remove", item]:
                    del session[item]
                case ["save"]:
                    with suppress(*[] if session.exists(session.session_key) else [UpdateError]):
                        session.save()
                case ["saveWithoutWrite"]:
                    before = list(kv.entries(prefix))
                    session.save()
                    assert [each.etag for each in kv.entries(prefix)] == [each.etag for each in before]
                case ["changeId"]:
                    session.cycle_key()
                    session.save()
                case ["logout"]:
                    session.delete()
                case ["expect", items]:
                    found = load(session)
                    assert (found.session_key and {name: value for name, value in found.items() if value is not None}) == items
                case ["expectSessions", count]:
                    assert sum("new-id:" not in key for key in kv.keys(prefix)) == count
                case _:
                    pytest.fail(f"unknown step: {step}")


def test_an_async_assignment_counts_even_if_it_keeps_its_value(ada: str) -> None:
    slow = SessionStore(ada)
    async_to_sync(slow.aset)("cart", "tea")
    get(ada, put(cart="coffee"))
    slow.save()
    assert get(ada).json() == {"cart": "tea"}


def test_a_session_is_one_key_that_holds_its_signed_data_and_not_its_id(kv: Kvorum, ada: str) -> None:
    assert is_logged_in(ada) and get(ada).json() == {"cart": "tea"}
    assert signing.loads(kv.get(key_of(ada)), salt="django.contrib.sessions.SessionStore")["cart"] == "tea"
    assert ada not in repr(dict(SessionStore(ada).items()))
    with override_settings(KVORUM={"endpoints": os.environ["TEST_NODES"].split(), "timeout": 30}):
        assert not is_logged_in(ada)
        assert kv.get(key_of(cookie_of(get("", put(cart="tea")))).replace("shop", "django"))


def test_async_views_work_under_asgi_and_wsgi() -> None:
    async def visit_twice() -> Any:
        browser = AsyncClient()
        return [(await browser.get("/visits")).json() for _ in range(2)]

    browser = Client()
    assert asyncio.run(visit_twice()) == [browser.get("/visits").json() for _ in range(2)] == [{"visits": 1}, {"visits": 2}]


@pytest.mark.parametrize("ending", [auth.logout, lambda request: request.session.cycle_key()])
def test_a_slow_request_does_not_bring_back_an_ended_session(kv: Kvorum, ada: str, ending: Action) -> None:
    assert around(ada, ending, put(cart="coffee")).status_code == 400
    assert kv.get(key_of(ada)) is None


def test_a_slow_change_of_the_password_does_not_undo_a_logout(ada: str) -> None:
    response = around(ada, auth.logout, lambda request: auth.update_session_auth_hash(request, request.user))
    assert not is_logged_in(cookie_of(response)) and not is_logged_in(ada)


def test_a_login_that_is_sent_twice_keeps_the_cart() -> None:
    cookie = cookie_of(around(cookie_of(get("", put(cart="tea"))), log_in, log_in))
    assert is_logged_in(cookie) and get(cookie).json() == {"cart": "tea"}


def test_a_rotation_of_the_secret_key_keeps_a_user_with_two_requests_logged_in(ada: str) -> None:
    def slow(request: HttpRequest) -> None:
        request.session.keys()
        get(ada, auth.get_user)
        auth.get_user(request)

    with override_settings(SECRET_KEY="new", SECRET_KEY_FALLBACKS=["secret"]):
        cookie = cookie_of(get(ada, slow))
    with override_settings(SECRET_KEY="new"):
        assert is_logged_in(cookie)


def test_a_marker_has_a_key_of_its_own_and_no_session_key(kv: Kvorum, ada: str) -> None:
    new = cookie_of(get(ada, lambda request: request.session.cycle_key()))
    marker = kv.get_entry(key_of(ada).replace(":", ":new-id:"))
    assert marker and f"shop-session:{marker.value}" == key_of(new)
    assert marker.expires and 60 < (marker.expires - timezone.now()).total_seconds() < 600


def before_first(method: str, work: Callable[[], object]) -> Any:
    """Patches the client, so that the work runs in the middle of a change of the key."""
    original, pending = getattr(Kvorum, method), [work]

    def call(*arguments: Any, **options: Any) -> Any:
        if pending:
            pending.pop()()
        return original(*arguments, **options)

    return patch.object(Kvorum, method, call)


@pytest.mark.parametrize("method", ["put_if_absent", "take"])
def test_a_change_of_the_key_follows_what_happens_in_its_middle(method: str) -> None:
    def moved_around(other: Action) -> Any:
        old = cookie_of(get("", put(user="ada")))
        with before_first(method, lambda: get(old, other)):
            return get(cookie_of(get(old, lambda request: request.session.cycle_key()))).json()

    assert moved_around(lambda request: request.session.cycle_key()) == {"user": "ada"}
    assert moved_around(put(theme="dark")) == {"user": "ada", "theme": "dark"}
    assert moved_around(lambda request: request.session.flush()) == {}
    assert moved_around(lambda request: (request.session.pop("user"), request.session.cycle_key())) == {}


def test_the_marker_of_a_failed_move_does_not_undo_a_logout(ada: str) -> None:
    slow = SessionStore(ada)
    slow.keys()
    with patch.object(Kvorum, "take", side_effect=KvorumError("outage")):
        pytest.raises(KvorumError, SessionStore(ada).cycle_key)
    get(ada, auth.logout)
    slow.cycle_key()
    assert not slow.keys()


def test_a_login_keeps_what_another_request_has_saved_meanwhile() -> None:
    response = around(cookie_of(get("", put(cart="tea"))), put(theme="dark"), log_in)
    assert get(cookie_of(response)).json() == {"cart": "tea", "theme": "dark"}


def test_a_slow_requests_saves_keep_what_another_has_added_changed_and_deleted(kv: Kvorum, ada: str) -> None:
    def other(request: HttpRequest) -> None:
        del request.session["member"]
        request.session.update({"theme": "dark", "cart": "coffee", "seen": True})
        request.session.set_expiry(600)

    def slow(request: HttpRequest) -> None:
        del request.session["coupon"]
        request.session.update({"cart": "milk", "flag": True})
        request.session.save()
        request.session["step"] = 2

    get(ada, put(member=7, theme="light", coupon="x", flag=1))
    around(ada, other, slow)
    data = get(ada).json()
    assert data == {"theme": "dark", "cart": "milk", "seen": True, "flag": True, "step": 2} and data["flag"] is True
    assert_lasts(kv, ada, 600)


def test_twelve_requests_at_once_all_save_their_changes(ada: str) -> None:
    changes = {f"item{index}": index for index in range(12)}
    sessions = [SessionStore(ada) for _ in changes]
    for session, name in zip(sessions, changes, strict=True):
        session[name] = changes[name]
    with ThreadPoolExecutor(len(sessions)) as threads:
        list(threads.map(SessionStore.save, sessions))
    assert get(ada).json() == {"cart": "tea", **changes}


def test_a_request_takes_one_read_and_one_write_only_if_it_changes_the_session(ada: str) -> None:
    with patch.object(Kvorum, "_call", autospec=True, side_effect=Kvorum._call) as calls:
        get(ada)
        get(ada, put(cart="coffee"))
        get("", put(cart="tea"))
    assert [each.args[1].op for each in calls.call_args_list] == ["get", "get", "put", "put"]


def test_saving_at_every_request_writes_only_to_renew_an_old_expiry(kv: Kvorum, ada: str) -> None:
    def calls_of_a_request() -> list[str]:
        with patch.object(Kvorum, "_call", autospec=True, side_effect=Kvorum._call) as calls:
            get(ada)
        return [each.args[1].op for each in calls.call_args_list]

    with override_settings(SESSION_SAVE_EVERY_REQUEST=True):
        assert calls_of_a_request() == ["get", "get"]
        kv.expire(key_of(ada), ttl=14 * 86_400 - 120)
        assert calls_of_a_request() == ["get", "put"]
        assert_lasts(kv, ada, 14 * 86_400)
        # The old cookie would replace the new one in the browser.
        assert "sessionid" not in around(ada, lambda request: request.session.cycle_key(), lambda _: None).cookies


def assert_lasts(kv: Kvorum, session_key: str, seconds: int) -> None:
    entry = kv.get_entry(key_of(session_key))
    assert entry and entry.expires and seconds - 60 < (entry.expires - timezone.now()).total_seconds() <= seconds + 1


@pytest.mark.parametrize(
    ("expiry", "seconds"), [(None, 14 * 86_400), (0, 14 * 86_400), (600, 600), (timedelta(hours=1), 3600), (10**10, 36_500 * 86_400)]
)
def test_a_session_expires_with_its_cookie(kv: Kvorum, ada: str, expiry: int | timedelta | None, seconds: int) -> None:
    get(ada, lambda request: request.session.set_expiry(expiry))
    assert_lasts(kv, ada, seconds)


def test_an_expiry_in_the_past_ends_the_session(ada: str) -> None:
    get(ada, lambda request: request.session.set_expiry(timedelta(seconds=-1)))
    call_command("clearsessions")
    assert not SessionStore().exists(ada)


def test_an_outage_is_an_error_and_leaves_the_cookie_alone(ada: str) -> None:
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        with override_settings(KVORUM={"endpoints": f"127.0.0.1:{refusing.getsockname()[1]}", "timeout": 0.05}):
            browser = Client(raise_request_exception=False)
            browser.cookies["sessionid"] = ada
            response = browser.get("/", action=auth.get_user)
            assert response.status_code == 500 and "sessionid" not in response.cookies
            for method in (SessionStore.load, SessionStore.create, SessionStore.flush):
                pytest.raises(KvorumError, method, SessionStore(ada))
    assert is_logged_in(ada)


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_forked_worker_shares_the_sessions(ada: str) -> None:
    worker = multiprocessing.get_context("fork").Process(target=get, args=(ada, put(cart="coffee")), daemon=True)
    worker.start()
    worker.join(60)
    assert get(ada).json() == {"cart": "coffee"}


@pytest.mark.parametrize(
    ("setting", "message"),
    [
        (None, "must be a dict with endpoints"),
        ("kv1:8080", "must be a dict with endpoints"),
        ({"ENDPOINTS": "kv1:8080"}, "must be a dict with endpoints"),
        ({"endpoints": "kv1:8080", "password": "x"}, "unknown key 'password'; expected one of: endpoints, timeout"),
        ({"endpoints": "redis://kv1/0"}, "An endpoint must look like"),
        ({"endpoints": "kv1:8080", "timeout": "5"}, "timeout must be"),
        ({"endpoints": "kv1:8080", "prefix": None}, "prefix must be a str"),
    ],
)
def test_a_wrong_setting_is_explained(setting: object, message: str) -> None:
    with override_settings(KVORUM=setting), pytest.raises(ImproperlyConfigured, match=f"settings.KVORUM.*{message}"):
        SessionStore().create()


def test_the_client_imports_no_django_and_a_missing_setting_stops_the_server() -> None:
    program = """
import sys, kvorum
assert "django" not in sys.modules
from django.conf import settings
from django.core.wsgi import get_wsgi_application
settings.configure(SESSION_ENGINE="kvorum.django", MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"])
get_wsgi_application()
"""
    errors = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True).stderr
    assert "ImproperlyConfigured: settings.KVORUM must be a dict" in errors
