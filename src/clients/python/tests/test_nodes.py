"""Against the real nodes that .ci/languages starts."""

import asyncio
import http.client
import json
import os
import signal
import subprocess
import sys
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import pytest
from conftest import LONG, until

from kvorum import (
    DELETE,
    AsyncKvorum,
    ConditionFailedError,
    Kvorum,
    LockHeldError,
    LockLostError,
    Operation,
    RateLimitDecision,
    RejectedError,
    ResultNotStoredError,
    SiblingsError,
    UnavailableError,
)

KEYS = [
    ".",
    "..",
    "a/../b",
    "/",
    "//x//",
    "100%",
    "%2F",
    "a?b#c",
    "a+b c",
    "Grüße 😀",
    "line\nbreak\u2028",
    "\0",
]


def program(code: str, *arguments: str) -> "subprocess.Popen[str]":
    start = """
import os, sys, threading, kvorum
kv = kvorum.Kvorum(os.environ["TEST_NODES"], timeout=30)
key = sys.argv[1]
"""
    pipe = subprocess.PIPE
    return subprocess.Popen(
        [sys.executable, "-c", start + code, *arguments],
        stdin=pipe,
        stdout=pipe,
        stderr=pipe,
        text=True,
    )


@pytest.mark.parametrize(
    "value",
    [
        "",
        "Grüße\u2028\n",
        b"",
        b"text",
        bytes(range(256)) * 4096,
        2**63,
        1.5,
        True,
        None,
        {"a": [1, None]},
    ],
    ids=lambda value: repr(value)[:20],
)
def test_a_value_comes_back_with_its_type(kv: Kvorum, key: str, value: object) -> None:
    assert kv.put(key, value).value == value
    for found in kv.get(key, "missing"), next(kv.entries(key)).value, kv.take(key, "missing"):
        assert (found, type(found)) == (value, type(value))
    assert kv.get(key) is None and kv.take(key, "missing") == "missing"


def test_large_values_keep_their_types_and_metadata_in_a_batch(
    kv: Kvorum, key: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        "kvorum._attempt.Attempt._fail_as_malformed", lambda _: pytest.fail("fell back to JSON")
    )
    text, binary = "\ufeffé\n\ufffd" * 3000, b"\xff\n" * 50_000
    written = [
        kv.put(key + "a", text, ttl=60),
        kv.put(key + "b", binary, content_type="text/csv"),
        kv.put(key + "c", "small"),
        kv.put(key + "d", text.encode()),
        kv.put(key + "e", [text]),
        kv.put(key + "f", binary),
    ]
    read = kv.batch(Operation.get(entry.key, linearizable=True) for entry in written)
    for before, after in zip(written, (outcome.entry for outcome in read), strict=True):
        assert after and after.context and after.timestamp
        assert (after.value, after.etag) == (before.value, before.etag)
        assert (after.expires, after.content_type) == (before.expires, before.content_type)


@pytest.mark.parametrize("name", KEYS)
def test_any_key_works(kv: Kvorum, name: str) -> None:
    kv.delete(name)
    with kv.watch(name, exact=True) as watch:
        kv.put(name + "x", "other")
        kv.put(name, name)
        change = next(watch)
    assert change.key == change.value == kv.get(name) == next(kv.keys(name)) == name


def test_bad_input_is_refused_before_anything_is_written(kv: Kvorum, key: str) -> None:
    options: dict[str, Any]
    for options in (
        {"if_match": None},
        {"ifmatch": "x"},
        {"ttl": 0},
        {"ttl": True},
        {"ttl": float("inf")},
        {"ttl": 1, "keep_ttl": True},
        {"expires": datetime(2040, 1, 1)},
    ):
        pytest.raises((TypeError, ValueError), kv.put, key, 1, **options)
    pytest.raises(ValueError, kv.put, key, float("nan"))
    pytest.raises(ValueError, kv.watch, "", exact=True)
    options = {"ifmatch": "x"}
    pytest.raises(TypeError, kv.delete, key, **options)
    mixed: list[Any] = [Operation.put(key, 1), key]
    pytest.raises(TypeError, kv.batch, mixed)
    for name in "", "x" * 1025, "\ud800":
        pytest.raises(RejectedError, kv.put, name, 1)
    assert kv.get_entry(key, r="all") is None


