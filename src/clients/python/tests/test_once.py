"""once() in both forms, against mock nodes. A test expires a key by removing it."""

import asyncio
import hashlib
import pickle
from typing import Any

import pytest
from conftest import LONG, Connect, Mock, Step, leap_a_day, problem, until

from kvorum import (
    AsyncKvorum,
    FingerprintMismatchError,
    InProgressError,
    Kvorum,
    RejectedError,
    ResultNotStoredError,
    UnavailableError,
)
from kvorum._time import now

PENDING = {"once": "pending", "holder": "web-2", "id": "other", "renewed": False}
DONE = {"once": "done", "id": "other", "result": "theirs"}
TEA = {"fingerprint": hashlib.sha256("tée".encode()).hexdigest()}


def never() -> None:
    raise AssertionError("the function has run")


@pytest.mark.parametrize(
    ("result", "stored", "returned"),
    [
        (None, {"result": None}, None),
        ("paid", {"result": "paid"}, "paid"),
        ({1: (2**70,)}, {"result": {"1": [2**70]}}, {"1": [2**70]}),
        (b"\xff", {"resultBase64": "/w=="}, b"\xff"),
    ],
)
def test_the_first_and_later_callers_get_the_stored_result(
    mock: Mock, connect: Connect, result: object, stored: dict[str, object], returned: object
) -> None:
    node = mock("store", has_ids=False)
    kv = connect(node.url)
    assert kv.once("k", lambda: result, fingerprint="tée", holder="web-2") == returned
    assert kv.once("k", never) == kv.once("k", never, fingerprint="tée") == returned
    pending, done = [item for item in node.items if item["op"] == "put"]
    own = {"id": pending["value"]["id"], **TEA}
    assert (pending["value"], pending["ttl"]) == (PENDING | own, "30000ms")
    assert (done["value"], done["ttl"]) == ({"once": "done", **own, **stored}, "86400000ms")


@pytest.mark.parametrize(
    ("value", "error", "code"),
    [
        (PENDING, InProgressError, "in_progress"),
        (PENDING | TEA, FingerprintMismatchError, "fingerprint_mismatch"),
        (DONE | TEA, FingerprintMismatchError, "fingerprint_mismatch"),
        ("text", RejectedError, "not_an_idempotency_key"),
        ({"result": 1}, RejectedError, "not_an_idempotency_key"),
    ],
)
@pytest.mark.parametrize("first_read", ["store", problem(404, "not_found")])
def test_a_key_that_is_taken_stays_untouched(
    mock: Mock, connect: Connect, value: object, error: Any, code: str, first_read: Step
) -> None:
    node = mock(first_read, "store")
    node.stored["k"] = {"value": value, "etag": "e"}
    with pytest.raises(error) as refusal:
        connect(node.url).once("k", never, fingerprint="coffee", max_wait=0)
    assert (refusal.value.code, node.stored["k"]["etag"]) == (code, "e")


@pytest.mark.parametrize("error", [KeyError("card"), UnavailableError("of another call")])
def test_after_an_exception_the_next_caller_runs(
    mock: Mock, connect: Connect, error: Exception
) -> None:
    def decline() -> None:
        raise error

    kv = connect(mock("store").url)
    assert pytest.raises(type(error), kv.once, "k", decline).value is error
    assert kv.once("k", lambda: 2, max_wait=0) == 2


@pytest.mark.parametrize(("found", "result"), [(None, "own"), (PENDING, "own"), (DONE, "theirs")])
def test_after_a_lost_lease_the_first_to_finish_wins(
    mock: Mock, connect: Connect, found: object, result: str
) -> None:
    def lose_lease() -> str:
        node.stored = {"k": {"value": found, "etag": "e"}} if found else {}
        return "own"

    node = mock("store")
    assert connect(node.url).once("k", lose_lease) == node.stored["k"]["value"]["result"] == result


@pytest.mark.parametrize("found", ["text", PENDING | TEA, DONE | TEA, {"once": "done"}])
def test_a_late_runner_keeps_its_result_if_the_key_has_none_for_it(
    mock: Mock, connect: Connect, found: object
) -> None:
    def lose_lease() -> str:
        node.stored["k"] = {"value": found, "etag": "e"}
        return "own"

    node = mock("store")
    with pytest.raises(ResultNotStoredError) as failure:
        connect(node.url).once("k", lose_lease, fingerprint="coffee")
    assert (failure.value.result, node.stored["k"]["value"]) == ("own", found)


