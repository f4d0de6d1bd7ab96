"""Requests that wait for room, on a clock that only the mock node moves."""

import asyncio
import json
import math
import sys
from pathlib import Path

import pytest
from conftest import Json, Mock, problem

from kvorum import AsyncKvorum, UnavailableError
from kvorum._backlog import Backlog
from kvorum._time import now

CASES = json.loads((Path(__file__).parents[2] / "backlog-cases.json").read_text())["cases"]
NOT_STARTED = problem(503, "overloaded", queuedMs=200)


class Clock:
    def __init__(self) -> None:
        self.time = now()

    def take(self, seconds: float) -> str:
        self.time += seconds
        return "ok"


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    for name, module in list(sys.modules.items()):
        if name.startswith("kvorum.") and getattr(module, "now", None) is now:
            monkeypatch.setattr(module, "now", lambda: clock.time)
    return clock


@pytest.mark.parametrize("case", CASES.values(), ids=list(CASES))
def test_a_waiting_request_is_judged_as_in_the_table(case: Json) -> None:
    backlog, time = Backlog(), 0.0
    for millis in case["rounds"]:
        latency_before = backlog.latency
        for _ in range(64):
            backlog.record_served(millis / 1000, latency_before)
        time += millis / 1000
        if round(time * 1000) == case.get("emptyAt"):
            backlog.record_empty(case["sentAt"] / 1000)
        else:
            backlog.record_move(time)
    if case.get("refused"):
        backlog.record_refusal(time)
    joined_at = case["joinedAt"] / 1000
    assert backlog.is_too_late(joined_at, case["left"] / 1000) == case["tooLate"]
    assert backlog.is_overload(joined_at, time + case.get("pause", 0) / 1000) == case["overload"]


def test_a_request_with_less_than_twice_the_latency_left_is_not_sent(
    mock: Mock, clock: Clock
) -> None:
    async def burst() -> list[object]:
        async with AsyncKvorum(node.url, connections=1, timeout=30) as kv:
            puts = [kv.put(f"k{number}", 1) for number in range(40)]
            return list(await asyncio.gather(*puts, return_exceptions=True))

    node = mock(lambda: clock.take(1))
    results = asyncio.run(burst())
    # The thirtieth would have one second left. A request that seems overdue raises the estimate.
    assert 20 < len(node.items) < 30
    assert [type(result) for result in results[29:]] == [UnavailableError] * 11


def test_awaited_bursts_are_no_overload(mock: Mock, clock: Clock) -> None:
    async def bursts() -> object:
        async with AsyncKvorum(node.url, connections=1, timeout=15) as kv:
            await asyncio.gather(*[kv.put(f"k{number}", 1) for number in range(10)])
            puts = [kv.put(f"k{number}", 1) for number in range(40)]
            return (await asyncio.gather(*puts, return_exceptions=True))[-1]

    node = mock(lambda: clock.take(0.5))
    error = asyncio.run(bursts())
    assert isinstance(error, UnavailableError)
    assert error.code == "unavailable"


def test_once_gives_up_in_a_lasting_backlog(mock: Mock, clock: Clock) -> None:
    async def overload() -> None:
        async with AsyncKvorum(node.url, connections=1, timeout=30) as kv:
            puts = [asyncio.ensure_future(kv.put(f"k{number}", 1)) for number in range(28)]
            await puts[9]
            puts += [asyncio.ensure_future(kv.put(f"l{number}", 1)) for number in range(20)]
            with pytest.raises(UnavailableError) as raised:
                await kv.once("new", pytest.fail, max_wait=3600)
            assert (raised.value.code, raised.value.status) == ("overloaded", 0)
            await asyncio.gather(*puts, return_exceptions=True)

    node = mock(lambda: clock.take(1))
    asyncio.run(overload())
    assert "new" not in [item["key"] for item in node.items]


@pytest.mark.parametrize(("refusal", "size"), [(NOT_STARTED, 32), (problem(503, "overloaded"), 64)])
def test_a_refusal_halves_the_batches_only_if_the_node_lacks_processor_time(
    mock: Mock, clock: Clock, refusal: Json, size: int
) -> None:
    async def burst() -> None:
        async with AsyncKvorum(node.url, connections=2, timeout=2.1) as kv:
            with pytest.raises(UnavailableError):
                await kv.get("a")
            node.script = ["ok"]
            await asyncio.gather(*[kv.get(f"k{number}") for number in range(70)])

    node = mock(lambda: clock.take(2) and refusal)
    asyncio.run(burst())
    assert size <= max(len(items) for _, items in node.batches) <= size + 4


def test_in_a_known_overload_a_queued_request_needs_half_of_its_timeout(
    mock: Mock, clock: Clock
) -> None:
    async def burst() -> None:
        async with AsyncKvorum(node.url, connections=1, timeout=30) as kv:
            with pytest.raises(UnavailableError):
                await kv.get("a")
            node.script = [lambda: clock.take(1)]
            puts = [kv.put(f"k{number}", 1) for number in range(40)]
            await asyncio.gather(*puts, return_exceptions=True)

    node = mock(lambda: clock.take(29) and NOT_STARTED)
    asyncio.run(burst())
    # The first put can end before the others begin.
    assert len({item["key"] for item in node.items} - {"a"}) in (16, 17)


@pytest.mark.parametrize(("took", "attempts"), [(3, 1), (4, 0)])
def test_a_retry_after_overloaded_needs_a_quarter_of_the_timeout(
    mock: Mock, clock: Clock, took: float, attempts: int
) -> None:
    async def put() -> None:
        async with AsyncKvorum([slow.url, other.url], timeout=5) as kv:
            await asyncio.gather(kv.put("k", 1), return_exceptions=True)

    slow = mock(lambda: clock.take(took) and NOT_STARTED)
    other = mock("ok")
    asyncio.run(put())
    assert len(other.items) == attempts


def test_a_request_with_an_endless_timeout_is_retried_after_overloaded(mock: Mock) -> None:
    async def put() -> None:
        async with AsyncKvorum([busy.url, other.url]) as kv:
            await kv.put("k", 1, timeout=math.inf)

    busy, other = mock(NOT_STARTED), mock("ok")
    asyncio.run(put())
    assert other.items