def test_conditions(kv: Kvorum, key: str) -> None:
    assert kv.put_if_absent(key, 1) and not kv.put_if_absent(key, 2)
    first = kv.get_entry(key, linearizable=True)
    assert first and kv.replace(key, first.etag, 3, w=3) and not kv.remove(key, first.etag)
    with pytest.raises(ConditionFailedError) as failure:
        kv.put(key, 4, if_match=first.etag)
    assert kv.get(key) == 3 and kv.remove(key, failure.value.etag)
    pytest.raises(ConditionFailedError, kv.put, key, 5, if_present=True)


def test_expiry(kv: Kvorum, key: str) -> None:
    end = datetime(2040, 1, 1, tzinfo=timezone(timedelta(hours=2)))
    assert kv.put(key, 1, expires=end).expires == kv.put(key, 2, keep_ttl=True).expires == end
    assert kv.expire(key) and (entry := kv.get_entry(key)) and entry.expires is None
    assert kv.expire(key, ttl=timedelta(milliseconds=100))
    until(lambda: kv.get(key) is None)
    assert not kv.expire(key, ttl=60)


def test_counters_are_exact_and_bounded(kv: Kvorum, key: str) -> None:
    assert kv.add(key, 2**63 - 3, ttl=600) == 2**63 - 3 and kv.add(key) == 2**63 - 2
    with pytest.raises(ConditionFailedError) as failure:
        kv.add(key, max=2**63 - 2)
    assert failure.value.value == 2**63 - 2 and failure.value.expires
    assert pytest.raises(RejectedError, kv.add, key, 2).value.code == "overflow"


def test_a_write_beyond_its_quota_is_reported_as_refused(kv: Kvorum) -> None:
    kv.batch(Operation.put(f"full:{number}", "x") for number in range(30))
    until(
        lambda: (
            not kv.batch([Operation.put("full:" + os.urandom(8).hex(), "x", w="all")])[0].succeeded
        )
    )
    with pytest.raises(RejectedError, match="quota") as failure:
        kv.add("full:counter")
    assert failure.value.code == "quota_exceeded" and failure.value.request_id


def test_threads_share_a_client(kv: Kvorum, key: str) -> None:
    def work(_: int) -> int:
        caller = threading.get_ident()
        kv.update(key + "list", lambda items: [*items, threading.get_ident() == caller], default=[])
        return kv.add(key)

    with ThreadPoolExecutor(8) as threads:
        assert sorted(threads.map(work, range(40))) == list(range(1, 41))
    assert kv.get(key + "list") == [True] * 40


def test_update_keeps_the_expiry_and_type_and_retries_a_conflict(kv: Kvorum, key: str) -> None:
    def change(old: bytes) -> bytes:
        if old == b"a":
            kv.put(key, b"b", keep_ttl=True, content_type="image/png")
        return old + b"!"

    end = kv.put(key, b"a", ttl=600).expires
    assert kv.update(key, change) == b"b!"
    entry = kv.get_entry(key)
    assert entry and (entry.value, entry.expires, entry.content_type) == (b"b!", end, "image/png")
    pytest.raises(TypeError, kv.update, key, lambda old: None)
    pytest.raises(ZeroDivisionError, kv.update, key, lambda old: 1 / 0)
    assert kv.update(key, lambda old: old) == b"b!"
    # A read's round can change the timestamp, but only a write changes the ETag.
    after = kv.get_entry(key)
    assert after and (after.etag, after.value, after.expires, after.content_type) == (
        entry.etag,
        b"b!",
        end,
        "image/png",
    )
    assert kv.update(key, lambda old: DELETE) is None and kv.get(key) is None


def test_a_large_batch_and_a_list_of_several_pages(kv: Kvorum, key: str) -> None:
    names = [f"{key}{number:04}" for number in range(1100)]
    assert all(
        outcome.succeeded for outcome in kv.batch(Operation.put(name, name) for name in names)
    )
    assert (
        list(kv.keys(key)) == names
        and [entry.value for entry in kv.entries(key, after=names[5])] == names[6:]
    )
    outcomes = kv.batch(
        [Operation.add(key, 2), Operation.add(names[0]), Operation.take(key), Operation.get(key)]
    )
    assert [
        outcome.failure.code if outcome.failure else outcome.entry and outcome.entry.value
        for outcome in outcomes
    ] == [2, "not_a_number", 2, None]


