"""Lists of a node with millions of keys: what the first one holds up, and how long a later page takes."""

import http.client
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from generators import PAGE_KEYS, Load
from machine import Failure
from measure import measure, warm
from subjects import get

PROBE_SECONDS = 0.001


def list_figures(subject: Any, options: Any) -> dict[str, float]:
    reads, pages = (Load(op, 1, subject.key_count(), options.value_bytes) for op in ("GET", "LIST"))
    warm(subject, reads, options.settle)
    first = first_list(subject)
    warm(subject, pages, options.settle)
    later = measure(subject, pages, options)
    if later["invalid"]:
        raise Failure(later["invalid"])
    return {**first, f"later page of {PAGE_KEYS:,}, ms": later["p50_ms"]}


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
    return {"first list, s": time.monotonic() - began, "longest GET meanwhile, ms": max(reads)}


def read_millis(connection: http.client.HTTPConnection) -> float:
    began = time.perf_counter()
    connection.request("GET", "/kv/key-0000000001")
    answer = connection.getresponse()
    answer.read()
    if answer.status != http.HTTPStatus.OK:
        raise Failure(f"a GET beside the first list was answered with {answer.status}")
    return 1000 * (time.perf_counter() - began)
