"""The processor time of a PUT and a cached GET with the disk engine, beside the memory engine, each under a memory limit."""

import contextlib
from typing import Any

import builds
from disk import Confined
from fill import fill
from measure import load_of
from cgroups import limited
from report import table

ENGINES = ("disk", "memory")


def run(context: Any) -> None:
    options = context.options
    with contextlib.ExitStack() as made:
        kinds = [Confined.kind(engine, made.enter_context(limited(options.memory_mib)), engine) for engine in ENGINES]
        nodes = made.enter_context(context.started_together(kinds, java_opts=()))
        for node in nodes:
            fill(node, options.keys, options.value_bytes, 256)
        builds.favour_compilers(nodes)
        builds.settle(nodes, options)
        costs: dict[str, list[list[float]]] = {op: [] for op in builds.OPS}
        # In turns and on all cores, so that handing a request to the store's thread costs what it does in production.
        for op in builds.OPS * options.rounds:
            load = load_of(options, op, builds.CONNECTIONS)
            costs[op].append([builds.costs([node], load, options.seconds)[0] for node in nodes])
    context.save({"cpu_us": costs})
    rows = [[op, *builds.beside(rounds, 1)] for op, rounds in costs.items()]
    table("Processor time of a request on disk, beside memory: medians of the rounds", ["op", *builds.FIGURES], rows)
