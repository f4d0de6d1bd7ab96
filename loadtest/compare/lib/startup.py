"""Three new nodes: how long their first lists take, and their processor time once they are idle."""

import statistics
import time
import urllib.request
from pathlib import Path
from typing import Any

from builds import all_seconds, compiling_seconds
from report import progress, table
from subjects import Kvorum3, get

SECONDS_BEFORE_LIST = 3


def run(context: Any) -> None:
    jars = [context.options.jar, *(context.options.baseline or [])]
    starts = [[one_start(context, jar) for jar in jars] for _ in range(context.options.starts)]
    context.save({"jars": [str(jar) for jar in jars], "starts": starts})
    rows = [[name, *(statistics.median(start[i][name] for start in starts) for i in range(len(jars)))] for name in starts[0][0]]
    table("Three new nodes: medians of the starts", ["figure", *(jar.name for jar in jars)], rows)


def one_start(context: Any, jar: Path) -> dict[str, float]:
    options = context.options
    with context.started(Kvorum3, jar=jar) as nodes:
        get(urllib.request.Request(f"{nodes.url}/kv/key", b"value", {"Content-Type": "text/plain"}, method="PUT"))
        time.sleep(SECONDS_BEFORE_LIST)
        lists = {f"first list at {nodes.node(i)}, ms": list_millis(nodes.url_of(i)) for i in range(nodes.nodes)}
        progress(f"{jar.name}: idle for {options.settle} s, and for {options.seconds} s that count")
        time.sleep(options.settle)
        used, compiled = all_seconds(nodes), compiling_seconds(nodes)
        time.sleep(options.seconds)
        minutes = options.seconds / 60
        return {
            **lists,
            "idle processor ms a minute": 1000 * (all_seconds(nodes) - used) / minutes,
            "of these in JIT compilers": 1000 * (compiling_seconds(nodes) - compiled) / minutes,
        }


def list_millis(url: str) -> float:
    began = time.perf_counter()
    get(f"{url}/kv", seconds=30)
    return 1000 * (time.perf_counter() - began)
