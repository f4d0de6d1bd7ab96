"""The callers in Python: caller.py CLIENT ADDRESS PROGRAM. lib/features_callers.py describes what they are asked.

PROGRAM is Kvorum's launcher or its jar, for the clients that run one.
"""

import asyncio
import contextlib
import functools
import json
import resource
import statistics
import sys
import time
from collections.abc import Callable
from importlib import import_module
from typing import Any

from command_calls import EtcdctlCalls, KvorumCommandCalls, ValkeyCliCalls
from http_calls import HttpCalls, connection_to
from kvorum import AsyncKvorum, Kvorum
from kvorum_calls import KvorumCalls
from redis_calls import RedisCalls
from row import Row, done


def rows_of(client: str, address: str, program: str) -> Callable[..., Row]:
    match client:
        case "python":
            return functools.partial(KvorumCalls, Kvorum(address))
        case "asyncio":
            return functools.partial(KvorumCalls, AsyncKvorum(address))
        case "http":
            return functools.partial(HttpCalls, connection_to(address))
        case "redis-py" | "redis-asyncio":
            library = import_module("redis" if client == "redis-py" else "redis.asyncio")
            return functools.partial(RedisCalls, library.Redis(host="127.0.0.1", port=int(address)))
        case "django" | "django-cache":
            # Importing Django takes time that the other callers can save.
            from django_calls import DjangoCalls, configure

            configure(client, address)
            return DjangoCalls
        case "cli":
            return functools.partial(KvorumCommandCalls, [program, "--server", address])
        case "java-jar":
            return functools.partial(KvorumCommandCalls, ["java", "-jar", program, "--server", address])
        case "etcdctl":
            return functools.partial(EtcdctlCalls, ["etcdctl", "--endpoints", address, "--command-timeout", "2m"])
        case "valkey-cli" | "redis-cli":
            return functools.partial(ValkeyCliCalls, [client, "-e", "-h", "127.0.0.1", "-p", address])
    raise SystemExit(f"unknown client: {client}")


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


async def repeat(row: Row, seconds: float) -> dict[str, float]:
    call = getattr(row, f"call_{row.call}")
    times: list[float] = []
    async with row.resources:
        before, end = children_seconds(), time.perf_counter() + seconds
        while not times or time.perf_counter() < end:
            began = time.perf_counter()
            await call()
            times.append(time.perf_counter() - began)
    return {"calls": len(times), "median_seconds": statistics.median(times), "children_seconds": children_seconds() - before}


async def serve(read_line: Callable[[], Any], *arguments: str) -> None:
    new_row = rows_of(*arguments)
    while line := await done(read_line()):
        command = json.loads(line)
        answer: dict[str, Any] = {}
        try:
            if "prepare" in command:
                row = new_row(**command["prepare"])
                if before := getattr(row, f"before_{row.call}", None):
                    await before()
            else:
                answer = await repeat(row, command["seconds"])
        except Exception as failure:
            answer = {"failure": f"{type(failure).__name__}: {failure}"}
        print(json.dumps(answer), flush=True)


def main(client: str, *arguments: str) -> None:
    if client.endswith("asyncio"):
        asyncio.run(serve(functools.partial(asyncio.to_thread, sys.stdin.readline), client, *arguments))
        return
    # A blocking client never suspends the coroutine, which therefore needs no event loop.
    with contextlib.suppress(StopIteration):
        serve(sys.stdin.readline, client, *arguments).send(None)


if __name__ == "__main__":
    main(*sys.argv[1:])
