"""One Kvorum node with millions of keys: its heap, its files, its restart and its lists."""

import re
import statistics
import subprocess
import time
from typing import Any

from fill import fill
from lists import list_figures
from machine import Failure
from report import progress, table
from subjects import Kvorum1


def run(context: Any) -> None:
    options = context.options
    sizes = []
    with context.started(Kvorum1, java_opts=["-Xmx4g"]) as subject:
        server = subject.servers[0]
        empty = live_heap_bytes(server)
        for keys in sorted(set(options.growth_keys)):
            progress(f"{subject.name}: filling it to {keys} keys")
            fill(subject, keys, options.value_bytes, 256, first=subject.key_count() + 1)
            subject.require_keys(keys)
            heap = (live_heap_bytes(server) - empty) / keys
            ready = statistics.median(restart(subject, kill=True) for _ in range(options.rounds))
            files = (context.stage.root / subject.directory(0)).rglob("*")
            disk = sum(file.stat().st_size for file in files if file != server.log) / keys
            sizes.append({"keys": keys, "heap, bytes a key": heap, "files, bytes a key": disk, "ready after kill -9, s": ready})
        lists = list_figures(subject, options)
    context.save({"sizes": sizes, "lists": lists})
    table("One node grows", list(sizes[0]), [list(row.values()) for row in sizes])
    table("Its lists at the end", list(lists), [list(lists.values())])


def live_heap_bytes(server):
    """What is left on the heap after a full collection."""
    command = ["jcmd", str(server.pid), "GC.class_histogram"]
    done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=300)
    total = re.search(r"^Total\s+\d+\s+(\d+)", done.stdout, re.MULTILINE)
    if not total:
        raise Failure(f"jcmd told no heap: {done.stdout[-500:]}{done.stderr}")
    return int(total[1])


def restart(subject, kill):
    """Returns the seconds from the start until it is ready."""
    server, keys = subject.servers[0], subject.key_count()
    progress(f"{subject.name}: {'killing' if kill else 'stopping'} it and starting it again with {keys} keys")
    status = server.kill() if kill else server.stop(seconds=300)
    if status != 0 and not kill:
        raise Failure(f"{server.name} ended with status {status} after SIGTERM; its last lines:\n{server.end_of_log()}")
    starting = time.monotonic()
    server.command = [str(part) for part in subject.command(0)]
    server.start()
    subject.await_ready()
    ready = time.monotonic()
    subject.require_keys(keys)
    return ready - starting
