"""One node of Kvorum and of Redis up at once and measured in turns: ratios that a changing machine cannot bend."""

import statistics

from fill import fill
from measure import load_of, measure_once, median, settle
from report import progress, table
from subjects import Kvorum1, Redis

PAIR = (Kvorum1, Redis)
OPS = ("PUT", "GET")


def run(context):
    options = context.options
    rounds = {}
    for _ in range(options.starts):
        with context.started_together(PAIR) as pair:
            measure(pair, options, rounds)
        cells = [cell_of([kind.name for kind in PAIR], load, measured) for load, measured in rounds.items()]
        context.save({"cells": cells})
    show(cells)
    show_cost(cells)


def measure(pair, options, rounds):
    """Adds the rounds of one start, by load."""
    for subject in pair:
        fill(subject, options.keys, options.value_bytes, 256)
        subject.require_keys(options.keys)
        settle(subject, options)
    for op in OPS:
        for connections in options.connections:
            load = load_of(options, op, connections)
            rounds.setdefault(load, []).extend(rounds_of(pair, load, options))


def rounds_of(pair, load, options):
    """Each round measures one right after the other."""
    names = [subject.name for subject in pair]
    measured = []
    for number in range(1, options.rounds + 1):
        progress(f"{names[0]} and {names[1]} in turn: {load.op} at {load.connections} connections, {number} of {options.rounds}")
        # Who comes second finds the machine as the first one left it, so they take turns in that as well.
        order = (0, 1) if number % 2 else (1, 0)
        cells = {i: measure_once(pair[i], load, options) for i in order}
        measured.append([cells[0], cells[1]])
    return measured


def cell_of(names, load, measured):
    """The medians speak for both, and that of the ratios for the pair."""
    ratios = ratios_of(measured, "requests_per_second")
    invalid = [cell["invalid"] for cells in measured for cell in cells if cell["invalid"]]
    return {
        "pair": names,
        "op": load.op,
        "connections": load.connections,
        "rounds": measured,
        "rates": [median([cells[i] for cells in measured], "requests_per_second") for i in (0, 1)],
        "ratios": ratios,
        "ratio": statistics.median(ratios),
        "invalid": invalid[0] if invalid else None,
    }


def ratios_of(measured, name):
    """Of one figure, a ratio for each round."""
    return [ours[name] / other[name] for ours, other in measured]


def show(cells):
    headers = ["pair", "op", "connections", "requests/s", "other's", "ratio", "lowest", "highest", "p99 ms", "other's"]
    rows = []
    for cell in cells:
        name = " / ".join(cell["pair"])
        if cell["invalid"]:
            rows.append([name, cell["op"], cell["connections"], "invalid: " + cell["invalid"], *[""] * 6])
        else:
            ratios = (cell["ratio"], min(cell["ratios"]), max(cell["ratios"]))
            p99 = [median([cells[i] for cells in cell["rounds"]], "p99_ms") for i in (0, 1)]
            rows.append([name, cell["op"], cell["connections"], *cell["rates"], *ratios, *p99])
    table("Both up at once, measured in turns: medians of the rounds", headers, rows)


def show_cost(cells):
    """What a request costs the servers, whatever the load generator takes of the same processors."""
    headers = ["pair", "op", "connections", "µs", "other's", "ratio", "lowest", "highest"]
    rows = []
    for cell in (cell for cell in cells if not cell["invalid"]):
        costs = [median([cells[i] for cells in cell["rounds"]], "cpu_us") for i in (0, 1)]
        ratios = ratios_of(cell["rounds"], "cpu_us")
        spread = (statistics.median(ratios), min(ratios), max(ratios))
        rows.append([" / ".join(cell["pair"]), cell["op"], cell["connections"], *costs, *spread])
    table("Processor time of all servers for a request, user and system: medians of the rounds", headers, rows)
