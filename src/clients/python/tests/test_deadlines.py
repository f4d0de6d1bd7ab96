"""Deadlines that are far shorter or longer than a node needs."""

import asyncio
import math
import select
import socket
import struct
import threading
from contextlib import suppress
from datetime import timedelta
from typing import Any

import pytest
from conftest import LONG, Connect, Mock, problem, until

from kvorum import AsyncKvorum, KvorumError
from kvorum._attempt import Attempt
from kvorum._endpoints import Endpoint
from kvorum._http import Exchange
from kvorum._io.pool import Pool


@pytest.mark.parametrize("retry_writes", [True, False])
def test_calls_of_20_ms_leave_a_frozen_node(
    mock: Mock, connect: Connect, monkeypatch: pytest.MonkeyPatch, retry_writes: bool
) -> None:
    def reaches_second_node() -> object:
        with suppress(KvorumError):
            kv.add("k", timeout=0.02)
        return two.items

    # Avoiding it for a while is not enough, because calls would keep coming back to fail.
    monkeypatch.setattr(Endpoint, "avoid", lambda _: None)
    one, two = mock(), mock()
    kv = connect(one.url, two.url, retry_writes=retry_writes)
    kv.get("k")
    one.awake.clear()
    until(reaches_second_node)


@pytest.mark.parametrize("answers_probes", [True, False])
def test_calls_that_are_cancelled_leave_a_silent_node(mock: Mock, answers_probes: bool) -> None:
    async def main() -> None:
        async with AsyncKvorum(one.url, two.url, timeout=LONG) as kv:
            for _ in range(50 * LONG):
                with suppress(asyncio.TimeoutError):
                    await asyncio.wait_for(kv.add("k"), 0.02)
                    return

    one, two = mock(), mock()
    one.script = [one.hang]
    if not answers_probes:
        one.awake.clear()
    asyncio.run(main())
    assert two.items


def test_a_late_response_returns_its_connection_to_the_pool(
    mock: Mock, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    def count_release(*arguments: Any) -> None:
        release(*arguments)
        released.set()

    release, released, timed_out = Pool.release, threading.Event(), threading.Event()
    node = mock("ok", lambda: timed_out.wait() and "ok")
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", LONG)
    kv = connect(node.url)
    kv.get("k")
    monkeypatch.setattr(Pool, "release", count_release)
    until(lambda: pytest.raises(KvorumError, kv.get, "k", timeout=0.2) and len(node.items) > 1)
    timed_out.set()
    assert released.wait(LONG) and kv.get("k") == 1
    assert len(node.accepted) < len(node.items) - 1


@pytest.mark.parametrize(("size", "has_ids"), [(100_000, True), (1, False)])
def test_an_upload_or_a_write_without_an_id_ends_with_its_call(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, size: int, has_ids: bool
) -> None:
    async def main() -> None:
        async with AsyncKvorum(one.url, two.url, timeout=10 * LONG) as kv:
            put = asyncio.ensure_future(kv.put("k", "x" * size))
            await asyncio.to_thread(until, lambda: one.items)
            put.cancel()
            closed, _, _ = await asyncio.to_thread(select.select, one.accepted, [], [], LONG)
            assert closed
            await kv.put("j", "later")

    one, two = mock(has_ids=has_ids), mock(has_ids=has_ids)
    one.script = [one.hang, "ok"]
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", LONG)
    monkeypatch.setattr("kvorum._endpoints._FIRST_BACKOFF", LONG)
    asyncio.run(main())
    # A cancellation says nothing about the node, and the other one could be frozen.
    assert one.items[-1]["value"] == "later"


@pytest.mark.parametrize("resets", [True, False])
def test_a_proxy_may_hang_up_on_the_probe_after_a_cancelled_upload(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, resets: bool
) -> None:
    def hang_up(handler: Any) -> None:
        # A later response would clear whatever the hang-up did to the node's health.
        was_read.wait(LONG)
        handler.close_connection = True
        if resets:
            handler.connection.setsockopt(
                socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0)
            )
            handler.connection.close()
            handler.rfile.close()

    def record_close(exchange: Exchange) -> None:
        close(exchange)
        if was_read.is_set():
            probed.set()

    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=10 * LONG) as kv:
            await kv.get("k")
            put = asyncio.ensure_future(kv.put("k", "x" * 100_000))
            await asyncio.to_thread(until, lambda: len(node.items) == 2)
            put.cancel()
            await asyncio.to_thread(select.select, node.accepted, [], [], LONG)
            await kv.get("k")
            was_read.set()
            assert await asyncio.to_thread(probed.wait, LONG)
            await kv.put("j", "later")

    close, probed, was_read = Exchange.close, threading.Event(), threading.Event()
    node = mock()
    node.script = ["ok", node.hang, "ok"]
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", LONG)
    monkeypatch.setattr(node.RequestHandlerClass, "do_GET", hang_up)
    monkeypatch.setattr(Exchange, "close", record_close)
    asyncio.run(main())
    assert node.items[-1]["value"] == "later"


