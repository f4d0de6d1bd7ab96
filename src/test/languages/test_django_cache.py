"""The cache backend against the nodes of .ci/languages, alone and under gunicorn."""

import json
import os
import socket
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import date
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from asgiref.sync import async_to_sync
from django.core.cache import CacheHandler, CacheKeyWarning
from django.core.exceptions import ImproperlyConfigured

from kvorum import Kvorum, KvorumError, Outcome, RejectedError, UnavailableError
from kvorum.django import KvorumCache

WORKERS = 3


def cache_of(location: object = None, **params: Any) -> Any:
    options = {"timeout": 30, **params.pop("OPTIONS", {})}
    backend = {"BACKEND": "kvorum.django.KvorumCache", "LOCATION": os.environ["TEST_NODES"] if location is None else location}
    return CacheHandler({"default": {**backend, "KEY_PREFIX": uuid.uuid4().hex, "OPTIONS": options, **params}})["default"]


class Awaiting:
    """Calls the async form of each method."""

    def __init__(self, cache: KvorumCache) -> None:
        self.cache = cache
        self.key_prefix = cache.key_prefix

    def __getattr__(self, method: str) -> Any:
        return async_to_sync(getattr(self.cache, f"a{method}"))


@pytest.fixture(params=["blocking", "async"])
def cache(request: pytest.FixtureRequest) -> Any:
    return cache_of() if request.param == "blocking" else Awaiting(cache_of())


def minutes_left(cache: Any) -> list[int | None]:
    with Kvorum(os.environ["TEST_NODES"], timeout=30) as kv:
        entries = kv.entries(f"django-cache:{cache.key_prefix}:")
        return [round((each.expires.timestamp() - time.time()) / 60) if each.expires else None for each in entries]


def test_values_come_back_with_their_types(cache: Any) -> None:
    values = [None, True, 0, -(2**63), 2**63, 1.0, "7", "", "\ud83d", b"7", b"", (1, [date(2000, 1, 1)]), os.urandom(200_000)]
    data = {f"é{index}": value for index, value in enumerate(values)}
    assert cache.set_many(data) == []
    assert repr(cache.get_many(iter([*data, "missing"]))) == repr(data) == repr({key: cache.get(key, "default") for key in data})
    assert cache.get("missing", "default") == "default" and cache.has_key("é0") and not cache.has_key("missing")


def test_the_backend_keeps_the_contract_of_base_cache(cache: Any) -> None:
    assert cache.add("a", 1) and not cache.add("a", 2) and cache.get_or_set("a", pytest.fail) == 1
    assert cache.get_or_set("b", lambda: None) is None and cache.get_or_set("b", 2) is None
    assert cache.incr_version("a") == 2 and (cache.get("a"), cache.get("a", version=2)) == (None, 1)
    assert cache.delete("a", version=2) and not cache.delete("a", version=2) and not cache.touch("a")
    cache.delete_many(["b", "missing"])
    assert cache.get_many(["b"]) == cache.get_many([]) == {} and cache.set_many({}) == []
    with pytest.warns(CacheKeyWarning):
        cache.set("long key\n" * 200, 1)
        assert cache.get("long key\n" * 200) == 1


def test_an_entry_lasts_as_its_timeout_says(cache: Any) -> None:
    cache.set("a", 1)
    assert minutes_left(cache) == [5]
    assert cache.touch("a", 3600) and cache.incr("a") == 2 and minutes_left(cache) == [60]
    assert cache.touch("a", None) and minutes_left(cache) == [None]
    cache.set("a", 1, 10**10)
    assert minutes_left(cache) == [36_500 * 24 * 60]
    assert cache.touch("a", 0) and cache.add("a", 1, None) and minutes_left(cache) == [None]
    cache.set("a", 1, 0)
    assert cache.add("b", 1, -1) and minutes_left(cache) == []
    assert cache.add("c", 1, 0.0001) and cache.set_many({"d": 1}, 0.0001) == []


def test_incr_is_atomic_and_creates_no_key(cache: Any) -> None:
    with pytest.raises(ValueError, match="Key 'count' not found"):
        cache.incr("count")
    assert cache.add("count", 0)
    with ThreadPoolExecutor(8) as threads:
        assert sorted(threads.map(cache.incr, ["count"] * 40)) == list(range(1, 41))
    assert cache.decr("count", 42) == cache.get("count") == -2


