"""The Vert.x client with its defaults: successful PUTs of 5,000 callers that retry at once, beside those of 64."""

import contextlib
import statistics
import subprocess
from pathlib import Path
from typing import Any

from client import JAVA
from generators import answer_of, tell
from machine import ended, start_client
from report import progress, table
from settling import settle
from subjects import Kvorum3

CALLS = (64, 5000)
SOURCE = Path(__file__).resolve().parents[1] / "vertx" / "VertxCallers.java"


def run(context: Any) -> None:
    """The clients of all builds take turns on the same nodes."""
    options = context.options
    jars = [options.jar, *(options.baseline or [])]
    rounds: list[list[Any]] = [[] for _ in jars]
    with context.started(Kvorum3) as nodes, contextlib.ExitStack() as stack:
        settle(nodes, ("PUT",), options)
        urls = ",".join(nodes.url_of(i) for i in range(nodes.nodes))
        commands = [[*JAVA, "-cp", jar, SOURCE, urls, options.keys, options.value_bytes] for jar in jars]
        clients = [stack.enter_context(ended(start_client(each, stdin=subprocess.PIPE, stdout=subprocess.PIPE))) for each in commands]
        for client in clients:
            one_round(client, options.settle)
        for _ in range(options.rounds):
            for client, measured in zip(clients, rounds, strict=True):
                measured.append(one_round(client, options.seconds))
    context.save({"jars": [str(jar) for jar in jars], "rounds": rounds})
    headers = ["client", *(f"PUT/s of {callers:,}" for callers in CALLS), "failures/s", "ratio", "lowest", "highest"]
    table("The Vert.x client: medians of the rounds", headers, [[jar.name, *figures(each)] for jar, each in zip(jars, rounds, strict=True)])


def one_round(client: Any, seconds: int) -> list[dict[str, float]]:
    rates = []
    for callers in CALLS:
        tell(client, f"{callers} {seconds}")
        rates.append({name: count / seconds for name, count in answer_of(client).items()})
        progress(f"{callers} callers: {rates[-1]['succeeded']:.0f} PUT/s")
    return rates


def figures(rounds: list[Any]) -> list[float]:
    rates = [(few["succeeded"], many["succeeded"], many["failed"]) for few, many in rounds]
    ratios = [many / few for few, many, _ in rates]
    return [*map(statistics.median, zip(*rates, strict=True)), statistics.median(ratios), min(ratios), max(ratios)]
