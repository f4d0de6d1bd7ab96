"""Three new nodes and a new client of Kvorum and of etcd, without a warm-up: the PUTs of their first minute."""

import time
from typing import Any

import ycsb
from machine import Failure
from report import progress, table
from subjects import Etcd3, Kvorum3
from ycsb_clients import compiled, loaded
from ycsb_rows import Row

DEFAULTS = {"subjects": [Kvorum3.name, Etcd3.name], "keys": 10_000, "seconds": 5, "rounds": 12}
ROW = Row("first-minute", "first-puts", 16, {"kind": "JSON"})


def run(context: Any) -> None:
    cells = []
    for kind in ycsb.kinds_of(context.options, []):
        cells.append(one_store(context, kind))
        context.save({"cells": cells})
    show(cells, context.options.seconds)


def one_store(context: Any, kind: Any) -> dict[str, Any]:
    options = context.options
    # The client is compiled first, or the nodes would warm up meanwhile.
    classpath = compiled(kind(context.stage, options))
    began = time.monotonic()
    with context.started(kind, java_opts=ycsb.JAVA_OPTS) as nodes:
        ready_seconds = time.monotonic() - began
        with loaded(nodes, classpath, []) as store:
            store.prepare(ROW, options.keys)
            rounds = [store.measure(ROW, options.seconds, []) for _ in range(options.rounds)]
    for failure in {each["last_failure"] for each in rounds if each["failed"]}:
        progress(f"{kind.name}: {failure}")
    if not any(each["calls"] for each in rounds):
        raise Failure(f"{kind.name}: no PUT succeeded")
    return {"subject": kind.name, "ready_seconds": ready_seconds, "rounds": rounds}


def show(cells: list[dict[str, Any]], seconds: int) -> None:
    def total(cell: dict[str, Any], figure: str) -> int:
        return sum(each[figure] for each in cell["rounds"])

    last = cells[-1]
    rows = [["ready after, s", *(cell["ready_seconds"] for cell in cells)]]
    for i in range(len(last["rounds"])):
        rows.append([f"PUT/s in seconds {i * seconds} to {(i + 1) * seconds}", *(cell["rounds"][i]["per_second"] for cell in cells)])
    rows.append(["failed", *(total(cell, "failed") for cell in cells)])
    rows.append(["PUTs", *(total(cell, "calls") for cell in cells)])
    rows.append([f"ratio to {last['subject']}", *(total(cell, "calls") / total(last, "calls") for cell in cells)])
    table("New nodes and a new client", ["figure", *(cell["subject"] for cell in cells)], rows)
