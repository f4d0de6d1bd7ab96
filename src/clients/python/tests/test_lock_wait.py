"""How waiters use the queue at a node. test_lock_cases.py has the choice of each request."""

import asyncio
import math
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

import pytest
from conftest import LONG, Connect, Mock, MockNode, Step, problem, until

from kvorum import AsyncKvorum, Kvorum, KvorumError, LockHeldError, RejectedError, UnavailableError
from kvorum._fairness import LockPlace

QUEUED = problem(412, "precondition_failed", queued=True)
TURNED_AWAY = problem(412, "precondition_failed")
HELD = {"value": {"holder": "Ada"}, "etag": "a"}
MISSING = problem(404, "not_found")


def operations(node: MockNode) -> str:
    return " ".join(item["op"] for item in node.items)


def test_a_waiter_keeps_its_place_through_several_requests_and_never_reads(
    mock: Mock, connect: Connect
) -> None:
    node = mock(lambda: threading.Event().wait(0.05) or QUEUED, *[QUEUED] * 3, "ok")
    assert connect(node.url).lock("report", max_wait=math.inf, lease=9).is_held()
    assert [item.get("ttl") for item in node.items] == [*["19000ms"] * 4, "3000ms", "19000ms"]
    assert all(item["first"] for item in node.items)
    queue, waited = zip(*node.waits, strict=True)
    assert max(queue[:4]) <= 250 and queue[4] <= 2000
    assert waited[1] >= 50 and list(waited) == sorted(waited)


@pytest.mark.parametrize(
    ("settings", "options", "ttl"),
    [({"retry_writes": False}, {}, 30), ({}, {"at_least": 3600}, 3600), ({}, {"lease": 590}, 600)],
)
def test_every_waiter_queues_with_a_reservation_and_gets_its_lease_from_the_confirmation(
    mock: Mock, settings: dict[str, Any], options: dict[str, Any], ttl: int
) -> None:
    reserved = {"etag": "reserved", "timestamp": "1.00000", "queued": True}
    node = mock(HELD, reserved, {"etag": "confirmed", "timestamp": "2.00000"})
    with Kvorum(node.url, timeout=LONG, **settings) as kv:
        assert kv.lock("report", max_wait=LONG, **options).token == 2 << 16
    _, reservation, confirmation = node.items
    assert (reservation["ttl"], reservation["ifNoneMatch"], len(node.waits)) == ("3000ms", "*", 1)
    assert (confirmation["ttl"], confirmation["ifMatch"]) == (f"{ttl}000ms", "reserved")


def test_a_lost_reservation_means_that_the_lock_is_held(mock: Mock) -> None:
    node = mock(*[QUEUED] * 4, "ok", TURNED_AWAY, "ok")
    with Kvorum(node.url, timeout=LONG) as kv, kv.lock("report", max_wait=LONG):
        assert [item["ttl"] for item in node.items[4:]] == [
            "3000ms",
            "30000ms",
            "6000ms",
            "30000ms",
        ]