@pytest.mark.parametrize(("result", "store"), [({1}, "store"), ("large", 413)])
def test_a_result_that_cannot_be_stored_is_in_the_error_and_is_not_made_again(
    mock: Mock, connect: Connect, result: object, store: Step
) -> None:
    kv = connect(mock("store", "store", store, "store").url)
    with pytest.raises(ResultNotStoredError, match="has run") as first:
        kv.once("k", lambda: result)
    assert pickle.loads(pickle.dumps(first.value)).result == result and first.value.__cause__
    with pytest.raises(ResultNotStoredError, match="Delete the key") as later:
        kv.once("k", never)
    assert first.value.has_result and not later.value.has_result


@pytest.mark.parametrize("is_applied", [True, False])
@pytest.mark.parametrize("requests_before", [1, 2])
def test_a_write_of_unknown_outcome_is_settled(
    mock: Mock, connect: Connect, is_applied: bool, requests_before: int
) -> None:
    def drop() -> str:
        if is_applied:
            node.apply(node.items[-1])
        return "drop"

    node = mock(*["store"] * requests_before, drop, "store", has_ids=False)
    assert connect(node.url).once("k", [2, 1].pop) == node.stored["k"]["value"]["result"] == 1


def test_an_outage_after_the_function_ends_with_its_result(mock: Mock) -> None:
    node = mock("store", "store", problem(507, "disk_full"))
    with Kvorum(node.url, timeout=LONG) as kv, pytest.raises(ResultNotStoredError) as failure:
        kv.once("k", lambda: 1, lease=1, margin=0)
    assert failure.value.result == 1 and "delete" not in [item["op"] for item in node.items]


@pytest.mark.parametrize("options", [{"ttl": 0}, {"ttl": 1e10}, {"fingerprint": 1}, {"lease": 0}])
def test_options_are_checked_before_anything_runs(
    mock: Mock, connect: Connect, options: dict[str, object]
) -> None:
    with pytest.raises((TypeError, ValueError), match=next(iter(options))):
        connect(mock("store").url).once("k", never, **options)


def test_the_blocking_client_refuses_a_coroutine_and_frees_the_key(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        pytest.raises(TypeError, kv.once, "k", lambda: asyncio.sleep(0)).match("AsyncKvorum")
    assert not node.stored


def test_a_runner_renews_a_lease_that_has_lapsed(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def stall() -> str:
        monkeypatch.setattr("kvorum._lease.now", lambda: now() + 25)
        await asyncio.to_thread(until, lambda: node.stored["k"]["value"]["renewed"])
        return "paid"

    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            assert await kv.once("k", stall) == "paid"

    node = mock("store")
    asyncio.run(main())


def test_waiters_share_the_result_of_a_runner_that_renews_its_lease(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async def charge() -> list[str]:
            waiters.extend(asyncio.create_task(kv.once("k", never)) for _ in range(100))
            leap_a_day(monkeypatch)
            await asyncio.to_thread(until, lambda: node.stored["k"]["value"]["renewed"])
            with pytest.raises(FingerprintMismatchError):
                await kv.once("k", never, fingerprint="coffee")
            # Each waiter reads the key once before it waits.
            await asyncio.to_thread(until, lambda: len(node.items) > len(waiters))
            node.items.clear()
            return ["paid"]

        waiters: list[asyncio.Task[Any]] = []
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            assert await kv.once("k", charge, fingerprint="tea") == ["paid"]
            assert [each.pop() for each in await asyncio.gather(*waiters)] == ["paid"] * 100

    node = mock("store")
    asyncio.run(main())
    assert len(node.items) < 50


@pytest.mark.parametrize("has_returned", [True, False])
def test_a_cancellation_frees_the_key_only_until_the_function_returns(
    mock: Mock, has_returned: bool
) -> None:
    async def main() -> None:
        async def charge() -> str:
            call.cancel()
            if not has_returned:
                await asyncio.Event().wait()
            node.script = ["drop", "store"]
            return "first"

        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            call = asyncio.create_task(kv.once("k", charge))
            await asyncio.wait([call])
            assert call.cancelled()
            assert await kv.once("k", lambda: "second") == ("first" if has_returned else "second")

    node = mock("store")
    asyncio.run(main())


def test_a_function_that_outlasts_its_client_has_its_result_stored(mock: Mock) -> None:
    def charge() -> str:
        # This is how close() ends once it has waited for the timeout.
        kv._session().stop()  # noqa: SLF001
        return "paid"

    node = mock("store")
    kv = Kvorum(node.url, timeout=LONG)
    assert kv.once("k", charge) == node.stored["k"]["value"]["result"] == "paid"
    pytest.raises(RejectedError, kv.once, "k", never).match("closed")
