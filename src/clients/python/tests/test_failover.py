"""Repeats, outcomes and sick nodes, against mock nodes."""

import asyncio
import gc
import json
import socket
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from conftest import LONG, Json, Mock, Step, problem, slowly, until

from kvorum import (
    AsyncKvorum,
    ConditionFailedError,
    Kvorum,
    KvorumError,
    Operation,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
)
from kvorum._transport import Transport
from kvorum._writes import Write, WriteIds, packed

FULL, QUOTA, FAILED = (
    problem(507, "disk_full"),
    problem(507, "quota_exceeded"),
    problem(412, "precondition_failed"),
)


def birth(item: Json) -> int:
    return packed(item["id"].split("-")[0])


def begin(write: Write, attempt: str, seconds: float = 1, time_left: float = LONG) -> Json:
    return dict(json.loads("{" + write.begin(attempt, seconds, time_left) + "}"))


def window(item: Json) -> list[int]:
    return [packed(end) for end in item["window"].split("-")]


@pytest.mark.parametrize("loss", ["drop", "cut", 502, 200, problem(504, "outcome_unknown")])
def test_an_add_of_unknown_outcome_is_repeated_with_its_id_by_the_clusters_clock(
    mock: Mock, loss: Step
) -> None:
    one, two = mock(loss), mock()
    before = one.millis()
    with Kvorum(one.url, two.url, timeout=LONG) as kv:
        assert kv.add("k") == 1
    first, repeat = one.items[0], two.items[0]
    assert (first["first"], "first" in repeat, repeat["id"], "window" in first) == (
        True,
        False,
        first["id"],
        False,
    )
    assert before - 1 <= birth(first) >> 16 <= one.millis()


def test_the_windows_of_a_put_never_overlap_and_the_next_write_is_born_after_them(
    mock: Mock,
) -> None:
    node = mock("drop", "drop", "ok")
    with Kvorum(node.url, timeout=LONG) as kv:
        kv.put("k", "old")
        kv.delete("k")
    first, second, third, later = node.items[:4]
    assert window(first)[1] <= window(second)[0] and window(second)[1] <= window(third)[0] < birth(
        later
    )
    assert first["id"] == second["id"] == third["id"]


def test_a_large_put_is_repeated_in_time_although_an_earlier_one_was_slow(mock: Mock) -> None:
    one, two = mock(slowly("ok")), mock()
    with Kvorum(one.url, two.url, timeout=4) as kv:
        kv.put("small", "x" * 5000)
        one.script = ["drop"]
        kv.put("large", "x" * 500_000)
    assert two.items[-1]["key"] == "large"


def test_slow_downloads_do_not_widen_windows(mock: Mock) -> None:
    download = slowly({"status": 200, "value": "x" * 100_000})
    node = mock(download, download, "ok")
    with Kvorum(node.url, timeout=LONG) as kv:
        kv.get("k")
        kv.get("k")
        kv.put("k", 1)
    opens, closes = window(next(item for item in node.items if "window" in item))
    assert (closes >> 16) - (opens >> 16) == 202


@pytest.mark.parametrize(("time_left", "millis"), [(60, 40_000), (2, 2000), (0, 100)])
def test_a_window_ends_at_the_deadline_but_is_never_empty(time_left: float, millis: int) -> None:
    ids = WriteIds()
    ids.hear(1_800_000_000_000, float("inf"))
    opens, closes = window(begin(Write(ids, "k", plain=True, retry=True), "first", 40, time_left))
    assert (closes >> 16) - (opens >> 16) == millis


@pytest.mark.parametrize(
    ("seconds", "time_left", "millis"),
    [(0.25, 4.5, 500), (2, 4.5, 2250), (3, 4.5, 3000), (0.625, 1.5, 1250)],
)
def test_doubling_a_long_window_leaves_time_for_another_attempt(
    seconds: float, time_left: float, millis: int
) -> None:
    ids = WriteIds()
    ids.hear(1_800_000_000_000, float("inf"))
    write = Write(ids, "k", plain=True, retry=True)
    begin(write, "first", 0.2, 5)
    opens, closes = window(begin(write, "repeat", seconds, time_left))
    assert (closes >> 16) - (opens >> 16) == millis


