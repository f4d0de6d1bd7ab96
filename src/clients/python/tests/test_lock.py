"""Leases and their release, against mock nodes."""

import asyncio
import gc
import sys
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack

import pytest
from conftest import LONG, Json, Mock, Step, problem, suspend, until

from kvorum import AsyncKvorum, Kvorum, LockLostError, RejectedError, UnavailableError
from kvorum._runtime import Condition
from kvorum._time import now


def test_a_lock_is_lost_when_its_lease_cannot_be_renewed(mock: Mock) -> None:
    node = mock("ok")
    node.script.append(node.hang)
    with Kvorum(node.url, timeout=2) as kv:
        lock = kv.lock("report", lease=1, margin=7)
        assert "not renewed in time" in lock.lost().result(LONG) and not lock.is_held()
    assert (node.items[0]["ttl"], node.items[0]["ifNoneMatch"], node.items[1]["ifMatch"]) == (
        "8000ms",
        "*",
        "e",
    )


def test_a_wrong_token_costs_a_lock_one_failed_login(mock: Mock) -> None:
    node = mock(problem(401, "unauthenticated"))
    with Kvorum(node.url, timeout=LONG) as kv:
        assert pytest.raises(RejectedError, kv.lock, "report").value.code == "unauthenticated"
    assert [item["op"] for item in node.items] == ["put"]


def test_a_lock_waits_for_a_token_that_takes_longer_than_its_first_write(mock: Mock) -> None:
    def slow_token() -> str:
        until(lambda: any(item["op"] == "get" for item in node.items))
        return "new"

    def respond() -> Step:
        if node.items[-1]["authorization"] == "Bearer old":
            return (problem(401, "unauthenticated"),)
        return node.free_lock()

    node, tokens = mock(respond), iter(["old"])
    kv = Kvorum(node.url, token=lambda: next(tokens, "") or slow_token(), timeout=LONG)
    with kv, kv.lock("report") as lock:
        assert lock.is_held()


def test_a_renewal_without_an_id_leaves_a_node_that_hangs_before_the_lease_ends(mock: Mock) -> None:
    one, two = mock(problem(404, "not_found"), "ok"), mock()
    one.script.append(one.hang)
    with Kvorum(one.url, two.url, timeout=LONG, retry_writes=False) as kv:
        lock = kv.lock("report", lease=4)
        until(lambda: two.items or not lock.is_held())
    assert two.items[0]["value"]["renewed"]


@pytest.mark.parametrize("successor", [{}, {"lock:report": {"value": {"id": "x"}, "etag": "x"}}])
def test_leaving_the_block_fails_if_only_the_release_knows_of_the_loss(
    mock: Mock, successor: dict[str, Json]
) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        with pytest.raises(LockLostError) as failure, kv.lock("report", lease=600) as lock:
            node.stored = successor.copy()
            assert lock.is_held()
        lock.close()
    assert failure.value.code == "lock_lost" and not isinstance(failure.value, UnavailableError)
    assert node.stored == successor