def test_the_time_until_a_bucket_is_full_is_rounded_up(kv: Kvorum, key: str) -> None:
    limits = [(3, 1, 1), (3, 1, 0), (1, 0.071, 1), (10**15, 86_400, 1)]
    outcomes = kv.batch(
        Operation.rate_limit(f"{key}{index}", rate, per, cost=cost)
        for index, (rate, per, cost) in enumerate(limits)
    )
    assert [each.decision.reset_after for each in outcomes] == [0.334, 0, 0.071, 0.001]


def test_an_add_with_if_present_creates_no_key(kv: Kvorum, key: str) -> None:
    async def add_to_existing() -> int:
        async with AsyncKvorum(os.environ["TEST_NODES"], timeout=LONG) as client:
            return await client.add(key, 2, if_present=True)

    pytest.raises(ConditionFailedError, kv.add, key, if_present=True)
    pytest.raises(ConditionFailedError, asyncio.run, add_to_existing())
    assert [kv.add(key), asyncio.run(add_to_existing())] == [1, 3]


def test_the_refusal_of_a_rate_limit_is_a_decision(kv: Kvorum, key: str) -> None:
    async def refused() -> RateLimitDecision:
        async with AsyncKvorum(os.environ["TEST_NODES"], timeout=LONG) as client:
            return await client.rate_limit(key, 3, timedelta(hours=3), cost=2)

    assert kv.rate_limit(key, 1, 3600, burst=3, cost=2) == RateLimitDecision(True, 1, 0, 7200)
    decision = asyncio.run(refused())
    assert not decision and decision.remaining == 1 and 1800 < decision.retry_after <= 3600
    assert decision.reset_after == pytest.approx(decision.retry_after + 3600)
    call = Operation.rate_limit(key, 3, 3 * 3600)
    first, second, _, third = kv.batch([call, call, Operation.put(key, 7), call])
    assert first.decision and second.succeeded and not second.decision
    assert third.failure and third.failure.code == "not_a_rate_limit"
    assert kv.rate_limit(f"{key}other", 1, 0.07)
    with pytest.raises(RejectedError, match="at most the burst"):
        kv.rate_limit(key, 1, 60, cost=2)


def test_a_batch_goes_on_after_values_that_are_too_large(kv: Kvorum, key: str) -> None:
    outcomes = kv.batch(Operation.put(key, "x" * size) for size in (2 << 20, 20 << 20, 1))
    assert [outcome.failure and outcome.failure.code for outcome in outcomes] == [
        "too_large",
        "too_large",
        None,
    ]


def test_a_watch_resumes_from_an_id_and_ends_when_another_thread_closes_it(
    kv: Kvorum, key: str
) -> None:
    with kv.watch(key, all_events=True) as watch:
        since = next(watch).id
    kv.put(key, 1)
    watch = kv.watch(key, since=since)
    assert next(watch).value == 1
    with ThreadPoolExecutor() as threads:
        rest = threads.submit(list, watch)
        watch.close()
        assert {event.key for event in rest.result(LONG)} <= {key}


def test_a_lock_excludes_others_renews_itself_and_tells_of_its_loss(kv: Kvorum, key: str) -> None:
    with pytest.raises(LockLostError), kv.lock(key, lease=3, holder="me") as first:
        until(lambda: kv.get("lock:" + key)["renewed"])
        assert first.is_held() and kv.try_lock(key) is None
        pytest.raises(LockHeldError, kv.lock, key, max_wait=0.05).match("held by me")
        kv.delete("lock:" + key)
        assert "no longer exists" in first.lost().result(LONG) and not first.is_held()
        second = kv.lock(key, at_least=600)
    assert second.token > first.token and second.is_held() and kv.try_lock(key) is None
    second.close()
    pytest.raises(LockHeldError, kv.lock, key, max_wait=0).match("minimum hold time")
    assert not second.lost().done()


def test_a_release_finds_out_that_another_holder_has_run(kv: Kvorum, key: str) -> None:
    with pytest.raises(LockLostError), kv.lock(key, lease=600) as first:
        kv.delete("lock:" + key)
        kv.lock(key).close()
        assert first.is_held()