def test_a_large_put_on_a_dead_connection_is_hedged_within_the_default_timeout(mock: Mock) -> None:
    node = mock()
    node.script = [node.hang, "ok"]
    with Kvorum(node.url) as kv:
        kv.put("k", "x" * 40_000)
    assert node.items[0]["id"] == node.items[1]["id"]


@pytest.mark.parametrize(
    ("script", "error", "code"),
    [
        ([QUOTA], RejectedError, "quota_exceeded"),
        ([FULL], UnavailableError, "disk_full"),
        ([problem(503, "write_quorum_unavailable")], UnavailableError, "write_quorum_unavailable"),
        ([FAILED], ConditionFailedError, "precondition_failed"),
        ([404], UnavailableError, "unavailable"),
        ([413], RejectedError, "too_large"),
        ([502], UnknownOutcomeError, "outcome_unknown"),
        ([408], UnknownOutcomeError, "outcome_unknown"),
        (["drop", QUOTA], UnknownOutcomeError, "outcome_unknown"),
        (["drop", problem(403, "forbidden")], UnknownOutcomeError, "outcome_unknown"),
        (["drop", FULL], UnknownOutcomeError, "outcome_unknown"),
        (["drop", 404], UnknownOutcomeError, "outcome_unknown"),
        (["drop", FAILED], ConditionFailedError, "precondition_failed"),
        (
            [problem(504, "outcome_unknown", repeatable=False), "ok"],
            UnknownOutcomeError,
            "outcome_unknown",
        ),
    ],
)
def test_not_applied_and_unknown_are_kept_apart(
    mock: Mock, script: list[Step], error: type[KvorumError], code: str
) -> None:
    node = mock(*script)
    # A write in doubt is repeated until its deadline.
    timeout = 1 if script[0] == "drop" and script[1] in (FULL, 404) else LONG
    with Kvorum(node.url, timeout=timeout) as kv, pytest.raises(KvorumError) as failure:
        kv.add("k")
    assert (failure.type, failure.value.code) == (error, code)


def test_a_proxys_404_is_no_missing_key(mock: Mock) -> None:
    with Kvorum(mock(404).url, mock().url, timeout=LONG) as kv:
        assert kv.get("k") == 1


def test_a_write_that_reaches_no_node_is_not_applied(mock: Mock) -> None:
    node = mock()
    node.end()
    with (
        Kvorum(node.url, timeout=LONG) as kv,
        pytest.raises(UnavailableError, match="no connection"),
    ):
        kv.put("k", 1)


@pytest.mark.parametrize(("has_ids", "retry"), [(False, True), (True, False)])
def test_a_write_without_an_id_is_not_repeated_when_a_pooled_connection_breaks(
    mock: Mock, has_ids: bool, retry: bool
) -> None:
    one, two = mock("ok", "drop", has_ids=has_ids), mock(has_ids=has_ids)
    with Kvorum(one.url, two.url, timeout=LONG, retry_writes=retry) as kv:
        kv.add("k")
        with pytest.raises(UnknownOutcomeError):
            kv.add("k")
    assert ["id" in item for item in one.items + two.items] == [False, False]


def test_a_refused_id_is_replaced_and_at_last_left_out(mock: Mock) -> None:
    node = mock(
        problem(503, "id_too_old"), problem(400, "clock_skew"), problem(503, "id_too_old"), "ok"
    )
    with Kvorum(node.url, timeout=LONG) as kv:
        kv.add("k")
    assert len({item["id"] for item in node.items[:3]}) == 3 and "id" not in node.items[3]


def test_the_refusal_of_a_first_attempt_is_ignored_once_its_twin_was_sent(mock: Mock) -> None:
    def refuse_late() -> Json:
        until(lambda: two.items)
        return problem(404, "not_found")

    def succeed_later() -> str:
        # A third attempt shows that the call has outlived the refusal.
        until(lambda: len(one.items + two.items) > 2)
        return "ok"

    one, two = mock(refuse_late, "ok"), mock(succeed_later)
    with Kvorum(one.url, two.url, timeout=LONG) as kv:
        assert kv.take("k") == 1


