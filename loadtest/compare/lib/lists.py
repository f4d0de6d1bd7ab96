"""Lists of a node with millions of keys: what the first one holds up, and a page beside that of a node with few."""

import http.client
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from fill import fill
from generators import PAGE_KEYS, Load
from growth import FewKeys
from machine import Failure
from measure import median, warm
from report import table
from subjects import Kvorum1, get
from turns import ratios_of, rounds_of

PROBE_SECONDS = 0.001


def run(context: Any) -> None:
    options = context.options
    few, _, many = options.growth_keys
    with context.started_together((Kvorum1, FewKeys), java_opts=["-Xmx4g"]) as pair:
        loads = [Load("LIST", 1, keys, options.value_bytes) for keys in (many, few)]
        for subject, load in zip(pair, loads, strict=True):
            fill(subject, load.keys, options.value_bytes, 256)
        warm(pair[0], Load("GET", 1, many, options.value_bytes), options.settle)
        first = first_list(pair[0])
        for subject, load in zip(pair, loads, strict=True):
            warm(subject, load, options.settle)
        rounds = rounds_of(pair, loads, options)
    invalid = next((cell["invalid"] for cells in rounds for cell in cells if cell["invalid"]), None)
    if invalid:
        raise Failure(invalid)
    context.save({"first": first, "rounds": rounds})
    table("The first list", ["keys", "seconds", "GETs meanwhile", "longest ms"], [[f"{many:,}", *first.values()]])
    ratios = ratios_of(rounds, "p50_ms")
    pages = [median([cells[i] for cells in rounds], "p50_ms") for i in (0, 1)]
    row = [f"{many:,} / {few:,}", *pages, statistics.median(ratios), min(ratios), max(ratios)]
    table(f"The median page of {PAGE_KEYS:,} keys, in turns", ["keys", "ms", "other's", "ratio", "lowest", "highest"], [row])


def first_list(subject: Any) -> dict[str, float]:
    """Another client reads a key every millisecond meanwhile."""
    probe = http.client.HTTPConnection("127.0.0.1", subject.ports[0], timeout=30)
    read_millis(probe)
    began = time.monotonic()
    with ThreadPoolExecutor(1) as lister:
        page = lister.submit(get, f"{subject.url}/kv?limit={PAGE_KEYS}", 60)
        reads = [read_millis(probe)]
        while not page.done():
            time.sleep(PROBE_SECONDS)
            reads.append(read_millis(probe))
        page.result()
    probe.close()
    return {"seconds": time.monotonic() - began, "reads": len(reads), "longest_ms": max(reads)}


def read_millis(connection: http.client.HTTPConnection) -> float:
    began = time.perf_counter()
    connection.request("GET", "/kv/key-0000000001")
    answer = connection.getresponse()
    answer.read()
    if answer.status != http.HTTPStatus.OK:
        raise Failure(f"a GET beside the first list was answered with {answer.status}")
    return 1000 * (time.perf_counter() - began)
