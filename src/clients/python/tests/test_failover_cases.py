"""The cases that the JavaScript client runs too. Their file explains its format."""

import json
from pathlib import Path
from typing import Any

import pytest

from kvorum._endpoints import WatchHealth, create_endpoints, healthiest

CASES = json.loads((Path(__file__).parents[2] / "failover-cases.json").read_text())["cases"]


class Client:
    def __init__(self) -> None:
        self.millis = 0
        self.endpoints = create_endpoints(["http://a", "http://b", "http://c"])
        self.watch = WatchHealth(self.endpoints[0])

    def respond(
        self, at: int, status: int = 200, sick: bool = False, probe: bool = False, took: int = 0
    ) -> None:
        sent_at = (self.millis - took) / 1000
        self.endpoints[at].record_response(status, says_sick=sick, sent_at=sent_at, is_probe=probe)

    def play(self, step: list[Any]) -> None:
        endpoints = self.endpoints
        match step:
            case "wait", millis:
                self.millis += millis
            case "fail", at:
                endpoints[at].record_failure()
            case "abandon", at, millis:
                endpoints[at].record_failure(millis / 1000)
            case "disconnect", at:
                endpoints[at].record_disconnect()
            case "respond", at, *options:
                self.respond(at, **dict(*options))
            case "probe", at:
                assert endpoints[at].begin_probe(0, longest=2)
            case "pass", at:
                self.respond(at, probe=True)
                endpoints[at].end_probe(is_answered=True)
            case "miss", at:
                endpoints[at].end_probe(is_answered=False)
            case "watch", at:
                self.watch = WatchHealth(endpoints[at])
            case ["sync"]:
                self.watch.record_sync()
            case _:
                assert self.verdict(step[:-1]) == step[-1], step

    def verdict(self, question: list[Any]) -> object:
        endpoints = self.endpoints
        match question:
            case ["counts"]:
                return [each.failures for each in endpoints]
            case ["first"]:
                return endpoints.index(healthiest(endpoints))
            case ["due"]:
                return [at for at, each in enumerate(endpoints) if each.needs_recovery_probe()]
            case "review", at:
                return [endpoints.index(each) for each in endpoints[at].review_silence()]
            case "moves", source, target:
                return endpoints[target].is_better_than(endpoints[source])
            case "reconnects", at:
                return endpoints[at].try_reconnect()
            case "leaves", state:
                return self.watch.should_leave(is_open=state == "open")
        raise ValueError(f"unknown step {question}")


@pytest.mark.parametrize("name", CASES)
def test_failover_case(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    client = Client()
    monkeypatch.setattr("kvorum._endpoints.now", lambda: client.millis / 1000)
    for step in CASES[name]:
        client.play(step)