def test_a_take_waits_for_its_first_attempt_when_the_nodes_cannot_replay_the_value(
    mock: Mock,
) -> None:
    def succeed_late() -> object:
        until(lambda: two.items)
        return slowly("ok")()

    one, two = mock(succeed_late), mock(problem(504, "outcome_unknown", repeatable=False))
    with Kvorum(one.url, two.url, timeout=LONG) as kv:
        assert kv.take("k") == 1
    assert (len(one.items), len(two.items)) == (1, 1)


def test_a_result_that_cannot_be_replayed_does_not_hold_up_the_rest_of_its_batch(
    mock: Mock,
) -> None:
    one, two = (
        mock(),
        mock(
            [
                problem(504, "outcome_unknown", repeatable=False),
                problem(503, "write_quorum_unavailable"),
            ]
        ),
    )
    one.script = [one.hang]
    with Kvorum(one.url, two.url, mock().url, timeout=LONG) as kv:
        assert kv.batch([Operation.take("a"), Operation.add("b")])[1].succeeded


def test_a_cancelled_tls_handshake_closes_its_socket() -> None:
    async def main(listener: socket.socket) -> None:
        async with AsyncKvorum(
            f"https://127.0.0.1:{listener.getsockname()[1]}", timeout=LONG, connect_timeout=LONG
        ) as kv:
            get = asyncio.create_task(kv.get("k"))
            connection, _ = await asyncio.to_thread(listener.accept)
            connection.settimeout(LONG)
            assert await asyncio.to_thread(connection.recv, 1)
            get.cancel()
        with connection:
            while await asyncio.to_thread(connection.recv, 1 << 16):
                pass

    # The collector would close the socket too.
    gc.disable()
    try:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            asyncio.run(main(listener))
    finally:
        gc.enable()


def test_the_late_success_of_an_earlier_attempt_does_not_end_a_put(mock: Mock) -> None:
    def succeed_late() -> str:
        until(lambda: two.items)
        return "ok"

    one, two = mock(succeed_late, QUOTA), mock()
    two.script = [two.hang, QUOTA]
    with Kvorum(one.url, two.url, timeout=LONG) as kv, pytest.raises(UnknownOutcomeError):
        kv.put("k", 1)