@pytest.mark.parametrize("is_connecting", [True, False])
def test_a_proxy_may_hang_up_on_the_probe_after_a_cancelled_read(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, is_connecting: bool
) -> None:
    def hang_up(handler: Any) -> None:
        handler.close_connection = True

    def record_fail(exchange: Exchange, cause: str | Exception) -> None:
        fail(exchange, cause)
        probed.set()

    def cancel_on_start(attempt: Attempt) -> None:
        start(attempt)
        if is_connecting and reads:
            reads.pop().cancel()

    def age_on_abandon(attempt: Attempt) -> None:
        # The silence calls for a probe only now, when no call waits for it any more.
        if not is_connecting:
            attempt.exchange.active_at -= LONG / 2
        abandon(attempt)

    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            reads.append(asyncio.ensure_future(kv.get("k")))
            if not is_connecting:
                await asyncio.to_thread(until, lambda: node.items)
                reads.pop().cancel()
            assert await asyncio.to_thread(probed.wait, LONG)
            assert await kv.get("k") == 1

    reads: list[asyncio.Future[Any]] = []
    fail, start, abandon, probed = Exchange.fail, Attempt.start, Attempt.abandon, threading.Event()
    node = mock()
    node.script = ["ok"] if is_connecting else [node.hang, "ok"]
    monkeypatch.setattr(node.RequestHandlerClass, "do_GET", hang_up)
    monkeypatch.setattr(Exchange, "fail", record_fail)
    monkeypatch.setattr(Attempt, "start", cancel_on_start)
    monkeypatch.setattr(Attempt, "abandon", age_on_abandon)
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", LONG)
    asyncio.run(main())


@pytest.mark.parametrize(
    ("step", "calls"), [(504, (1, 1)), ((problem(503, "overloaded"),), (2, 0))]
)
def test_a_late_5xx_makes_calls_leave_a_node_only_if_it_is_from_a_proxy(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, step: Any, calls: tuple[int, int]
) -> None:
    def record_abandon(attempt: Attempt) -> None:
        abandon(attempt)
        abandoned.set()

    def record_close(exchange: Exchange) -> None:
        close(exchange)
        closed.set()

    async def main() -> None:
        async with AsyncKvorum(one.url, two.url, timeout=LONG) as kv:
            read = asyncio.ensure_future(kv.get("k"))
            await asyncio.to_thread(until, lambda: one.items)
            read.cancel()
            assert await asyncio.to_thread(closed.wait, LONG)
            await kv.get("k")

    abandon, close = Attempt.abandon, Exchange.close
    abandoned, closed = threading.Event(), threading.Event()
    one, two = mock(lambda: abandoned.wait(LONG) and step, "ok"), mock()
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", LONG)
    monkeypatch.setattr(one.RequestHandlerClass, "do_GET", lambda _: one.hang())
    monkeypatch.setattr(Attempt, "abandon", record_abandon)
    monkeypatch.setattr(Exchange, "close", record_close)
    asyncio.run(main())
    assert (len(one.items), len(two.items)) == calls


@pytest.mark.parametrize("timeout", [3600, 1e18, math.inf, timedelta.max])
def test_a_generous_timeout_fails_no_call(mock: Mock, connect: Connect, timeout: object) -> None:
    kv = connect(mock("store").url, timeout=timeout, connect_timeout=timeout, token=lambda: "t")
    kv.put("k", 1)
    assert kv.update("k", lambda old: old + 1) == kv.once("j", lambda: 2, max_wait=timeout) == 2
