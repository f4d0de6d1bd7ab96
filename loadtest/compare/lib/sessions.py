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


def load_of_minute(context: Any, op: str, minute: int) -> Any:
    return Load(op, CONNECTIONS, KEYS, context.options.value_bytes, prefix=f"session-{minute}-", rate=RATE)


def memory_by_minute(context: Any, subject: Any, op: str, title: str) -> None:
    minutes = context.options.minutes
    headers = ["minute", "PUT/s", "failed", "keys", "records MiB", "heap MiB"]
    rows = []
    for minute in range(1, minutes + 1):
        progress(f"minute {minute} of {minutes}")
        result = wrk(subject, load_of_minute(context, op, minute), 60, minute)
        memory = (metric(subject.metrics(), "kvorum_record_memory_bytes"), live_heap_bytes(subject.servers[0]))
        rows.append([minute, result["good_per_second"], result["failed"], subject.key_count(), *(size / 2**20 for size in memory)])
    context.save({"minutes": [dict(zip(headers, row, strict=True)) for row in rows]})
    table(f"{title}; the heap after a full collection", headers, rows)


def run(context: Any) -> None:
    with context.started(Kvorum3) as subject:
        # The nodes get to know each other before one of them dies.
        wrk(subject, load_of_minute(context, "EXPIRE", 0), context.options.warmup, 0)
        subject.servers.pop().kill()
        memory_by_minute(context, subject, "EXPIRE", "node1, with node3 dead")
