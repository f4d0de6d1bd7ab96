"""Shared batches, the order of a key, deadlines in queues, and the pacing of updates."""

import asyncio
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from conftest import LONG, Mock, MockNode, problem, until

from kvorum import AsyncKvorum, Kvorum, Operation, UnavailableError, UnknownOutcomeError
from kvorum._call import Call
from kvorum._fairness import UpdatePacing
from kvorum._request import Request
from kvorum._session import Session
from kvorum._time import now


def slow_down(node: MockNode, monkeypatch: pytest.MonkeyPatch, seconds: float = 0.5) -> None:
    """Makes each request take this long by the clock of the client's queues."""
    for module in "batcher", "deadline", "fairness", "key_order", "runtime", "update":
        monkeypatch.setattr(f"kvorum._{module}.now", lambda: now() + len(node.batches) * seconds)


def increment(old: int) -> int:
    return old + 1


def test_a_burst_of_ten_thousand_travels_in_batches(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=2 * LONG) as kv:
            await asyncio.gather(*[kv.put(str(number), 1) for number in range(10_000)])

    node = mock()
    asyncio.run(main())
    assert len({item["key"] for item in node.items}) == 10_000
    assert len(node.batches) < 250 and max(len(items) for _, items in node.batches) == 64


def test_a_shared_batch_holds_only_reads_or_only_writes_of_different_keys(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await asyncio.gather(*[kv.add(key) if key < "x" else kv.get(key) for key in "zaxbayc"])

    node = mock()
    asyncio.run(main())
    assert {"".join(item["key"] for item in items) for _, items in node.batches} == {
        "z",
        "abc",
        "xy",
        "a",
    }


def test_a_burst_begins_with_one_batch(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            burst = asyncio.gather(*[kv.get(str(number)) for number in range(300)])
            # The hedges show that further batches have had their time.
            await asyncio.to_thread(until, lambda: len(node.batches) >= 4)
            keys = {item["key"] for item in node.items}
            answered.set()
            await burst
            assert len(keys) == 1 + 64

    answered = threading.Event()
    node = mock(lambda: answered.wait() and "ok")
    asyncio.run(main())


def test_threads_get_their_own_results_from_shared_batches(mock: Mock) -> None:
    def write_and_read(number: int) -> object:
        kv.put(str(number), number)
        return kv.get(str(number))

    node = mock("store")
    with Kvorum(node.url, timeout=LONG, connections=2) as kv, ThreadPoolExecutor(32) as threads:
        assert list(threads.map(write_and_read, range(200))) == list(range(200))
    assert max(len(items) for _, items in node.batches) > 1


def test_a_read_follows_an_earlier_write_whose_id_is_replaced(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await kv.put("k", "old")
            node.script = [problem(503, "clock_skew"), "store"]
            _, value = await asyncio.gather(kv.put("k", "new"), kv.get("k"))
            assert value == "new"

    node = mock("store")
    asyncio.run(main())


def test_reads_pass_writes_once_an_attempt_has_failed(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await kv.put("k", "old")
            node.refuses = "put"
            puts = asyncio.gather(*[kv.put("k", number) for number in range(3)])
            assert [await asyncio.create_task(kv.get("k")), await kv.get("k")] == ["old", "old"]
            node.refuses = ""
            await puts

    node = mock("store")
    asyncio.run(main())
    assert node.stored["k"]["value"] == 2


def test_calls_keep_their_order_past_a_node_that_refuses_the_connection(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(dead.url, node.url, timeout=LONG) as kv:
            assert (await asyncio.gather(kv.put("k", 1), kv.put("k", 2), kv.get("k")))[2] == 2

    dead, node = mock(), mock("store")
    dead.end()
    asyncio.run(main())


def alternate(kv: AsyncKvorum, write: str) -> list["asyncio.Task[Any]"]:
    """Five pairs of a write and a read. The first write goes alone, and the rest is a backlog."""
    pairs = [(getattr(kv, write)("k", number), kv.get("k")) for number in range(1, 6)]
    return [asyncio.create_task(call) for pair in pairs for call in pair]


def test_adds_overtake_queued_reads_but_a_put_does_not(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            calls = asyncio.gather(*alternate(kv, "add"), kv.put("k", 0))
            await asyncio.to_thread(until, lambda: len(node.items) >= 5)
            answered.set()
            await calls

    answered = threading.Event()
    node = mock(lambda: answered.wait() and "ok", has_ids=False)
    asyncio.run(main())
    operations = [item["op"] for item in node.items]
    assert operations[:10] == ["patch"] * 5 + ["get"] * 5 and operations[-1] == "put"


def test_adds_among_other_writes_join_their_pipeline(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            groups = [(kv.put_if_absent("k", 0), kv.add("k"), kv.get("k")) for _ in range(5)]
            await asyncio.gather(kv.delete("k"), *[call for group in groups for call in group])

    node = mock(has_ids=False)
    asyncio.run(main())
    assert [len(items) for _, items in node.batches] == [1, 15]


def test_a_read_does_not_wait_for_the_add_that_overtook_it(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            earlier = asyncio.gather(kv.add("k"), kv.get("k"))
            await asyncio.to_thread(until, lambda: node.items)
            later = asyncio.create_task(kv.add("k"))
            await earlier
            has_read.set()
            assert await later == 1

    def answer_once_overtaken() -> str:
        until(lambda: len(node.items) == 2)
        return "ok"

    has_read = threading.Event()
    node = mock(answer_once_overtaken, lambda: has_read.wait() and "ok", "ok", has_ids=False)
    asyncio.run(main())


def test_reads_pass_a_backlog_of_adds_that_fail(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            calls = alternate(kv, "add")
            await asyncio.gather(*calls[1::2])
            node.script = ["ok"]
            await asyncio.gather(*calls)

    node = mock("ok", "store")
    node.refuses = "patch"
    asyncio.run(main())


def test_a_backlog_of_takes_and_reads_travels_in_one_batch_in_order(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await asyncio.gather(*alternate(kv, "take"))

    node = mock()
    asyncio.run(main())
    batches = [[item["op"] for item in items] for _, items in node.batches]
    assert ["delete", "get"] * 4 in batches


def test_a_pipeline_has_one_put_and_repeats_the_read_if_its_id_is_replaced(mock: Mock) -> None:
    def refuse_id() -> object:
        if len(node.batches[-1][1]) < 3:
            return "store"
        return [{"value": 1}, problem(503, "clock_skew"), {"value": 1}]

    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            assert (await asyncio.gather(*alternate(kv, "put")))[1::2] == [1, 2, 3, 4, 5]

    node = mock(refuse_id)
    asyncio.run(main())
    assert max(len(items) for _, items in node.batches) == 3


def test_a_read_that_fails_leaves_its_pipeline(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await asyncio.gather(*alternate(kv, "put"))

    # The put misses its window whenever it waits behind the read.
    late = [problem(503, "not_ready"), problem(503, "id_too_old"), {"value": 0}]
    node: MockNode = mock(lambda: late if len(node.batches[-1][1]) == 3 else "ok")
    asyncio.run(main())


def test_reads_leave_a_pipeline_whose_writes_fail(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            calls = alternate(kv, "take")
            await asyncio.gather(*calls[1::2])
            node.script = ["ok"]
            await asyncio.gather(*calls)

    node = mock("ok", "store")
    node.refuses = "delete"
    asyncio.run(main())


def test_a_pipeline_is_not_hedged_without_its_writes(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG, retry_writes=False) as kv:
            calls = alternate(kv, "take")
            await asyncio.to_thread(until, lambda: len(node.batches) >= 3)
            # The hedge of a later call shows that the pipeline has had its time.
            other = asyncio.create_task(kv.get("other"))
            await asyncio.to_thread(until, lambda: len(node.batches) >= 5)
            answered.set()
            await asyncio.gather(other, *calls)

    answered = threading.Event()
    node = mock("ok", "ok", lambda: answered.wait() and "ok")
    asyncio.run(main())
    assert [item["key"] for item in node.items].count("k") == 10


def test_a_write_passes_a_read_whose_attempt_has_failed(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            first = asyncio.create_task(kv.put("k", 1))
            read = asyncio.create_task(kv.get("k"))
            await asyncio.gather(first, kv.put("k", 2))
            node.refuses = ""
            assert await read == 2

    node = mock("store")
    node.refuses = "get"
    asyncio.run(main())


def test_a_write_does_not_pass_a_queued_read(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            # The second write could share the batch of the first, which is ahead of the read.
            calls: list[Awaitable[object]] = [
                kv.get("a"),
                kv.put("b", 1),
                kv.get("k"),
                kv.put("k", 1),
                kv.get("k"),
                kv.put("k", 2),
            ]
            assert (await asyncio.gather(*calls))[2::2] == [None, 1]

    node = mock("store")
    asyncio.run(main())
    assert {len(items) for _, items in node.batches} == {1}


@pytest.mark.parametrize("method", ["put", "add", "get", "update", "batch"])
def test_a_full_queue_refuses_the_newest_calls_of_its_longest_key(mock: Mock, method: str) -> None:
    async def main() -> list[object]:
        async def batch(key: str, value: int) -> object:
            return (await kv.batch([Operation.put(key, value)]))[0].entry

        async with AsyncKvorum(mock().url, timeout=LONG, connections=1, wait_queue=6) as kv:
            call: Callable[..., Awaitable[object]] = (
                batch if method == "batch" else getattr(kv, method)
            )
            calls = [call(key, str if method == "update" else 1) for key in "kkkkkjjkab"]
            return await asyncio.gather(*calls, return_exceptions=True)

    errors = {
        index: each for index, each in enumerate(asyncio.run(main())) if isinstance(each, Exception)
    }
    assert list(errors) == [3, 4, 7]
    assert all(
        isinstance(each, UnavailableError) and "wait_queue" in str(each) for each in errors.values()
    )


def test_a_batch_that_waits_for_one_key_does_not_hold_up_its_others(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=2 * LONG) as kv:
            batch = kv.batch([Operation.put("stuck", 1), Operation.put("free", 1)])
            calls = asyncio.gather(kv.add("stuck"), batch)
            assert await asyncio.create_task(kv.get("free", timeout=LONG)) == 1
            node.script = ["ok"]
            assert all(outcome.succeeded for outcome in (await calls)[1])

    node = mock("store")
    node.refuses = "patch"
    asyncio.run(main())


def test_a_counter_that_fails_leaves_a_connection_to_other_keys(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=2 * LONG) as kv:
            adds = asyncio.gather(*[kv.add("k") for _ in range(40)])
            assert await asyncio.create_task(kv.get("other", timeout=LONG)) is None
            node.script = ["ok"]
            await adds

    node = mock("store")
    node.refuses = "patch"
    asyncio.run(main())


@pytest.mark.parametrize("size", [300, 300_000])
@pytest.mark.parametrize("large", [1, 5, 9])
def test_a_value_beyond_the_limit_fails_only_its_own_call(
    mock: Mock, size: int, large: int
) -> None:
    async def main() -> list[Any]:
        async with AsyncKvorum(node.url, timeout=LONG, max_answer_bytes=200) as kv:
            return await asyncio.gather(*map(kv.get, node.stored), return_exceptions=True)

    node = mock("store")
    node.stored = {
        str(number): {"value": "x" * size if number == large else number} for number in range(10)
    }
    results = asyncio.run(main())
    assert results.pop(large).code == "too_large"
    assert results == [number for number in range(10) if number != large]


def test_a_cancelled_call_is_not_repeated_and_leaves_its_batch_to_the_others(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await kv.get("time")
            node.script = [lambda: cancelled.wait() and "drop"]
            adds = {key: asyncio.create_task(kv.add(key)) for key in "abcd"}
            await asyncio.to_thread(until, lambda: len({each["key"] for each in node.items}) == 5)
            adds.pop("b").cancel()
            node.script = ["ok"]
            cancelled.set()
            assert await asyncio.gather(*adds.values()) == [1, 1, 1]

    node, cancelled = mock(), threading.Event()
    asyncio.run(main())
    shared = ["".join(item["key"] for item in items) for _, items in node.batches if len(items) > 1]
    assert (shared[0], shared[-1]) == ("bcd", "cd")


def test_a_read_fails_over_although_a_concurrent_write_cannot(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(one.url, two.url, timeout=LONG, retry_writes=False) as kv:
            await kv.get("time")
            one.script = [one.hang]
            alone = asyncio.create_task(kv.get("a"))
            add = asyncio.create_task(kv.add("b"))
            assert list(await asyncio.gather(alone, kv.get("c"))) == [1, 1]
            one.ended.set()
            with pytest.raises(UnknownOutcomeError):
                await add

    one, two = mock(), mock()
    asyncio.run(main())
    assert "b" not in [item["key"] for item in two.items]


@pytest.mark.parametrize("keys", ["k" * 20, "abcdefghijklmnopqrst"])
@pytest.mark.parametrize("settings", [{}, {"timeout": 5}])
def test_only_the_default_timeout_restarts_while_the_queue_moves(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, keys: str, settings: dict[str, Any]
) -> None:
    async def main() -> list[Any]:
        async with AsyncKvorum(node.url, connections=1, **settings) as kv:
            return await asyncio.gather(*[kv.put(key, 1) for key in keys], return_exceptions=True)

    node = mock()
    slow_down(node, monkeypatch)
    assert isinstance(asyncio.run(main())[-1], UnavailableError) == bool(settings)


def test_close_waits_for_a_burst_while_the_queue_moves(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        kv = AsyncKvorum(node.url)
        await asyncio.gather(*[kv.put("k", number) for number in range(20)], kv.close())

    node = mock("store")
    slow_down(node, monkeypatch)
    asyncio.run(main())
    assert node.stored["k"]["value"] == 19


def test_a_batch_behind_a_burst_on_one_key_keeps_the_time_for_its_other_keys(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url) as kv:
            burst = asyncio.gather(*[kv.put("busy", number) for number in range(20)])
            batch = kv.batch([Operation.put("idle", 1), Operation.put("busy", 1)])
            _, outcomes = await asyncio.gather(burst, batch)
            assert [outcome.failure for outcome in outcomes] == [None, None]

    node = mock()
    slow_down(node, monkeypatch)
    asyncio.run(main())


def test_each_add_of_a_batch_has_the_whole_timeout_if_a_node_runs_them_one_by_one(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    def record_slowly(request: Request, *arguments: Any) -> None:
        served.append(request)
        record_success(request, *arguments)

    served: list[Request] = []
    record_success = Request.record_success
    monkeypatch.setattr(Request, "record_success", record_slowly)
    monkeypatch.setattr("kvorum._call.Call._choose_hedge", lambda *_: None)
    for module in "call", "deadline":
        monkeypatch.setattr(f"kvorum._{module}.now", lambda: now() + len(served) * LONG / 2)
    # These results are too long to arrive at once.
    node = mock({"value": 1, "timestamp": "1.00000", "padding": "x" * 1_000_000})
    with Kvorum(node.url, timeout=LONG) as kv:
        assert all(outcome.succeeded for outcome in kv.batch([Operation.add("k")] * 4))
    assert len(node.batches) == 1


DELETES = [Operation.delete(str(number)) for number in range(6 * 256)]


@pytest.mark.parametrize(
    ("last", "connections", "overlap"),
    [
        (Operation.delete("last"), 32, 4),
        (Operation.delete("last"), 3, 2),
        (Operation.delete("0"), 32, 1),
        (Operation.take("last"), 32, 1),
    ],
)
def test_only_deletes_of_different_keys_overlap_and_a_cancellation_ends_them_all(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, last: Operation, connections: int, overlap: int
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG, connections=connections) as kv:
            batch = asyncio.create_task(kv.batch([*DELETES, last]))
            await asyncio.to_thread(until, lambda: len(node.batches) > overlap)
            batch.cancel()
            await asyncio.wait([batch])
            assert len(started) == (1 + overlap) * 256
            assert all(map(Request.has_ended, started))

    async def record(session: Session, requests: list[Request], ticket: Any) -> None:
        started.extend(requests)
        await send(session, requests, ticket)

    started: list[Request] = []
    send = Session.send
    monkeypatch.setattr(Session, "send", record)
    node = mock("ok", "hold")
    asyncio.run(main())


def test_a_write_follows_a_cancelled_delete_without_an_id_only_once_that_has_hung_up(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG, connections=3) as kv:
            batch = asyncio.create_task(kv.batch(DELETES))
            await asyncio.to_thread(until, lambda: len(node.batches) == 3)
            batch.cancel()
            await asyncio.wait([batch])
            await kv.put(str(2 * 256), 1)

    def record(call: Call) -> None:
        close(call)
        closed[call] = len(call.requests)

    closed: dict[Call, int] = {}
    close = Call.close
    monkeypatch.setattr(Call, "close", record)
    node = mock("ok", "hold", "hold", "ok", has_ids=False)
    asyncio.run(main())
    assert list(closed.values()) == [256, 256, 256, 1]


@pytest.mark.parametrize("has_threads", [True, False])
def test_each_overlapping_delete_has_its_outcome(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, has_threads: bool
) -> None:
    if not has_threads:
        monkeypatch.setattr("kvorum._io.blocking.start_thread", lambda *_, name: None)
    with Kvorum(mock("ok", problem(403, "forbidden")).url, timeout=LONG) as kv:
        statuses = [each.failure and each.failure.status for each in kv.batch(DELETES)]
    assert statuses == [None] * 256 + [403] * (5 * 256)


def test_a_read_follows_the_last_part_of_an_earlier_batch_however_long_that_takes(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url) as kv:
            first = [Operation.put("first", number) for number in range(20)]
            fillers = [Operation.put(f"filler{number}", 0) for number in range(256)]
            batch = kv.batch([*first, *fillers, Operation.put("last", "written")])
            outcomes, last = await asyncio.gather(batch, kv.get("last"))
            assert last == "written"
            assert not any(outcome.failure for outcome in outcomes)

    node = mock("store")
    slow_down(node, monkeypatch)
    asyncio.run(main())


def test_an_overtaken_update_waits_for_its_retry_while_the_queue_moves(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async def increment_once_overtaken(old: int) -> int:
            await others[0]
            return old + 1

        async with AsyncKvorum(node.url) as kv:
            slow = asyncio.create_task(kv.update("k", increment_once_overtaken, default=0))
            others = [asyncio.create_task(kv.update("k", increment, default=0)) for _ in range(12)]
            assert await slow == 13

    node = mock("store")
    slow_down(node, monkeypatch, 0.25)
    asyncio.run(main())


def test_updates_that_time_out_in_their_queue_do_not_collide(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> list[Any]:
        async def increment_after_yielding(old: int) -> int:
            await asyncio.sleep(0)
            return old + 1

        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            updates = [kv.update("k", increment_after_yielding, default=0) for _ in range(10)]
            return await asyncio.gather(*updates, return_exceptions=True)

    node = mock("store")
    slow_down(node, monkeypatch, 0.4 * LONG)
    results = asyncio.run(main())
    assert results[:2] == [1, 2]
    assert all("timed out behind this client's other" in str(error) for error in results[2:])
    assert [item["op"] for item in node.items] == ["get", "put"] * 2


def test_a_loop_of_updates_pauses_for_rivals_and_longer_after_conflicts() -> None:
    def pause_after(*, writes: int, conflicts: int = 0, gap: float = 0) -> float:
        pacing = UpdatePacing()
        end = 0.0
        for record in [pacing.record_conflict] * conflicts + [pacing.record_write] * writes:
            start = end + gap
            end = start + 0.03
            record(start, end)
        pause = pacing.take_pause(end)
        assert pacing.take_pause(end) == 0
        return pause

    assert pause_after(writes=6) == pause_after(writes=7, gap=0.06) == 0
    assert 0.026 < pause_after(writes=7) < 0.079
    assert 0.36 < pause_after(writes=1, conflicts=23) < 1.001
    assert pause_after(writes=1, conflicts=6) == 0


@pytest.mark.parametrize(
    ("attempt", "idle", "every"), [(0.025, 0.06, 5), (0.025, 0.1, 1), (0.3, 0.6, 2)]
)
def test_conflicts_on_a_mostly_free_key_cause_no_pause(
    attempt: float, idle: float, every: int
) -> None:
    pacing, clock = UpdatePacing(), 0.0
    for update in range(100):
        assert pacing.take_pause(clock) == 0
        if update % every == 0:
            pacing.record_conflict(clock, clock + attempt)
            clock += attempt
        pacing.record_write(clock, clock + attempt)
        clock += attempt + idle


def test_the_winner_of_a_long_conflict_pauses_before_its_next_update(mock: Mock) -> None:
    def change(old: int) -> int:
        changed_at.append(time.monotonic())
        if len(changed_at) == 1:
            kv.put("k", 5)
            threading.Event().wait(0.7)
        return old + 1

    changed_at: list[float] = []
    with Kvorum(mock("store").url, timeout=LONG) as kv:
        assert [kv.update("k", change, default=0) for _ in range(2)] == [6, 7]
    assert changed_at[2] - changed_at[1] >= 0.4