def test_a_caller_that_waits_in_short_steps_keeps_its_place_until_it_is_served(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def wait(begin: float, end: float, *, is_served: bool = False) -> float:
        monkeypatch.setattr("kvorum._fairness.now", lambda: begin)
        since = place.enter()
        monkeypatch.setattr("kvorum._fairness.now", lambda: end)
        place.leave(is_served=is_served)
        return since

    place = LockPlace()
    assert [wait(1, 2), wait(2.5, 3, is_served=True), wait(3.1, 4), wait(5, 6)] == [1, 1, 3.1, 5]


@pytest.mark.parametrize("is_free", [False, True])
def test_a_wait_that_has_ended_names_the_holder_or_takes_a_free_lock(
    mock: Mock, is_free: bool
) -> None:
    def answer() -> Step:
        if node.items[-1]["op"] == "get":
            return MISSING if is_free and node.waits else HELD
        if len(node.waits) == operations(node).count("put"):
            return threading.Event().wait(node.waits[-1][0] / 1000) or QUEUED
        return "ok"

    node = mock(answer)
    with Kvorum(node.url, timeout=LONG) as kv:
        if is_free:
            until(lambda: kv.try_lock("report", max_wait=0.1))
        else:
            pytest.raises(LockHeldError, kv.lock, "report", max_wait=0.1).match("held by Ada")


def test_a_waiter_that_no_node_queues_backs_off(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    def backoff(attempt: int, **_: float) -> float:
        attempts.append(attempt)
        return 0

    attempts: list[int] = []
    monkeypatch.setattr("kvorum._acquisition.backoff", backoff)
    node = mock(TURNED_AWAY, TURNED_AWAY, QUEUED, TURNED_AWAY, "ok")
    with Kvorum(node.url, timeout=LONG) as kv, kv.lock("report", max_wait=LONG):
        assert attempts == [0, 1]


def test_a_burst_of_locks_has_only_so_many_waiting_inserts(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await asyncio.gather(*[kv.lock(str(name), max_wait=LONG) for name in range(20)])

    monkeypatch.setattr("kvorum._lock_wait._MAX_WAITING_INSERTS", 3)
    node = mock("store")
    asyncio.run(main())
    assert (len(node.stored), len(node.waits)) == (20, 3)


def test_waiters_for_more_locks_than_connections_take_turns_in_the_queue(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            waiters = [asyncio.ensure_future(kv.lock(name, max_wait=LONG)) for name in "abc"]
            await asyncio.to_thread(until, lambda: len(reserved()) == 3)
        await asyncio.gather(*waiters, return_exceptions=True)

    def reserved() -> set[str]:
        return {item["key"] for item in node.items.copy() if item.get("ttl") == "3000ms"}

    monkeypatch.setattr("kvorum._lock_wait._MAX_WAITING_INSERTS", 1)
    node = mock("store")
    node.stored = {f"lock:{name}": HELD for name in "abc"}
    asyncio.run(main())
    assert max(queue for queue, _ in node.waits) <= 250


def test_a_lock_that_finds_the_wait_queue_full_sends_nothing(mock: Mock) -> None:
    answered = threading.Event()
    node: MockNode = mock(lambda: (node.items[-1]["key"] != "k" or answered.wait()) and "store")
    with Kvorum(node.url, timeout=LONG, connections=1, wait_queue=0) as kv:
        threading.Thread(target=kv.get, args=["k"], daemon=True).start()
        until(lambda: node.items)
        pytest.raises(UnavailableError, kv.lock, "report", max_wait=1.1).match("too many calls")
        answered.set()
    assert {item["key"] for item in node.items} == {"k"}


def test_a_queued_insert_holds_up_no_call_and_is_not_hedged(mock: Mock) -> None:
    granted = threading.Event()
    one, two = mock(lambda: granted.wait() and "ok", "ok"), mock()
    with Kvorum(one.url, two.url, timeout=LONG, connections=1) as kv, ThreadPoolExecutor() as pool:
        lock = pool.submit(kv.lock, "report", max_wait=LONG)
        until(lambda: one.items)
        kv.get("lock:report")
        # An ordinary request would be overdue after half a second.
        granted.wait(0.7)
        granted.set()
        assert lock.result(LONG).is_held()
    assert operations(one) == "put get" and not two.items


def test_a_waiter_leaves_a_frozen_node_with_the_same_id_and_then_queues_again(mock: Mock) -> None:
    one, two = mock(), mock(QUEUED, "ok")
    one.script = [lambda: one.awake.clear() or one.hang()]  # type: ignore[func-returns-value]
    with Kvorum(one.url, two.url, timeout=LONG) as kv:
        assert kv.lock("report", max_wait=LONG).is_held()
    repeat, again = two.items
    assert repeat["id"] == one.items[0]["id"] and "first" not in repeat and again["first"]
    assert two.waits[1][1] >= 100


@pytest.mark.parametrize("was_granted", [False, True])
def test_a_cancelled_waiter_hangs_up_and_releases_what_it_was_granted(
    mock: Mock, was_granted: bool
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            acquiring = asyncio.ensure_future(kv.lock("report", max_wait=LONG))
            await asyncio.to_thread(until, lambda: node.items)
            acquiring.cancel()
            await asyncio.wait([acquiring])

    node = mock()
    node.script = ["hold", "ok" if was_granted else QUEUED, "ok"]
    asyncio.run(main())
    assert operations(node) == ("put put delete" if was_granted else "put put")
    assert node.items[1]["id"] == node.items[0]["id"] and "first" not in node.items[1]
    assert node.hung_up.wait(LONG)


def test_closing_a_client_takes_its_waiters_out_of_the_queue(mock: Mock) -> None:
    node = mock()
    node.script = ["hold", QUEUED]
    with ThreadPoolExecutor() as pool:
        with Kvorum(node.url, timeout=LONG) as kv:
            lock = pool.submit(kv.lock, "report", max_wait=LONG)
            until(lambda: node.items)
        assert pytest.raises(KvorumError, lock.result, LONG).value.code == "closed"
    assert operations(node) == "put put" and node.waits[1][0] == 0


@pytest.mark.parametrize("refusals", [0, 1, 4])
def test_a_lock_or_reservation_that_arrives_while_its_client_closes_is_released(
    mock: Mock, connect: Connect, refusals: int
) -> None:
    node = mock(*[QUEUED] * refusals, "hold", "store")
    kv = connect(node.url)
    with ThreadPoolExecutor() as pool:
        lock = pool.submit(kv.lock, "report", max_wait=LONG)
        until(lambda: len(node.items) > refusals)
        kv.close()
        assert pytest.raises(KvorumError, lock.result, LONG).value.code == "closed"
    assert operations(node).endswith("put put delete") and not node.stored


def test_a_task_that_waits_for_its_own_clients_lock_leaves_none_when_the_program_ends(
    mock: Mock,
) -> None:
    async def main() -> None:
        async def refresh() -> None:
            with suppress(RejectedError):
                await kv.lock("report", max_wait=LONG)

        async with AsyncKvorum(node.url, timeout=LONG) as kv, kv.lock("report"):
            node.script = ["store", "hold", "store"]
            asyncio.create_task(refresh())
            await asyncio.to_thread(until, lambda: len(node.items) == 3)

    node = mock("store")
    asyncio.run(main())
    assert [item.get("ttl") for item in node.items[1:3]] == [None, "3000ms"] and not node.stored
