"""Leases and fairness, against mock nodes."""

import time

import pytest
from conftest import LONG, Mock, problem, until

from kvorum import Kvorum


def test_a_lock_is_lost_when_its_lease_cannot_be_renewed(mock: Mock) -> None:
    node = mock(problem(404, "not_found"), "ok")
    node.script.append(node.hang)
    with Kvorum(node.url, timeout=2) as kv:
        lock = kv.lock("report", lease=1, margin=7)
        assert "not renewed in time" in lock.lost().result(LONG) and not lock.is_held()
    assert (node.items[1]["ttl"], node.items[1]["ifNoneMatch"], node.items[2]["ifMatch"]) == ("8000ms", "*", "e")


def test_a_renewal_without_an_id_leaves_a_node_that_hangs_before_the_lease_ends(mock: Mock) -> None:
    one, two = mock(problem(404, "not_found"), "ok"), mock()
    one.script.append(one.hang)
    with Kvorum(one.url, two.url, timeout=LONG, retry_writes=False) as kv:
        lock = kv.lock("report", lease=4)
        until(lambda: two.items or not lock.is_held())
    assert two.items[0]["value"]["renewed"]


def test_a_client_that_keeps_a_lock_busy_pauses_for_longer_than_others_poll(mock: Mock, monkeypatch: pytest.MonkeyPatch) -> None:
    def waits_for_its_turn() -> bool:
        begun = time.monotonic()
        for _ in range(2):
            kv.lock("report").close()
        return time.monotonic() - begun > 0.5

    monkeypatch.setattr("kvorum._lock._LONGEST_TURN", 0.2)
    node = mock()
    node.script = [node.free_lock]
    with Kvorum(node.url, timeout=LONG) as kv:
        until(waits_for_its_turn)
        until(lambda: not kv._runner().client._transport.busy_locks)
