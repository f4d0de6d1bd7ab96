"""Locks that pass to another process, against mock nodes."""

import asyncio
import hashlib
import json
import math
import threading
from pathlib import Path

import pytest
from conftest import LONG, Mock, MockNode, Step, problem, suspend, until

from kvorum import (
    AsyncKvorum,
    Kvorum,
    LockLostError,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
)

SHARED = json.loads((Path(__file__).parents[2] / "lock-cases.json").read_text())["detached"]
KEY = "lock:seat"


def with_detached_lock(node: MockNode) -> MockNode:
    node.stored[KEY] = {"value": SHARED["value"], "etag": "detached"}
    return node


def apply_and_drop(node: MockNode) -> Step:
    node.apply(node.items[-1])
    return "drop"


def test_a_lock_is_attached_once_and_its_former_holder_has_no_say(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        with kv.lock("seat") as former:
            for ttl in (0, math.inf):
                pytest.raises(ValueError, former.detach, ttl).match("ttl must be")
            secret = former.detach(600)
            assert not former.is_held() and node.items[-1]["ttl"] == "600000ms"
            pytest.raises(RuntimeError, former.detach, 600).match("already closed or detached")
        former.close_now()
        assert len(node.items) == 2 and kv.try_lock("seat") is None

        assert kv.attach_lock("seat", node.stored[KEY]["value"]["id"]) is None
        with pytest.raises(TypeError, match="must be a str"):
            kv.attach_lock("seat", None)  # type: ignore[arg-type]
        lock = kv.attach_lock("seat", secret)
        assert lock and lock.is_held() and kv.attach_lock("seat", secret) is None
        lock.close()
        assert kv.attach_lock("seat", secret) is None
    assert not node.stored and not former.lost().done() and secret not in str(node.items)


def test_the_stored_value_is_that_of_the_other_languages_and_covers_at_least(mock: Mock) -> None:
    async def main() -> str:
        async with AsyncKvorum(node.url, timeout=LONG) as kv:
            lock = await kv.attach_lock("seat", SHARED["secret"], holder="Ada", at_least=3600)
            assert lock and await kv.attach_lock("seat", SHARED["secret"]) is None
            async with lock:
                return await lock.detach(1)

    node = with_detached_lock(mock("store"))
    secret_hash = hashlib.sha256(asyncio.run(main()).encode()).hexdigest()
    assert node.stored[KEY]["value"] == SHARED["value"] | {"id": secret_hash}
    assert int(node.items[-1]["ttl"].removesuffix("ms")) > 3_000_000


def test_a_renewal_in_flight_does_not_stop_it(mock: Mock, monkeypatch: pytest.MonkeyPatch) -> None:
    def renew_late() -> Step:
        result = node.apply(node.items[-1])
        has_renewed.set()
        until(lambda: any("detached" in item.get("value", {}) for item in node.items))
        return result

    has_renewed = threading.Event()
    node = mock("store", renew_late, "store")
    with Kvorum(node.url, timeout=LONG) as kv, kv.lock("seat") as lock:
        suspend(monkeypatch, 7)
        assert has_renewed.wait(LONG)
        assert kv.attach_lock("seat", lock.detach(600))


def test_both_writes_survive_the_loss_of_their_response(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG, retry_writes=False) as kv:
        lock = kv.lock("seat")
        node.script = [lambda: apply_and_drop(node), "store"]
        secret = lock.detach(600)
        node.script = ["store", lambda: apply_and_drop(node), "store"]
        assert kv.attach_lock("seat", secret, at_least=1)


def test_a_lock_whose_secret_nobody_got_is_released(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG, retry_writes=False) as kv, kv.lock("seat") as lock:
        node.script = [lambda: apply_and_drop(node), "drop", "drop", "store"]
        pytest.raises(UnknownOutcomeError, lock.detach, 600)
    assert not node.stored


@pytest.mark.parametrize("refusal", [problem(403, "forbidden"), problem(503, "disk_full")])
def test_an_attempt_that_wrote_nothing_leaves_the_secret_valid(mock: Mock, refusal: Step) -> None:
    node = with_detached_lock(mock())
    node.script = [lambda: refusal if node.items[-1]["op"] == "put" else "store"]
    with (
        Kvorum(node.url, timeout=LONG) as kv,
        pytest.raises((RejectedError, UnavailableError)),
    ):
        kv.attach_lock("seat", SHARED["secret"], max_wait=0)
    assert node.stored[KEY]["etag"] == "detached"


def test_whoever_is_second_gets_nothing_and_deletes_nothing(mock: Mock) -> None:
    def be_overtaken() -> Step:
        node.stored[KEY] = {"value": {"holder": "Bob", "id": "bob"}, "etag": "bob"}
        return "store"

    node = with_detached_lock(mock("store", be_overtaken, "store"))
    with Kvorum(node.url, timeout=LONG) as kv:
        assert kv.attach_lock("seat", SHARED["secret"]) is None
        with kv.lock("other") as lock:
            node.stored["lock:other"] = node.stored[KEY]
            pytest.raises(LockLostError, lock.detach, 600)
    assert [entry["etag"] for entry in node.stored.values()] == ["bob", "bob"]