def test_a_paused_holder_knows_of_its_loss_at_once(kv: Kvorum, key: str) -> None:
    code = """
lock = kv.lock(key, lease=1, margin=0.1)
print(flush=True)
input()
print(lock.is_held(), lock.lost().result())
"""
    with program(code, key) as holder:
        assert holder.stdout and holder.stdin and holder.stdout.readline()
        holder.send_signal(signal.SIGSTOP)
        try:
            holder.stdin.write("\n")
            holder.stdin.flush()
            lock = kv.lock(key, max_wait=LONG)
        finally:
            holder.send_signal(signal.SIGCONT)
        assert (
            holder.communicate(timeout=LONG)[0].startswith("False The lease was not renewed")
            and lock.is_held()
        )


def count_queued(nodes: str) -> int:
    pages = [urllib.request.urlopen(f"{url}/metrics").read().decode() for url in nodes.split()]
    lines = [line.split() for page in pages for line in page.splitlines()]
    return sum(int(float(line[-1])) for line in lines if line[0].startswith("kvorum_inserts_wait"))


def test_a_detached_lock_is_attached_ahead_of_its_waiters(kv: Kvorum, key: str) -> None:
    with kv.lock(key) as former:
        secret = former.detach(600)
    with ThreadPoolExecutor(5) as threads:
        waiter = threads.submit(kv.lock, key, max_wait=LONG)
        (lock,) = filter(None, threads.map(kv.attach_lock, [key] * 4, [secret] * 4))
        with lock:
            assert not waiter.done()
        with waiter.result() as last:
            assert former.token < lock.token < last.token


def test_clients_get_a_lock_in_order_of_arrival_but_not_one_that_was_cancelled(
    kv: Kvorum, nodes: str, key: str
) -> None:
    async def wait(number: int) -> None:
        # A lease of over a minute rules out the brief waits, between which a waiter is in no queue.
        async with AsyncKvorum(nodes, timeout=LONG) as own, own.lock(key, lease=61, max_wait=LONG):
            served.append(number)

    async def main() -> None:
        waiters: list[asyncio.Task[None]] = []
        with kv.lock(key):
            for number in range(4):
                waiters.append(asyncio.create_task(wait(number)))
                await asyncio.to_thread(until, lambda: count_queued(nodes) == len(waiters))
            waiters[1].cancel()
            await asyncio.wait([waiters[1]])
        await asyncio.wait(waiters)

    served: list[int] = []
    asyncio.run(main())
    assert served == [0, 2, 3] and kv.get("lock:" + key) is None


def test_a_forked_child_has_its_own_connections_and_ids_and_not_its_parents_lock(
    kv: Kvorum, key: str
) -> None:
    code = """
import warnings; warnings.simplefilter("ignore")
with kv.lock(key) as lock, kv.mirror(key) as mirror:
    child = os.fork()
    sums = [kv.add(key) for _ in range(20)]
    if not child:
        sys.exit(lock.is_held() or mirror.is_current())
    print(os.waitpid(child, 0)[1], lock.is_held(), kv.try_lock(key), kv.get(key))
"""
    assert program(code, key).communicate(timeout=LONG) == ("0 True None 40\n", "")


def test_an_open_client_neither_keeps_the_process_alive_nor_needs_the_main_thread(key: str) -> None:
    code = """
def work():
    threading.main_thread().join()
    print(kv.add(key), kv.mirror(key).is_current(), kv.lock(key).is_held())
kv.get(key)
threading.Thread(target=work).start()
"""
    assert program(code, key).communicate(timeout=LONG) == ("1 True True\n", "")


def test_closing_ends_everything(nodes: str, key: str) -> None:
    with Kvorum(nodes, timeout=LONG) as kv:
        lock, mirror, watch = kv.lock(key), kv.mirror(key), kv.watch(key)
    assert "closed" in lock.lost().result(LONG) and mirror.status().has_ended and list(watch) == []
    assert pytest.raises(RejectedError, kv.get, key).value.code == "closed"
    pytest.raises(LockLostError, lock.close).match("client was closed")
    until(lambda: not any(thread.name.startswith("kvorum") for thread in threading.enumerate()))


