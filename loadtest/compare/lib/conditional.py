"""Conditional writes beside etcd's transactions: each creates a new key if it is absent. In turns, with ratios."""

from typing import Any

from measure import load_of, settle
from subjects import Etcd3, Kvorum3
from turns import in_turns, show, show_cost

CONNECTIONS = 64


def run(context: Any) -> None:
    load = load_of(context.options, "CREATE", CONNECTIONS)
    with context.started_together((Kvorum3, Etcd3), java_opts=["-Xmx2g"]) as pair:
        for subject in pair:
            settle(subject, context.options, ("CREATE",))
        cells = [in_turns(pair, (load, load), context.options)]
    context.save({"cells": cells})
    show(cells)
    show_cost(cells)
