"""The memory of a node under 1,000 new keys a second that expire, minute by minute, while one of three members is dead."""

from typing import Any

from generators import Load, wrk
from growth import live_heap_bytes
from report import progress, table
from subjects import Kvorum3, metric

RATE = 1000
CONNECTIONS = 64
# So many that hardly any is drawn twice.
KEYS = 2_000_000_000


def run(context: Any) -> None:
    options = context.options
    load = Load("EXPIRE", CONNECTIONS, KEYS, options.value_bytes, prefix="session-", rate=RATE)
    headers = ["minute", "PUT/s", "failed", "keys", "records MiB", "heap MiB"]
    rows = []
    with context.started(Kvorum3) as subject:
        # The first write waits until all members are known to understand a ttl.
        wrk(subject, load, options.warmup, 0)
        subject.servers.pop().kill()
        for minute in range(1, options.minutes + 1):
            progress(f"minute {minute} of {options.minutes}")
            result = wrk(subject, load, 60, minute)
            memory = (metric(subject.metrics(), "kvorum_record_memory_bytes"), live_heap_bytes(subject.servers[0]))
            rows.append([minute, result["good_per_second"], result["failed"], subject.key_count(), *(size / 2**20 for size in memory)])
    context.save({"minutes": [dict(zip(headers, row, strict=True)) for row in rows]})
    table("node1, with node3 dead; the heap after a full collection", headers, rows)