def test_asyncio(nodes: str, key: str) -> None:
    async def double(old: int) -> int:
        return 2 * old

    async def main() -> None:
        async with AsyncKvorum(nodes, timeout=LONG) as kv:
            changed: asyncio.Queue[str] = asyncio.Queue()
            async with (
                kv.mirror(key, on_change=lambda name, _: changed.put(name)) as mirror,
                kv.lock(key) as lock,
            ):
                assert sorted(await asyncio.gather(*[kv.add(key) for _ in range(100)])) == list(
                    range(1, 101)
                )
                assert await kv.update(key, double) == 200 and await kv.try_lock(key) is None
                while mirror.get(key) != 200:
                    await asyncio.wait_for(changed.get(), LONG)
            assert not lock.is_held() and [name async for name in kv.keys(key)] == [key]
            async for event in kv.watch(key, state=True):
                assert event.value == 200
                break
            lock = await kv.lock(key, max_wait=0)
        assert "closed" in await lock.lost()
        assert asyncio.all_tasks() == {asyncio.current_task()}

    asyncio.run(main())


def test_siblings_are_merged_with_their_context(key: str) -> None:
    with Kvorum(os.environ["TEST_SIBLINGS"], timeout=LONG) as kv:
        kv.put(key, "a")
        kv.put(key, "b")
        pytest.raises(SiblingsError, kv.get, key)
        entry = kv.get_entry(key)
        assert entry and sorted(entry.siblings) == ["a", "b"]
        kv.put(key, "ab", context=entry.context)
        assert (
            kv.get(key) == "ab"
            and pytest.raises(RejectedError, kv.add, key).value.code == "needs_lww"
        )


def test_tls_tokens_and_certificates(key: str) -> None:
    node, files = os.environ["TEST_SECURED"], Path(os.environ["TEST_FILES"])
    with Kvorum(
        node,
        authorities=files / "ca.pem",
        token_file=files / "token",
        timeout=LONG,
        connect_timeout=LONG,
    ) as kv:
        assert kv.add("app/" + key) == 1 and kv.mirror("app/" + key)["app/" + key] == 1
        assert pytest.raises(RejectedError, kv.put, key, 1).value.code == "forbidden"
        assert kv.once("app/once/" + key, lambda: 1) == 1
        assert pytest.raises(RejectedError, kv.watch, key).value.code == "forbidden"
        assert list(kv.keys("app/" + key)) == ["app/" + key]
        assert "app/" + key in kv.keys(readable_only=True)
        pytest.raises(RejectedError, list, kv.keys()).match(
            "only some of the keys. .*readable_only"
        )
        partial = pytest.raises(RejectedError, list, kv.entries("ap"))
        assert partial.match('the prefix "ap"') and partial.value.code == "forbidden"
    certificate = files / "client-shop.pem", files / "client-shop-key.pem"
    with Kvorum(node, authorities=files / "ca.pem", certificate=certificate, timeout=LONG) as kv:
        assert kv.add(key) == 1
    with Kvorum(node, authorities=files / "ca.pem", token="wrong", timeout=LONG) as kv:
        assert pytest.raises(RejectedError, kv.put, key, 1).value.code == "unauthenticated"
        assert pytest.raises(RejectedError, kv.mirror, key).value.code == "unauthenticated"
        pytest.raises(RejectedError, kv.mirror, key, optional=True)
    with Kvorum("https://" + node, timeout=LONG) as kv:
        pytest.raises(UnavailableError, kv.put, key, 1).match("certificate")
    pytest.raises(ValueError, Kvorum, node, authorities=files / "token").match("PEM")


def test_update_keeps_the_digits_of_numbers_that_it_does_not_change(
    kv: Kvorum, nodes: str, key: str
) -> None:
    def ask(method: str, query: str, body: str | None = None) -> str:
        address = nodes.split()[0].removeprefix("http://")
        with closing(http.client.HTTPConnection(address, timeout=LONG)) as connection:
            connection.request(
                method, f"/kv/{key}{query}", body, {"Content-Type": "application/json"}
            )
            return connection.getresponse().read().decode()

    def move(old: dict[str, Any]) -> dict[str, Any]:
        assert type(old["a"]) is float
        return {"moved": old["a"], "b": old["b"][::-1], "c": old["c"] + 1}

    ask("PUT", "", '{"value":{"a":1.123456789012345678,"b":[0.1,0.10,1e400],"c":1.50}}')
    kv.update(key, move)
    kv.update(key, lambda old: json.loads(json.dumps(old)) | {7: 0.1})
    assert (
        ask("GET", "?raw=true")
        == '{"moved":1.123456789012345678,"b":[1e400,0.10,0.1],"c":2.5,"7":0.1}'
    )


