"""What TLS and tokens cost, beside open nodes that are up at the same time."""

import statistics
from typing import Any

import builds
import turns
from fill import fill
from measure import load_of
from report import table
from secured import secured
from subjects import Kvorum1, Kvorum3

# A host that withholds a tenth of the processor time takes a third of the requests, and only from the one whose turn it is.
MOST_STOLEN_PERCENT = 2


def run(context: Any) -> None:
    options = context.options
    kinds = [kind for kind in (Kvorum1, Kvorum3) if kind.name in options.subjects]
    cells = [cell for kind in kinds for cell in rates(context, kind)]
    context.save({"tls": cells})
    turns.show(cells)
    turns.show_cost(cells)
    show_quiet_rounds(cells)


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
                measured += turns.rounds_of(pair, load, options)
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