def test_closing_a_lock_whose_lease_has_run_out_fails_and_still_frees_its_key(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            lock = await kv.lock("report")
            monkeypatch.setattr("kvorum._time.now", lambda: now() + 25)
            with pytest.raises(LockLostError, match="not renewed in time"):
                await lock.close()
            await lock.close()

    node = mock("store")
    asyncio.run(main())
    assert not node.stored


def test_the_works_own_exception_comes_before_the_loss(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv, kv.lock("report"):
            node.stored.clear()
            raise KeyError

    node = mock("store")
    pytest.raises(KeyError, asyncio.run, main())
    with pytest.raises(KeyError), Kvorum(node.url, timeout=LONG) as kv, kv.lock("report"):
        node.stored.clear()
        raise KeyError


def test_closing_after_a_failed_job_reports_no_loss(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv, kv.lock("report", at_least=600) as lock:
        node.stored.clear()
        lock.close_now()
    assert "delete" in [item["op"] for item in node.items]


def test_a_renewal_that_overtakes_the_release_is_no_loss(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv, kv.lock("report", lease=600):
        value = node.stored["lock:report"]["value"] | {"renewed": True}
        node.stored["lock:report"] = {"value": value, "etag": "renewed"}
    assert not node.stored


@pytest.mark.parametrize("failure", ["drop", problem(507, "disk_full")])
def test_a_failed_release_is_no_loss_and_is_retried_conditionally(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture, failure: Step
) -> None:
    monkeypatch.setattr("kvorum._leased_key._RETRY_PAUSE", 0.001)
    node = mock("store")
    with Kvorum(node.url, timeout=LONG, retry_writes=False) as kv:
        with kv.lock("report", lease=1800):
            node.script = [failure] * 3 + ["store"]
        until(lambda: not node.stored)
    assert "could not be released" in caplog.text
    assert all("ifMatch" in item for item in node.items if item["op"] == "delete")


def test_a_task_that_holds_a_lock_when_its_program_ends_releases_it(mock: Mock) -> None:
    async def main() -> None:
        async def refresh() -> None:
            async with kv.lock("report"):
                held.set()
                await asyncio.Event().wait()

        held = asyncio.Event()
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            tasks.append(asyncio.create_task(refresh()))
            await held.wait()
        assert node.stored

    tasks: list[asyncio.Task[None]] = []
    node = mock("store")
    asyncio.run(main())
    assert tasks[0].cancelled() and not node.stored


def test_a_lock_object_is_entered_only_once_and_only_while_it_is_held(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        with kv.lock("report") as lock:
            pytest.raises(RuntimeError, lock.__enter__).match("already used")
            assert lock.is_held()
        closed = kv.lock("report")
        closed.close()
        pytest.raises(RuntimeError, closed.__enter__)
        lost = kv.lock("report")
    pytest.raises(UnavailableError, lost.__enter__).match("was lost")


def test_a_task_that_lost_a_shared_lock_does_not_release_its_successors(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            shared = kv.lock("report", lease=600)
            with pytest.raises(LockLostError):
                async with shared as first:
                    node.stored.clear()
                    second = await asyncio.create_task(shared.__aenter__())
            assert not first.is_held() and second.is_held() and node.stored

    node = mock("store")
    asyncio.run(main())


def test_a_lock_is_renewed_although_neither_it_nor_its_client_is_kept(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    def connect() -> Kvorum:
        return Kvorum(node.url, timeout=LONG, retry_writes=False)

    node = mock("store")
    assert connect().try_lock("tried")
    assert connect().lock("dropped").token
    ExitStack().enter_context(connect().lock("stacked"))
    with ExitStack():
        connect().lock("entered").__enter__()
    gc.collect()
    suspend(monkeypatch, 7)
    until(lambda: [each["value"]["renewed"] for each in node.stored.values()] == [True] * 4)

    node.stored.clear()
    suspend(monkeypatch, 7)
    until(lambda: "kvorum" not in [thread.name for thread in threading.enumerate()])


def test_a_spare_thread_renews_the_locks_that_can_get_none(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("kvorum._spare_renewer._IS_NEEDED", True)
    node = mock("store")
    with Kvorum(node.url, timeout=LONG, retry_writes=False) as kv:
        kv.get("k")
        monkeypatch.setattr("kvorum._io.blocking.start_thread", lambda *_, **__: None)
        locks = [kv.lock(name, lease=600) for name in "ab"]
        suspend(monkeypatch, 300)
        until(lambda: all(each["value"]["renewed"] for each in node.stored.values()))
    assert all("closed" in lock.lost().result(LONG) for lock in locks)


def test_without_any_thread_a_loss_is_reported_once_it_is_noticed(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("kvorum._io.blocking.start_thread", lambda *_, **__: None)
    with Kvorum(mock("store").url, timeout=LONG) as kv:
        lock = kv.lock("report")
    assert not lock.is_held() and lock.lost().done()


def test_a_cancelled_acquisition_is_released_even_if_its_write_lands_late(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG, retry_writes=False) as kv:
            acquiring = asyncio.create_task(kv.try_lock("report", at_least=600))
            await asyncio.to_thread(until, lambda: len(node.items) == 2)
            acquiring.cancel()
            await asyncio.wait([acquiring])
            node.apply(node.items[1])
            assert node.stored

    node = mock()
    node.script = ["store", node.hang, "store"]
    asyncio.run(main())
    assert not node.stored


def test_an_outage_does_not_hold_up_the_cancellation_of_a_first_write(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=2 * LONG) as kv:
            await kv.get("k")
            node.awake.clear()
            acquiring = asyncio.ensure_future(kv.lock("report", max_wait=LONG))
            await asyncio.to_thread(until, lambda: len(node.items) > 1)
            acquiring.cancel()
            done, _ = await asyncio.wait([acquiring], timeout=LONG)
            node.awake.set()
            assert done

    node = mock("store")
    monkeypatch.setattr("kvorum._session._CLEANUP_WAIT", 2 * LONG)
    asyncio.run(main())


def test_a_cancelled_release_is_completed_and_keeps_the_minimum_hold(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG, retry_writes=False) as kv:
            lock = await kv.lock("report", at_least=600)
            node.script = [node.hang, "store"]
            closing = asyncio.create_task(lock.close())
            await asyncio.to_thread(until, lambda: len(node.script) == 1)
            while closing.cancel():
                await asyncio.sleep(0)

    node = mock("store")
    asyncio.run(main())
    assert node.stored["lock:report"]["value"]["released"]


def test_a_renewal_does_not_wait_for_a_connection(mock: Mock) -> None:
    node = mock("store")
    renewed = threading.Event()
    with (
        Kvorum(node.url, timeout=2 * LONG, connections=1, retry_writes=False) as kv,
        kv.lock("report", lease=4),
    ):
        node.script = [lambda: (node.items[-1]["key"] != "k" or renewed.wait()) and "store"]
        threading.Thread(target=kv.put, args=["k", 1]).start()
        until(lambda: node.stored["lock:report"]["value"]["renewed"])
        assert "k" not in node.stored
        renewed.set()


def test_a_short_sleep_renews_a_lock_and_a_long_one_ends_it_without_the_cluster(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        lock = kv.lock("report", lease=600)
        suspend(monkeypatch, 300)
        until(lambda: node.stored["lock:report"]["value"]["renewed"])
        suspend(monkeypatch, -86_400)
        assert lock.is_held()

        node.script = ["drop"]
        suspend(monkeypatch, 86_400 + 600)
        assert not lock.is_held()
        assert "not renewed in time" in lock.lost().result(LONG)


@pytest.mark.skipif(sys.platform != "linux", reason="only there the clock counts sleep")
def test_a_clock_that_counts_sleep_ignores_the_date(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    with Kvorum(mock("store").url, timeout=LONG) as kv, kv.lock("report", lease=600) as lock:
        wall = time.time
        monkeypatch.setattr(time, "time", lambda: wall() + 86_400)
        assert lock.is_held()


def test_a_task_that_slept_through_its_lease_hears_of_the_loss_within_a_second(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def sleep_through(_: Condition, predicate: Callable[[], object], deadline: float) -> bool:
        waits.append(deadline - now())
        monkeypatch.undo()
        suspend(monkeypatch, 86_400)
        return bool(predicate())

    async def main() -> str:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            lock = await kv.lock("report", lease=600)
            monkeypatch.setattr(Condition, "wait_for", sleep_through)
            return await asyncio.wait_for(lock.lost(), LONG)

    node = mock("store")
    waits: list[float] = []
    assert "not renewed in time" in asyncio.run(main())
    assert waits[0] <= 0.5


def test_a_free_lock_takes_one_write_unless_an_unowned_lock_would_be_costly(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        kv.lock("a")
        kv.try_lock("b", max_wait=LONG)
        kv.lock("c", max_wait=0)
        kv.lock("d", max_wait=LONG, at_least=1)
        kv.lock("e", lease=600)
    assert [item["op"] for item in node.items] == ["put"] + ["get", "put"] * 4


def test_a_first_write_that_met_an_outage_is_undone_afterwards(mock: Mock) -> None:
    node = mock()
    node.script = [lambda: "drop" if node.items[-1]["op"] == "put" else problem(503, "disk_full")]
    with Kvorum(node.url, timeout=LONG) as kv:
        pytest.raises(UnavailableError, kv.lock, "report", max_wait=1.5)
        sent = len(node.items)
        until(lambda: len(node.items) > sent)
        node.apply(node.items[0])
        assert node.stored
        node.script = ["store"]
        until(lambda: not node.stored)