def test_each_call_of_a_burst_gets_its_own_result(nodes: str, key: str) -> None:
    async def main() -> list[Any]:
        async with AsyncKvorum(nodes, timeout=LONG) as kv:
            puts = [kv.put(f"{key}{number}" if number else "", number) for number in numbers]
            gets = [kv.get(f"{key}{number}") for number in numbers]
            return await asyncio.gather(*puts, *gets, return_exceptions=True)

    numbers = range(-100, 100)
    results = asyncio.run(main())
    assert isinstance(results[100], RejectedError)
    assert results[200:] == [number or None for number in numbers]


def test_an_empty_list_of_a_pattern_warns(
    kv: Kvorum, key: str, caplog: pytest.LogCaptureFixture
) -> None:
    assert not list(kv.keys(key)) and not caplog.text
    assert not list(kv.keys(key + "*")) and "not a pattern" in caplog.text


def test_large_values_travel_over_tls(key: str) -> None:
    async def read() -> object:
        async with AsyncKvorum(node, **settings) as kv:
            return await kv.get("app/" + key)

    node, files = os.environ["TEST_SECURED"], Path(os.environ["TEST_FILES"])
    settings: dict[str, Any] = {
        "authorities": files / "ca.pem",
        "token_file": files / "token",
        "timeout": LONG,
        "connect_timeout": LONG,
    }
    value = bytes(range(256)) * 2000
    with Kvorum(node, **settings) as kv:
        kv.put("app/" + key, value)
        assert kv.get("app/" + key) == value == asyncio.run(read())


def test_concurrent_callers_of_once_run_each_function_once(nodes: str, key: str) -> None:
    async def pay_all(endpoint: str) -> Any:
        async with AsyncKvorum(endpoint, timeout=LONG) as kv:
            return await asyncio.gather(
                *[kv.once(f"{key}{number % 20}", unused.pop) for number in range(60)]
            )

    async def main() -> Any:
        return await asyncio.gather(*map(pay_all, nodes.split()))

    unused = list(range(20))
    first, second, third = asyncio.run(main())
    assert first == second == third == first[:20] * 3 and not unused


def test_a_result_beyond_the_nodes_limit_is_not_made_again(kv: Kvorum, key: str) -> None:
    large = "x" * (2 << 20)
    assert pytest.raises(ResultNotStoredError, kv.once, key, lambda: large).value.result == large
    assert not pytest.raises(ResultNotStoredError, kv.once, key, lambda: 1).value.has_result


def test_once_takes_over_from_a_killed_and_a_paused_runner(
    kv: Kvorum, nodes: str, key: str
) -> None:
    def start(name: str) -> subprocess.Popen[str]:
        command = [sys.executable, "-c", code, nodes, key + name, name]
        return subprocess.Popen(command, stdout=subprocess.PIPE, text=True)

    code = f"""
import signal, sys, kvorum
def charge():
    signal.raise_signal(signal.Signals[sys.argv[3]])
    return "late"
print(kvorum.Kvorum(sys.argv[1], timeout={LONG}).once(sys.argv[2], charge, lease=2, margin=0))
"""
    with start("SIGKILL") as killed, start("SIGSTOP") as paused:
        try:
            assert killed.wait(LONG) == -signal.SIGKILL
            assert os.WIFSTOPPED(os.waitpid(paused.pid, os.WUNTRACED)[1])
            assert kv.once(key + "SIGKILL", lambda: "next") == "next"
            assert kv.once(key + "SIGSTOP", lambda: "next") == "next"
            paused.send_signal(signal.SIGCONT)
            assert paused.communicate(timeout=LONG)[0] == "next\n"
        finally:
            paused.kill()
    assert kv.get(key + "SIGSTOP")["result"] == "next"