@pytest.mark.parametrize("fault", ["frozen", "sick"])
def test_a_call_leaves_an_unhealthy_node_before_it_is_overdue(
    mock: Mock, fault: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The hedge of an attempt that is merely overdue needs the retry budget.
    monkeypatch.setattr(Transport, "may_retry", lambda _: False)
    one, two = mock(), mock()
    with Kvorum(one.url, two.url, timeout=LONG, connect_timeout=2 * LONG) as kv:
        kv.get("k")
        one.script, one.sick = [one.hang], fault == "sick"
        if fault == "frozen":
            one.awake.clear()
        kv.put("moved", 1)
        kv.put("next", 2)
    assert [[item["key"] for item in node.items] for node in (one, two)] == [
        ["k", "moved"],
        ["moved", "next"],
    ]


def test_no_write_is_sent_to_a_frozen_node(mock: Mock) -> None:
    node = mock()
    node.awake.clear()
    with Kvorum(node.url, timeout=0.3) as kv, pytest.raises(UnavailableError):
        kv.put("k", 1)
    assert not node.items


def test_an_overload_is_not_multiplied(mock: Mock) -> None:
    nodes = [mock(problem(503, "overloaded")) for _ in range(3)]
    begun = time.monotonic()
    with Kvorum([node.url for node in nodes], timeout=LONG) as kv:
        for _ in range(50):
            pytest.raises(UnavailableError, kv.get, "k")
    # Beyond the budget, one call a second finds out whether the other nodes still refuse.
    assert sum(len(node.items) for node in nodes) <= 50 + 10 + 5 + 2 * (
        1 + time.monotonic() - begun
    )


@pytest.mark.parametrize("refusal", [FULL, problem(507, "memory_full"), problem(503, "overloaded")])
def test_any_number_of_calls_leave_one_full_node(mock: Mock, refusal: Json) -> None:
    async def main() -> None:
        async with AsyncKvorum(mock(refusal).url, mock().url, timeout=LONG) as kv:
            assert await asyncio.gather(*[kv.add(str(number)) for number in range(32)]) == [1] * 32

    asyncio.run(main())


def test_a_write_after_a_cancelled_one_is_born_after_its_window_and_reports_it_done(
    mock: Mock,
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            put = asyncio.create_task(kv.put("k", "old"))
            await asyncio.to_thread(until, lambda: node.items)
            put.cancel()
            await kv.put("k", "new")
            assert put.cancelled()

    node = mock()
    node.script = [node.hang, "ok"]
    asyncio.run(main())
    old, new = node.items[0], node.items[-1]
    assert birth(new) >= window(old)[1] and packed(new["done"]) >= birth(old)


def test_a_later_put_waits_for_the_repeat_of_an_earlier_one(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await asyncio.gather(kv.put("k", "old"), kv.put("k", "new"))

    node = mock("drop", "ok")
    asyncio.run(main())
    assert [item["value"] for item in node.items] == ["old", "old", "new"]


def test_an_add_does_not_report_an_open_one_as_done(mock: Mock) -> None:
    answered = threading.Event()
    node = mock(lambda: answered.wait() and "ok")
    with Kvorum(node.url, timeout=LONG) as kv, ThreadPoolExecutor() as threads:
        adds = [threads.submit(kv.add, "k") for _ in range(2)]
        until(lambda: len({item["id"] for item in node.items}) == 2)
        answered.set()
        assert [add.result() for add in adds] == [1, 1]
    assert max(packed(item["done"]) for item in node.items[:2]) < min(map(birth, node.items))


def test_a_batch_repeats_its_writes_with_their_ids_and_keeps_the_order_of_a_key(mock: Mock) -> None:
    node = mock("drop", "ok")
    with Kvorum(node.url, timeout=LONG) as kv:
        assert all(
            outcome.succeeded
            for outcome in kv.batch(
                [Operation.add("a", 1), Operation.add("a", 2, max=9), Operation.add("b", 3)]
            )
        )
    assert [item["add"] for item in node.items] == ["1", "3", "1", "3", "2"]
    assert [item["id"] for item in node.items[:2]] == [item["id"] for item in node.items[2:4]]


def test_only_adds_that_commute_share_a_request(mock: Mock) -> None:
    node = mock()
    options: list[Json] = [{}, {}, {"ttl": 60}, {"ttl": 60}, {"min": 0}, {"min": 0}, {}]
    with Kvorum(node.url, timeout=LONG) as kv:
        kv.batch(Operation.add("k", amount, **each) for amount, each in enumerate(options))
    amounts = ["".join(item["add"] for item in items) for _, items in node.batches]
    assert amounts == ["01", "23", "4", "5", "6"]


def test_a_batch_stops_after_a_part_that_no_node_served(mock: Mock) -> None:
    with Kvorum(mock("drop", has_ids=False).url, timeout=LONG) as kv:
        outcomes = kv.batch(Operation.put(str(number), 1) for number in range(300))
    assert [type(outcome.failure) for outcome in outcomes] == [UnknownOutcomeError] * 256 + [
        UnavailableError
    ] * 44


@pytest.mark.parametrize("failure", [FULL, problem(504, "outcome_unknown", repeatable=False)])
def test_a_batch_goes_on_after_a_part_whose_only_operation_failed(
    mock: Mock, failure: Json
) -> None:
    with Kvorum(mock(failure, "ok").url, timeout=LONG) as kv:
        assert [
            outcome.succeeded for outcome in kv.batch([Operation.add("k"), Operation.get("k")])
        ] == [False, True]


def test_the_limit_of_a_response_is_for_each_operation_of_a_batch(mock: Mock) -> None:
    with Kvorum(mock().url, timeout=LONG, max_answer_bytes=200) as kv:
        assert all(
            outcome.succeeded
            for outcome in kv.batch([Operation.put("k", 1), *map(Operation.get, "abcdef")])
        )


def test_updates_of_one_client_do_not_collide_on_a_slow_link(mock: Mock) -> None:
    node = mock(slowly("store"))

    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            updates = [kv.update("k", lambda old: old + 1, default=0) for _ in range(3)]
            assert await asyncio.gather(*updates) == [1, 2, 3]

    asyncio.run(main())
    assert [item["op"] for item in node.items] == ["get", "put"] * 3


def test_the_loser_of_a_conflict_keeps_its_turn_on_a_slow_link(mock: Mock) -> None:
    node = mock(slowly("ok"), FAILED, slowly("ok"))
    attempts: list[str] = []

    async def main() -> None:
        async def update(name: str) -> None:
            def increment(old: int) -> int:
                attempts.append(name)
                return old + 1

            await kv.update("k", increment)

        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            await asyncio.gather(update("loser"), update("second"), update("third"))

    asyncio.run(main())
    assert attempts == ["loser", "loser", "second", "third"]


def test_a_slow_update_lets_others_pass_and_gets_a_longer_turn_after_a_conflict(mock: Mock) -> None:
    def wait_for_another_update(old: int) -> int:
        kv.update("k", lambda same: same)
        passed_at.append(time.monotonic())
        return old + 1

    passed_at: list[float] = []
    with Kvorum(mock("ok", "ok", FAILED, "ok").url, timeout=LONG) as kv:
        assert kv.update("k", wait_for_another_update) == 2
    assert passed_at[1] - passed_at[0] >= 0.4


def test_waiting_calls_and_responses_have_limits(mock: Mock) -> None:
    async def main() -> None:
        async with AsyncKvorum(mock().url, timeout=LONG, connections=1, wait_queue=1) as kv:
            gets = [asyncio.create_task(kv.get("k")) for _ in range(3)]
            results = await asyncio.gather(*gets, return_exceptions=True)
            assert results[:2] == [1, 1] and "wait_queue" in str(results[2])
        async with AsyncKvorum(mock().url, timeout=LONG, max_answer_bytes=10) as kv:
            with pytest.raises(RejectedError, match="max_answer_bytes"):
                await kv.get("k")

    asyncio.run(main())


def test_ids_get_a_new_name_when_the_clusters_clock_is_set_back() -> None:
    ids = WriteIds()
    ids.hear(1_800_000_000_000, float("inf"))
    name, born = ids.name, ids.tick()
    ids.knows_time = False
    ids.hear(1_700_000_000_000, float("inf"))
    assert ids.name != name and ids.tick() < born


def test_a_write_under_a_new_name_does_not_lower_the_done_of_a_retry() -> None:
    ids = WriteIds()
    ids.hear(1_800_000_000_000, float("inf"))
    write = Write(ids, "k", plain=False, retry=True)
    first = begin(write, "first")
    ids.knows_time = False
    ids.hear(1_700_000_000_000, float("inf"))
    Write(ids, "k", plain=False, retry=True).begin("other", 1, LONG)
    assert begin(write, "retry")["done"] == first["done"]
    write.refused("first")
    write.refused("retry")
    assert begin(write, "new id")["done"] < first["done"]


def test_a_token_file_is_read_again(mock: Mock, tmp_path: Path) -> None:
    node, file = mock(), tmp_path / "token"
    file.write_text("old\r\n")
    with Kvorum(node.url, token_file=file, timeout=LONG) as kv:
        kv.get("k")
        file.write_text("new\n")
        until(lambda: kv.get("k") and node.items[-1]["authorization"] == "Bearer new")
    assert node.items[0]["authorization"] == "Bearer old"


@pytest.mark.parametrize(
    ("address", "token"),
    [
        ("{}", "s3cret"),
        ("{}", "s3cret\nmore"),
        ("{}", lambda: "s3cret ü"),
        ("http://me:s3cret@{}", None),
        ("{}/?token=s3cret", None),
    ],
)
def test_no_error_shows_a_token(mock: Mock, address: str, token: str) -> None:
    with (
        pytest.raises((KvorumError, ValueError)) as failure,
        Kvorum(address.format(mock(413).url), token=token, timeout=LONG) as kv,
    ):
        kv.put("k", 1)
    assert "s3cret" not in "".join(traceback.format_exception(failure.value)) + repr(
        vars(failure.value)
    )
