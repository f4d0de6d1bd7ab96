"""once() in both forms, against mock nodes. A test expires a key by removing it."""

import asyncio
import contextvars
import hashlib
import pickle
import sys
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

import anyio
import pydantic
import pytest
from conftest import (
    LONG,
    Connect,
    Mock,
    MockNode,
    Step,
    problem,
    run_program,
    slowly,
    suspend,
    until,
)

from kvorum import (
    AsyncKvorum,
    FingerprintMismatchError,
    InProgressError,
    Kvorum,
    LockLostError,
    RejectedError,
    ResultNotStoredError,
    UnavailableError,
)
from kvorum._time import now

PENDING = {"once": "pending", "holder": "web-2", "id": "other", "renewed": False}
DONE = {"once": "done", "id": "other", "result": "theirs"}
TEA = {"fingerprint": hashlib.sha256("tée".encode()).hexdigest()}
FULL = problem(507, "disk_full")
ID = "00000000-0000-0000-0000-000000000007"


class State(Enum):
    PAID = "paid"


class Model(pydantic.BaseModel):
    paid_on: date = pydantic.Field(alias="paidOn")


@dataclass
class Receipt:
    amount: Decimal
    lines: list[object]


def operations(node: MockNode) -> list[str]:
    return [item["value"]["once"] if item["op"] == "put" else item["op"] for item in node.items]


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
    pending, done = node.items[:2]
    own = {"id": pending["value"]["id"], **TEA}
    assert (pending["value"], pending["ttl"]) == (PENDING | own, "30000ms")
    assert (done["value"], done["ttl"]) == ({"once": "done", **own, **stored}, "86400000ms")


@pytest.mark.parametrize(
    ("result", "returned"),
    [
        (Model(paidOn=date(2027, 1, 4)), {"paidOn": "2027-01-04"}),
        (Receipt(Decimal("19.90"), [State.PAID, {3}]), {"amount": "19.90", "lines": ["paid", [3]]}),
        (datetime(2027, 1, 4, tzinfo=timezone.utc), "2027-01-04T00:00:00+00:00"),
        ({UUID(ID): timedelta(minutes=1)}, {ID: 60}),
    ],
)
def test_the_results_of_web_code_are_stored_in_their_usual_json_form(
    mock: Mock, result: object, returned: object
) -> None:
    with Kvorum(mock("store").url, timeout=LONG) as kv:
        assert kv.once("k", lambda: result, fingerprint="tée".encode()) == returned
        assert kv.once("k", never, fingerprint="tée") == returned
        pytest.raises(FingerprintMismatchError, kv.once, "k", never, fingerprint=b"\xff")


@pytest.mark.parametrize(
    ("settings", "options", "first"),
    [
        ({}, {}, []),
        ({}, {"max_wait": 0}, ["get"]),
        ({}, {"lease": 60}, ["get"]),
        ({"retry_writes": False}, {}, ["get"]),
    ],
)
def test_a_first_call_writes_first_wherever_a_lock_does(
    mock: Mock, connect: Connect, settings: Any, options: Any, first: list[str]
) -> None:
    node = mock("store")
    assert connect(node.url, **settings).once("k", lambda: 1, **options) == 1
    assert operations(node) == [*first, "pending", "done"]


@pytest.mark.parametrize("refusal", [problem(507, "quota_exceeded"), problem(403, "forbidden")])
def test_where_writes_are_refused_a_replay_works_and_a_new_call_fails_at_once(
    mock: Mock, connect: Connect, refusal: dict[str, Any]
) -> None:
    node: MockNode = mock(lambda: refusal if node.items[-1]["op"] == "put" else "store")
    node.stored["k"] = {"value": DONE, "etag": "e"}
    kv = connect(node.url)
    assert kv.once("k", never) == "theirs"
    with pytest.raises(RejectedError) as failure:
        kv.once("new", never)
    assert (failure.value.code, operations(node).count("get")) == (refusal["code"], 2)