def test_clear_leaves_other_prefixes_alone() -> None:
    prefix = f"{uuid.uuid4().hex}:"
    plain, shop, admin = (cache_of(KEY_PREFIX=each, OPTIONS={"prefix": prefix}) for each in ("", "shop", "shop:admin"))
    for each in plain, shop, admin:
        each.set_many({"a": 1, "b": 2, "c": 3})
    with patch("kvorum.django._cache._DELETES_AT_ONCE", 2):
        plain.clear()
        assert shop.get("a") == 1
        shop.clear()
    assert [len(each.get_many("abc")) for each in (plain, shop, admin)] == [0, 0, 3]


@pytest.mark.parametrize(
    ("prefix", "size", "code"),
    [("small:", 100_000, "quota_exceeded"), ("large:", 2 << 20, "too_large"), ("larger-than-a-batch:", 10 << 20, "too_large")],
)
def test_a_value_without_room_evicts_the_old_one(caplog: pytest.LogCaptureFixture, prefix: str, size: int, code: str) -> None:
    cache, large = cache_of(OPTIONS={"prefix": prefix}), os.urandom(size)
    cache.set_many({"a": "old", "b": "old"})
    with patch("kvorum.django._cache.time") as clock:
        clock.monotonic.return_value = 0
        cache.set("a", large)
        assert cache.set_many({"b": large, "c": "new"}) == ["b"] and cache.get_or_set("d", large) == large
    assert cache.get_many("abcd") == {"c": "new"}
    assert [code in each.getMessage() for each in caplog.records] == [True]
    pytest.raises(RejectedError, cache.add, "a", large)


def test_an_outage_is_an_error_and_never_a_miss() -> None:
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        cache = cache_of(f"127.0.0.1:{refusing.getsockname()[1]}", OPTIONS={"timeout": 0.05})
        for method in "get", "get_many", "has_key", "touch", "incr", "delete", "delete_many":
            pytest.raises(KvorumError, getattr(cache, method), "a")
        for method in "set", "add", "get_or_set":
            pytest.raises(KvorumError, getattr(cache, method), "a", 1)
        pytest.raises(KvorumError, cache.clear)


def test_a_put_that_fails_for_another_reason_is_not_skipped() -> None:
    failed = Outcome("a", UnavailableError("no majority"), None)
    with patch.object(Kvorum, "batch", side_effect=[[failed], []]):
        pytest.raises(UnavailableError, cache_of().set, "a", 1)


def test_the_backends_of_all_threads_share_a_client() -> None:
    nodes = os.environ["TEST_NODES"].split()
    assert cache_of(nodes)._kv is cache_of(list(nodes))._kv is not cache_of(nodes, OPTIONS={"timeout": 31})._kv


@pytest.mark.parametrize(
    ("location", "options", "message"),
    [("", {}, "needs a LOCATION"), ("redis://kv1/0", {}, "An endpoint must look like"), ("kv1:8080", {"db": 1}, "unknown key 'db'")],
)
def test_a_wrong_setting_is_explained(location: str, options: object, message: str) -> None:
    with pytest.raises(ImproperlyConfigured, match=message):
        cache_of(location, OPTIONS=options)


@pytest.fixture
def site() -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        flags = ["--preload", f"--workers={WORKERS}", f"--bind=fd://{listener.fileno()}", f"--chdir={Path(__file__).parent}"]
        command = [sys.executable, "-m", "gunicorn", *flags, "--no-control-socket", "django_site"]
        server = subprocess.Popen(command, env=os.environ | {"TEST_PREFIX": uuid.uuid4().hex}, pass_fds=[listener.fileno()])
        port = listener.getsockname()[1]
    with server:
        yield port
        server.terminate()


def occupy_worker(port: int, cookie: str) -> HTTPConnection:
    """Returns once a worker has taken the request. It then waits for a body of two bytes."""
    connection = HTTPConnection("127.0.0.1", port, timeout=60)
    connection.request("POST", "/", headers={"Cookie": cookie, "Content-Length": "2", "Expect": "100-continue"})
    assert connection.sock.recv(100).startswith(b"HTTP/1.1 100")
    return connection


def test_gunicorns_workers_share_a_throttle_a_counter_and_a_session(site: int) -> None:
    cookie = ""
    visits: list[dict[str, int]] = []
    for count in 1, *[WORKERS] * 5, 1:
        for connection in [occupy_worker(site, cookie) for _ in range(count)]:
            with closing(connection):
                connection.send(b"%02d" % len(visits))
                response = connection.getresponse()
                cookie = response.headers["Set-Cookie"].split(";")[0]
                visits.append(json.load(response))
    assert len({each["worker"] for each in visits}) == WORKERS
    assert [each["status"] for each in visits] == [200] * 10 + [429] * 7
    assert [each["visits"] for each in visits] == list(range(1, 18)) and visits[-1]["items"] == 17
