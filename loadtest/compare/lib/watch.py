"""Watches and adds on three nodes: how soon 10,000 followers have heard a change, and how fast one key counts."""

import itertools
import json
import statistics
from typing import Any

from machine import run_client
from measure import load_of, settle
from report import progress, table
from subjects import Etcd3, Kvorum3
from turns import in_turns, show

CONNECTIONS = 64
# Followers of one prefix, and how many writes a round has with them.
CROWD = (10_000, 7)
QUICK_CROWD = (100, 3)
PREFIXES = itertools.count()


def run(context: Any) -> None:
    options = context.options
    with context.started_together((Kvorum3, Etcd3), java_opts=["-Xmx2g"]) as pair:
        for subject in pair:
            settle(subject, options, ("ADD",))
        load = load_of(options, "ADD", CONNECTIONS)
        adds = in_turns(pair, (load, load), options)
        show([adds])
        events = events_in_turns(pair, *(QUICK_CROWD if options.quick else CROWD), options.rounds)
        show_events(events)
    context.save({"adds": adds, "events": events})


def follow_command(subject: Any, followers: int) -> list[Any]:
    """Kvorum is followed at another node than it is written at. etcd does both at its leader, where it is fastest."""
    if subject.load == "etcd":
        store, followed, written = "etcd", subject.address, subject.address
    else:
        store, followed, written = "kvorum", f"127.0.0.1:{subject.ports[1]}", f"127.0.0.1:{subject.ports[0]}"
    command = [subject.options.etcd / "follow-load", "-store", store, "-follow", followed, "-write", written]
    return [*command, "-prefix", f"followed{next(PREFIXES)}/", "-followers", followers]


def events_in_turns(pair: list[Any], followers: int, writes: int, rounds: int) -> dict[str, Any]:
    """Round 0 only warms up."""
    measured: list[list[dict[str, int]]] = [[], []]
    for number in range(rounds + 1):
        progress(f"{followers} followers, round {number} of {rounds}")
        for i in (0, 1) if number % 2 else (1, 0):
            measured[i].append(json.loads(run_client([*follow_command(pair[i], followers), "-writes", writes], 600)))
    return {"followers": followers, "rounds": {subject.name: each[1:] for subject, each in zip(pair, measured, strict=True)}}


def show_events(cell: dict[str, Any]) -> None:
    def median_ms(rounds: list[dict[str, int]], figure: str) -> float:
        return statistics.median(each[figure] for each in rounds) / 1000

    rows = [
        [name, cell["followers"], *(median_ms(rounds, figure) for figure in ("from_ack", "from_ack_max", "from_request"))]
        for name, rounds in cell["rounds"].items()
    ]
    headers = ["store", "followers", "from acknowledgement, p50 ms", "longest", "from request, p50 ms"]
    table("Until the last follower has heard a write: medians of the rounds", headers, rows)
