"""One Kvorum node with few and with millions of keys: speed, heap a key, and restart."""

import os
import re
import subprocess
import time

from fill import fill
from generators import Load
from machine import Failure
from measure import median, spread, warm
from report import progress, table
from subjects import Kvorum1, Redis
from turns import in_turns
from turns import show as show_turns

CONNECTIONS = 64


class FewKeys(Kvorum1):
    """Stands beside the one that grew, so that both are measured in the same minutes, by JVMs as old."""

    name = "kvorum-1 with few"
    prefix = "few-"


def run(context):
    options = context.options
    few, restarted, many = options.growth_keys
    result = {"heap": [], "speed": [], "restarts": []}
    half = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // 2**21
    with context.started(Kvorum1, java_opts=[f"-Xmx{half}m"]) as subject:
        empty = live_heap_bytes(subject.servers[0])
        grow(subject, options, 0, restarted)
        result["restarts"] += restarts(context, subject, restarted)
        context.save(result)
        filled = grow(subject, options, restarted, many)
        result["heap"].append({"keys": many, "filled_per_second": filled, **heap(subject, many, empty)})
        result["speed"] += speeds(context, subject, few, many)
        context.save(result)
        result["restarts"].append(restart(subject, kill=False))
    context.save(result)
    show(result)


def grow(subject, options, before, after):
    """Puts the keys that are not there yet; returns how many a second."""
    progress(f"{subject.name}: from {before} to {after} keys")
    started = time.monotonic()
    fill(subject, after, options.value_bytes, 256, first=before + 1)
    seconds = time.monotonic() - started
    subject.require_keys(after)
    return (after - before) / seconds


def heap(subject, keys, empty):
    """A key's heap is what the node holds beyond an empty one, divided by their number."""
    held = live_heap_bytes(subject.servers[0])
    return {"heap_bytes": held, "heap_per_key": (held - empty) / keys, "rss_mib": subject.servers[0].rss_bytes() / 2**20}


def speeds(context, subject, few, many):
    """Of the node with many keys and of one with few, in turns."""
    options = context.options
    beside = FewKeys(context.stage, subject.options)
    beside.start()
    grow(beside, options, 0, few)
    pair, sizes = (subject, beside), (many, few)
    cells = []
    for op in ("PUT", "GET"):
        loads = [Load(op, CONNECTIONS, keys, options.value_bytes) for keys in sizes]
        for store, load in zip(pair, loads, strict=True):
            progress(f"{store.name}: {options.settle} s of {op} before the first cell")
            warm(store, load, options.settle)
        cells.append(in_turns(pair, loads, options))
    beside.servers[0].stop()
    return cells


def live_heap_bytes(server):
    """What is left on the heap after a full collection."""
    command = ["jcmd", str(server.pid), "GC.class_histogram"]
    done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=300)
    total = re.search(r"^Total\s+\d+\s+(\d+)", done.stdout, re.MULTILINE)
    if not total:
        raise Failure(f"jcmd told no heap: {done.stdout[-500:]}{done.stderr}")
    return int(total[1])


def restarts(context, subject, keys):
    """In turns with Redis, whose log of the same keys says what this machine can do just now."""
    redis = Redis(context.stage, context.options)
    redis.start()
    context.results.run["versions"][redis.name] = redis.version()
    fill(redis, keys, context.options.value_bytes, 256)
    rows = [restart(store, kill) for kill in (False, True) for _ in range(context.options.rounds) for store in (redis, subject)]
    redis.servers[0].stop()
    return rows


def restart(subject, kill):
    """Seconds to stop, and from the start until it serves: the first 200 of /health/ready, the first PONG."""
    server, keys = subject.servers[0], subject.key_count()
    progress(f"{subject.name}: {'killing' if kill else 'stopping'} it and starting it again with {keys} keys")
    stopping = time.monotonic()
    status = server.kill() if kill else server.stop(seconds=300)
    if status != 0 and not kill:
        raise Failure(f"{server.name} ended with status {status} after SIGTERM; its last lines:\n{server.end_of_log()}")
    starting = time.monotonic()
    server.command = [str(part) for part in subject.command(0)]
    server.start()
    subject.await_ready()
    ready = time.monotonic()
    subject.require_keys(keys)
    return {
        "store": subject.name,
        "end": "kill" if kill else "stop",
        "keys": keys,
        "stop_s": starting - stopping,
        "ready_s": ready - starting,
    }


def show(result):
    show_turns(result["speed"])
    names = ("keys", "filled_per_second", "heap_per_key", "rss_mib")
    headers = ["keys", "filled/s", "heap/key bytes", "RSS MiB"]
    table("One node has grown", headers, [[row[name] for name in names] for row in result["heap"]])
    ends = {}
    for row in result["restarts"]:
        ends.setdefault((row["store"], row["end"], row["keys"]), []).append(row)
    table(
        "Restart: medians, and the range of the time until it was ready",
        ["store", "ended by", "keys", "times", "to stop, s", "to be ready, s", "lowest", "highest"],
        [[*end, len(rows), median(rows, "stop_s"), *spread(rows, "ready_s")] for end, rows in ends.items()],
    )
