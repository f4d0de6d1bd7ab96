"""What TLS and tokens cost, beside open nodes that are up at the same time."""

import statistics
from typing import Any

import builds
import handshakes
import reconnect
import turns
from fill import fill
from measure import load_of
from report import table
from secured import secured
from subjects import Kvorum1, Kvorum3

PARTS = ("tls", "tokens", "handshakes", "reconnect")
# A host that withholds a tenth of the processor time takes a third of the requests, and only from the one whose turn it is.
MOST_STOLEN_PERCENT = 2
# What is set beside what, by the number of nodes. A control differs in nothing, and shows what the noise is worth.
# Several nodes with accounts and without TLS need the secret of the cluster, which has a cost of its own.
TOKEN_PAIRS = {
    1: [("tokens", "open"), ("control", "open")],
    3: [("secret+tokens", "secret"), ("secret+control", "secret"), ("secret", "open"), ("secret+tokens", "open")],
}


def run(context: Any) -> None:
    options = context.options
    kinds = [kind for kind in (Kvorum1, Kvorum3) if kind.name in options.subjects]
    result = {}
    if "tls" in options.parts:
        result["tls"] = [cell for kind in kinds for cell in rates(context, kind)]
        context.save(result)
        turns.show(result["tls"])
        turns.show_cost(result["tls"])
        show_quiet_rounds(result["tls"])
    if "tokens" in options.parts:
        result["tokens"] = [cell for kind in kinds for cell in token_costs(context, kind)]
        context.save(result)
        show_token_costs(result["tokens"])
    if "handshakes" in options.parts:
        with context.started_together([secured(Kvorum1, "open"), secured(Kvorum1, "tls+tokens")]) as (plain, encrypted):
            result["handshakes"] = handshakes.measure(plain, encrypted, options)
        context.save(result)
        handshakes.show(result["handshakes"])
    if "reconnect" in options.parts:
        with context.started(secured(Kvorum1, "tls+tokens")) as node:
            result["reconnect"] = reconnect.measure(node, options)
        context.save(result)
        reconnect.show(result["reconnect"])


def rates(context: Any, kind: Any) -> list[dict[str, Any]]:
    options = context.options
    kinds = [secured(kind, "tls+tokens"), secured(kind, "open")]
    rounds: dict[Any, list[Any]] = {load_of(options, op, builds.CONNECTIONS): [] for op in builds.OPS}
    for _ in range(options.starts):
        with context.started_together(kinds) as pair:
            for subject in pair:
                fill(subject, options.keys, options.value_bytes, builds.CONNECTIONS)
            builds.settle(pair, options)
            for load, measured in rounds.items():
                measured += turns.rounds_of(pair, (load, load), options)
    return [turns.cell_of([kinds[0].name, "open"], load, measured) for load, measured in rounds.items()]


def show_quiet_rounds(cells: list[dict[str, Any]]) -> None:
    rows = []
    for cell in (cell for cell in cells if not cell["invalid"]):
        quiet = [pair for pair in cell["rounds"] if all(each["stolen_percent"] <= MOST_STOLEN_PERCENT for each in pair)]
        ratios = turns.ratios_of(quiet, "requests_per_second")
        spread = [statistics.median(ratios), min(ratios), max(ratios)] if ratios else [None] * 3
        rows.append([" / ".join(cell["pair"]), cell["op"], f"{len(quiet)} of {len(cell['rounds'])}", *spread])
    title = f"Requests/s in the rounds in which the host withheld at most {MOST_STOLEN_PERCENT}% from both"
    table(title, ["pair", "op", "rounds", "ratio", "lowest", "highest"], rows)


def token_costs(context: Any, kind: Any) -> list[dict[str, Any]]:
    pairs = TOKEN_PAIRS[kind.nodes]
    ways = sorted({way for pair in pairs for way in pair})
    starts = [builds.one_start(context, [secured(kind, way) for way in ways], number) for number in range(context.options.starts)]
    return [
        {
            "subject": kind.name,
            "pair": pair,
            "op": op,
            "cpu_us": [[each[ways.index(way)] for way in pair] for start in starts for each in start[op]],
        }
        for pair in pairs
        for op in builds.OPS
    ]


def show_token_costs(cells: list[dict[str, Any]]) -> None:
    rows = [[f"{cell['subject']} {' / '.join(cell['pair'])}", cell["op"], *builds.beside(cell["cpu_us"], 1)] for cell in cells]
    table("Processor time of all servers for a request, all loaded at once: medians of the rounds", ["pair", "op", *builds.FIGURES], rows)