@pytest.mark.parametrize("full", [FULL, problem(507, "memory_full")])
def test_on_a_full_cluster_a_replay_works_and_a_new_call_waits_for_room(
    mock: Mock, connect: Connect, full: Step
) -> None:
    def refuse_until_the_fourth_read() -> Step:
        return full if operations(node).count("get") < 4 and "value" in node.items[-1] else "store"

    node = mock(refuse_until_the_fourth_read)
    node.stored["k"] = {"value": DONE, "etag": "e"}
    kv = connect(node.url)
    assert kv.once("k", never) == "theirs" and operations(node).count("get") == 1
    assert kv.once("new", lambda: 1) == 1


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


@pytest.mark.parametrize(("result", "store"), [(1j, "store"), ("large", 413)])
def test_a_result_that_cannot_be_stored_is_in_the_error_and_is_not_made_again(
    mock: Mock, connect: Connect, result: object, store: Step
) -> None:
    kv = connect(mock("store", store, "store").url)
    with pytest.raises(ResultNotStoredError, match="has run") as first:
        kv.once("k", lambda: result)
    assert pickle.loads(pickle.dumps(first.value)).result == result and first.value.__cause__
    with pytest.raises(ResultNotStoredError, match="Delete the key") as later:
        kv.once("k", never)
    assert first.value.has_result and not later.value.has_result


@pytest.mark.parametrize("is_applied", [True, False])
@pytest.mark.parametrize("requests_before", [0, 1])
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
    node = mock("store", FULL)
    with Kvorum(node.url, timeout=LONG) as kv, pytest.raises(ResultNotStoredError) as failure:
        kv.once("k", lambda: 1, lease=1, margin=0)
    assert failure.value.result == 1 and "delete" not in [item["op"] for item in node.items]


@pytest.mark.parametrize(("result", "stored"), [(1, {"result": 1}), (1j, {})])
def test_storing_goes_on_after_the_caller_has_left_and_only_a_refusal_leaves_the_marker(
    mock: Mock, connect: Connect, result: object, stored: dict[str, object]
) -> None:
    def refuse_done() -> Step:
        return FULL if operations(node)[-1] == "done" else "store"

    node = mock(refuse_done)
    kv = connect(node.url)
    with pytest.raises(ResultNotStoredError, match="not been stored yet") as failure:
        kv.once("k", lambda: result, lease=1, margin=0)
    assert failure.value.result == result
    node.items.clear()
    until(lambda: "pending" in operations(node))
    node.script = ["store"]
    until(lambda: node.stored["k"]["value"]["once"] == "done")
    done = {"once": "done", "id": node.stored["k"]["value"]["id"], **stored}
    assert node.stored["k"]["value"] == done


def test_a_result_for_which_memory_stays_full_leaves_the_marker(
    mock: Mock, connect: Connect
) -> None:
    def refuse_result() -> Step:
        has_result = "result" in node.items[-1].get("value", {})
        return problem(507, "memory_full") if has_result else "store"

    node = mock(refuse_result)
    kv = connect(node.url)
    with pytest.raises(ResultNotStoredError, match="has run") as failure:
        kv.once("k", lambda: 7, lease=1, margin=0)
    assert failure.value.result == 7
    until(lambda: node.stored["k"]["value"]["once"] == "done")
    pytest.raises(ResultNotStoredError, kv.once, "k", never).match("Delete the key")


@pytest.mark.parametrize(("limit", "ttl"), [(0, 60), (1, 1)])
def test_storing_in_the_background_has_limits(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, limit: int, ttl: int
) -> None:
    def refuse_late() -> Step:
        monkeypatch.setattr("kvorum._once.now", lambda: now() + 31)
        return FULL

    monkeypatch.setattr("kvorum._once._MAX_UNSTORED_RESULTS", limit)
    with Kvorum(mock("store", refuse_late).url, timeout=LONG) as kv:
        pytest.raises(ResultNotStoredError, kv.once, "k", int, ttl=ttl).match("could not be stored")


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
        monkeypatch.setattr("kvorum._time.now", lambda: now() + 25)
        await asyncio.to_thread(until, lambda: node.stored["k"]["value"]["renewed"])
        return "paid"

    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            assert await kv.once("k", stall) == "paid"

    node = mock("store")
    asyncio.run(main())


