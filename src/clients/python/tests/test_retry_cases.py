"""The cases that the JavaScript client runs too. Their file explains its format."""

import asyncio
import inspect
import json
from pathlib import Path
from typing import Any

import pytest
from conftest import LONG, Json, Mock, MockNode, problem

from kvorum import AsyncKvorum, Kvorum, KvorumError, Operation
from kvorum._writes import packed

CASES = json.loads((Path(__file__).parents[2] / "retry-cases.json").read_text())["cases"]


def step_of(step: Any) -> Any:
    if isinstance(step, list):
        return [step_of(each) for each in step]
    return problem(**step) if isinstance(step, dict) else step


def repetitions(call: Json) -> list[list[str]]:
    value = ["x" * call.get("valueBytes", 1)] if call["op"] == "put" else []
    return [
        [call["key"].replace("#", str(number)), *value] for number in range(call.get("times", 1))
    ]


def describe(error: KvorumError | None) -> str:
    return f"{type(error).__name__} {error.code}" if error else "ok"


async def resolved(result: Any) -> Any:
    return await result if inspect.isawaitable(result) else result


async def check_call(kv: Kvorum | AsyncKvorum, call: Json) -> None:
    if "batch" in call:
        items = [(item, arguments) for item in call["batch"] for arguments in repetitions(item)]
        outcomes = await resolved(
            kv.batch(getattr(Operation, item["op"])(*arguments) for item, arguments in items)
        )
        assert [describe(each.failure) for each in outcomes] == [
            item["expect"] for item, _ in items
        ]
        return
    for arguments in repetitions(call):
        failure = None
        try:
            await resolved(getattr(kv, call["op"])(*arguments))
        except KvorumError as error:
            failure = error
        assert describe(failure) == call["expect"]


def window(item: Json) -> list[int]:
    return [packed(end) for end in item["window"].split("-")]


def check_requests(nodes: list[MockNode], expected: list[Json]) -> None:
    letters: dict[str | None, str | None] = {None: None}
    for (node, items), request in zip(nodes[0].batches, expected, strict=True):
        assert node is nodes[request["node"]]
        assert len(items) == (request.get("count") or len(request["items"]))
        for item, wanted in zip(items, request.get("items", []), strict=False):
            seen = {"key": item["key"], "first": "first" in item, "window": "window" in item}
            if "id" in wanted:
                seen["id"] = letters.setdefault(item.get("id"), wanted["id"])
            if "windowMillis" in wanted:
                start, end = window(item)
                least, greatest = seen["windowMillis"] = wanted["windowMillis"]
                assert least <= (end >> 16) - (start >> 16) <= greatest
            assert seen.items() >= wanted.items()
    assert len(set(letters.values())) == len(letters)


@pytest.mark.parametrize("client", [Kvorum, AsyncKvorum])
@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_retry_case(
    mock: Mock, case: Json, client: type[Kvorum | AsyncKvorum], monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        kv = client(
            [node.url for node in nodes], timeout=LONG, retry_writes=case.get("retryWrites", True)
        )
        try:
            for call in case["calls"]:
                await check_call(kv, call)
        finally:
            await resolved(kv.close())

    # A slow machine must not cause a hedge.
    monkeypatch.setattr("kvorum._call.Call._choose_hedge", lambda *_: None)
    nodes = [
        mock(*step_of(script), has_ids=case.get("nodesReportTime", True))
        for script in case["nodes"]
    ]
    batches = nodes[0].batches
    for node in nodes:
        node.batches = batches
    asyncio.run(main())

    if "requests" in case:
        check_requests(nodes, case["requests"])
    if "maxRequests" in case:
        assert len(batches) <= case["maxRequests"]
    ends: dict[str, int] = {}
    for item in [item for _, items in batches for item in items if "window" in item]:
        start, end = window(item)
        assert start >= ends.get(item["id"], 0)
        ends[item["id"]] = end