def test_a_runner_retakes_a_key_that_has_expired_and_its_client_runs_no_duplicate_meanwhile(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse_renewals() -> Step:
        is_renewal = node.items[-1].get("value", {}).get("renewed")
        return FULL if is_renewal else "store"

    def outlast_an_outage() -> str:
        node.script = [refuse_renewals]
        node.stored.clear()
        monkeypatch.setattr("kvorum._time.now", lambda: now() + 40)
        pytest.raises(InProgressError, kv.once, "k", never, max_wait=0)
        node.script = ["store"]
        until(lambda: node.stored)
        assert node.stored["k"]["value"]["once"] == "pending"
        return "paid"

    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        assert kv.once("k", outlast_an_outage) == "paid"


def test_a_key_that_is_deleted_within_the_lease_is_not_retaken(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    def hang() -> str:
        node.stored.clear()
        suspend(monkeypatch, 7)
        until(lambda: "no longer exists" in caplog.text or node.stored)
        return str(kv.once("k", lambda: "second", max_wait=0))

    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        assert kv.once("k", hang) == "second"


def test_waiters_share_the_result_of_a_runner_that_renews_its_lease(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async def charge() -> list[str]:
            waiters.extend(asyncio.create_task(kv.once("k", never)) for _ in range(100))
            suspend(monkeypatch, 7)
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


def test_a_coroutine_runs_in_its_callers_task_and_context(mock: Mock) -> None:
    async def main() -> None:
        async def charge() -> bool:
            step.set(step.get() + 1)
            return asyncio.current_task() is caller

        caller = asyncio.current_task()
        step.set(1)
        async with AsyncKvorum(mock("store").url, timeout=LONG) as kv:
            assert await kv.once("k", charge) is True and step.get() == 2

    step = contextvars.ContextVar[int]("step")
    asyncio.run(main())


@pytest.mark.parametrize("cleanup_fails", [False, True] if sys.version_info >= (3, 11) else [False])
def test_a_cancelled_function_ends_inside_its_callers_lock_and_never_runs_again(
    mock: Mock, cleanup_fails: bool
) -> None:
    async def main() -> None:
        async def charge() -> None:
            call.cancel()
            try:
                await asyncio.Event().wait()
            finally:
                was_locked.append("lock:account" in node.stored)
                if cleanup_fails:
                    raise KeyError("rollback")

        async def pay() -> None:
            async with kv.lock("account"):
                await kv.once("k", charge)

        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            call = asyncio.create_task(pay())
            await asyncio.wait([call])
            assert isinstance(call.exception(), KeyError) if cleanup_fails else call.cancelled()
            with pytest.raises(ResultNotStoredError, match="Delete the key") as retry:
                await kv.once("k", never)
            assert not retry.value.has_result
            await kv.delete("k")
            assert await kv.once("k", lambda: "second") == "second"

    was_locked: list[bool] = []
    node = mock("store")
    asyncio.run(main())
    assert was_locked == [True]


if sys.version_info >= (3, 11):
    from builtins import ExceptionGroup

    async def in_group(*children: Coroutine[Any, Any, object]) -> None:
        async with asyncio.TaskGroup() as group:
            for child in children:
                group.create_task(child)

    async def time_out() -> None:
        async with asyncio.timeout(0):
            await asyncio.Event().wait()

    async def time_out_in_a_socket() -> None:
        raise TimeoutError

    async def time_out_in_anyio() -> None:
        with anyio.fail_after(0):
            await asyncio.Event().wait()

    async def decline() -> None:
        raise KeyError("declined")

    async def wait_and_clean_up(cleanup: Callable[[], Awaitable[None]]) -> None:
        try:
            await asyncio.Event().wait()
        finally:
            await cleanup()

    async def time_out_after_a_caught_group() -> None:
        with suppress(ExceptionGroup):
            await in_group(decline())
        await time_out()

    @pytest.mark.parametrize("is_grouped", [False, True])
    @pytest.mark.parametrize("cleanup", [decline, time_out, time_out_in_a_socket])
    @pytest.mark.parametrize("message", [None, "shutting down"])
    def test_a_cancellation_is_recognized_behind_a_failed_cleanup(
        mock: Mock, cleanup: Callable[[], Awaitable[None]], is_grouped: bool, message: str | None
    ) -> None:
        async def main() -> None:
            async def charge() -> None:
                asyncio.get_running_loop().call_soon(call.cancel, message)
                await wait_and_clean_up(cleanup)

            async with AsyncKvorum(mock("store").url, timeout=LONG) as kv:
                function = (lambda: in_group(charge())) if is_grouped else charge
                call = asyncio.create_task(kv.once("k", function))
                await asyncio.gather(call, return_exceptions=True)
                with pytest.raises(ResultNotStoredError):
                    await kv.once("k", never)

        asyncio.run(main())

    @pytest.mark.parametrize(
        "function",
        [
            time_out_after_a_caught_group,
            lambda: in_group(time_out()),
            lambda: in_group(time_out_in_anyio()),
            lambda: in_group(wait_and_clean_up(decline), decline()),
        ],
    )
    def test_the_cancellations_of_a_functions_own_groups_and_timeouts_free_the_key(
        mock: Mock, function: Callable[[], Awaitable[None]]
    ) -> None:
        async def main() -> None:
            async with AsyncKvorum(mock("store").url, timeout=LONG) as kv:
                with pytest.raises((TimeoutError, ExceptionGroup)):
                    await kv.once("k", function)
                assert await kv.once("k", lambda: "second") == "second"

        asyncio.run(main())

    def test_a_lock_that_is_lost_in_a_task_group_blocks_the_key(mock: Mock) -> None:
        async def main() -> None:
            async def pay() -> None:
                async with kv.lock("account"):
                    del node.stored["lock:account"]

            async with AsyncKvorum(node.url, timeout=LONG) as kv:
                with pytest.raises(ExceptionGroup):
                    await kv.once("k", lambda: in_group(pay()))
                with pytest.raises(ResultNotStoredError):
                    await kv.once("k", never)

        node = mock("store")
        asyncio.run(main())


@pytest.mark.parametrize("link", ["itself", "cause", "context", "none"])
def test_a_function_that_has_lost_a_lock_never_runs_again_unless_it_hides_that(
    mock: Mock, link: str
) -> None:
    def pay() -> None:
        try:
            with kv.lock("account"):
                del node.stored["lock:account"]
        except LockLostError as loss:
            if link == "itself":
                raise
            if link == "context":
                raise KeyError("own")  # noqa: B904
            raise KeyError("own") from (loss if link == "cause" else None)

    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        pytest.raises(LockLostError if link == "itself" else KeyError, kv.once, "k", pay)
        if link == "none":
            assert kv.once("k", lambda: "second") == "second"
        else:
            pytest.raises(ResultNotStoredError, kv.once, "k", never)


def test_a_lost_lock_blocks_the_key_before_it_ends_the_program(mock: Mock) -> None:
    code = """
def pay():
    raise kvorum.LockLostError("lost")
kv.once("k", pay)
"""
    node = mock("store", "drop", "store")
    _, errors = run_program(code, node)
    assert "LockLostError" in errors
    assert node.stored["k"]["value"]["once"] == "done"


def test_a_lock_that_the_caller_had_lost_before_does_not_block_the_key(mock: Mock) -> None:
    with Kvorum(mock("store").url, timeout=LONG) as kv:
        try:
            raise LockLostError("earlier")
        except LockLostError:
            pytest.raises(ValueError, kv.once, "k", lambda: int("x"))
        assert kv.once("k", lambda: "second") == "second"


def test_a_timeout_inside_the_function_is_its_exception_and_frees_the_key(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            with pytest.raises(asyncio.TimeoutError):
                await kv.once("k", lambda: asyncio.wait_for(asyncio.Event().wait(), 0.001))

    node = mock("store")
    asyncio.run(main())
    assert not node.stored


@pytest.mark.parametrize("is_shielded", [True, False])
def test_a_function_that_is_shielded_or_has_returned_has_its_result_stored_despite_a_cancellation(
    mock: Mock, is_shielded: bool
) -> None:
    async def main() -> None:
        async def charge() -> str:
            call.cancel()
            if is_shielded:
                await closing.wait()
            node.script = [slowly("drop"), "store"]
            return "first"

        closing = asyncio.Event()
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            paying = asyncio.create_task(kv.once("k", charge))
            call = asyncio.shield(paying) if is_shielded else paying
            await asyncio.wait([call])
            assert call.cancelled()
            closing.set()

    node = mock("store")
    asyncio.run(main())
    assert node.stored["k"]["value"]["result"] == "first"


def test_a_caller_that_is_cancelled_before_its_function_frees_the_key(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            call = asyncio.create_task(kv.once("k", never))
            await asyncio.to_thread(until, lambda: node.items)
            node.apply(node.items[0])
            call.cancel()
            await asyncio.wait([call])

    node = mock("hold", "store")
    asyncio.run(main())
    assert not node.stored


@pytest.mark.parametrize("interrupt", [KeyboardInterrupt, SystemExit])
def test_an_interrupted_function_never_runs_again(
    mock: Mock, interrupt: type[BaseException]
) -> None:
    def charge() -> None:
        raise interrupt

    with Kvorum(mock("store").url, timeout=LONG) as kv:
        pytest.raises(interrupt, kv.once, "k", charge)
        pytest.raises(ResultNotStoredError, kv.once, "k", never).match("interrupted")


def test_ctrl_c_cancels_a_coroutine_and_ends_its_key_without_a_result(mock: Mock) -> None:
    code = """
import asyncio, signal
signal.signal(signal.SIGINT, signal.default_int_handler)
async def charge():
    asyncio.get_running_loop().call_soon(signal.raise_signal, signal.SIGINT)
    try:
        await asyncio.Event().wait()
    finally:
        print("cancelled")
async def main():
    async with kvorum.AsyncKvorum(sys.argv[1], timeout=3600) as kv:
        await kv.once("k", charge, lease=3600)
try:
    asyncio.run(main())
except KeyboardInterrupt:
    print("interrupted")
"""
    node = mock("store")
    output, errors = run_program(code, node)
    assert output == "cancelled\ninterrupted\n"
    assert "Delete the key" in errors and "Traceback" not in errors
    assert node.stored["k"]["value"].keys() == {"once", "id"}


def test_a_secret_that_would_replay_as_stars_is_refused_as_a_result(mock: Mock) -> None:
    class Card(pydantic.BaseModel):
        number: str
        pins: list[pydantic.SecretStr] = []

    card = Card(number="*" * 12 + "4242")
    secret = Card(number="4242", pins=[pydantic.SecretStr("1234")])
    with Kvorum(mock("store").url, timeout=LONG) as kv:
        assert kv.once("card", lambda: card) == card.model_dump()
        first = pytest.raises(ResultNotStoredError, kv.once, "k", lambda: secret)
        assert first.match("get_secret_value") and first.value.result is secret
        pytest.raises(ResultNotStoredError, kv.once, "k", never)


@pytest.mark.parametrize("options", [{}, {"max_wait": 0}])
def test_closing_lets_a_first_call_and_a_replay_finish(mock: Mock, options: Any) -> None:
    async def main() -> object:
        kv = AsyncKvorum(node.url, timeout=LONG)
        calls = kv.once("new", lambda: "own", **options), kv.once("k", never, **options)
        return await asyncio.gather(*calls, kv.close())

    node = mock("store")
    node.stored["k"] = {"value": DONE, "etag": "e"}
    assert asyncio.run(main()) == ["own", "theirs", None]


def test_a_function_that_outlasts_its_client_has_its_result_stored(mock: Mock) -> None:
    def charge() -> str:
        # This is how close() ends once it has waited for the timeout.
        kv._session().stop()  # noqa: SLF001
        return "paid"

    node = mock("store")
    kv = Kvorum(node.url, timeout=LONG)
    assert kv.once("k", charge) == node.stored["k"]["value"]["result"] == "paid"
    pytest.raises(RejectedError, kv.once, "k", never).match("closed")
