"""The load generators: wrk for HTTP, redis-benchmark for Redis, our own for etcd's gRPC and for the Java client."""

import dataclasses
import itertools
import json
import re
from pathlib import Path
from typing import Any

from machine import Failure, run_client

WRK = Path(__file__).resolve().parent.parent / "wrk"
# A request that takes longer counts as failed.
TIMEOUT_SECONDS = 10
PUTS = {"PUT": 100, "GET": 0, "90/10": 10, "LIST": 0, "BATCH": 100, "CREATE": 100, "ADD_TO_ONE": 100}
# Keys of a page, and writes of a batch.
PAGE_KEYS = 1000
BATCH_KEYS = 100
WRK_ARGUMENTS = {"LIST": [f"page={PAGE_KEYS}"], "BATCH": [f"batch={BATCH_KEYS}"], "CREATE": ["create=1"]}
WRK_ARGUMENTS["ADD_TO_ONE"] = ["add=1"]
# Each run that creates keys needs names that no other had.
RUNS = itertools.count()
# More than any run creates.
MOST_KEYS = 1_000_000_000
# gRPC sends the requests of many clients over one connection. With more than two of them etcd answers fewer.
ETCD_CONNECTIONS = 2


@dataclasses.dataclass(frozen=True)
class Load:
    """What clients do: GETs, PUTs or nine to one, pages of a list or batches of PUTs, on random keys, each connection as fast as it is answered, or together
    so many a second."""

    op: str
    connections: int
    keys: int
    value_bytes: int
    prefix: str = "key-"
    rate: int | None = None


def wrk_command(subject, load, seconds, seed, url=None):
    command = ["wrk", "-t1", f"-c{load.connections}", f"-d{seconds}s", "--timeout", f"{TIMEOUT_SECONDS}s"]
    command += ["-s", WRK / "requests.lua", url or subject.url, "--", f"prefix={load.prefix}", *subject.credentials()]
    command += [f"keys={load.keys}", f"bytes={load.value_bytes}", f"puts={PUTS[load.op]}", f"seed={seed}"]
    command += WRK_ARGUMENTS.get(load.op, [])
    if load.rate is not None:
        command.append(f"rate={load.rate}")
    return command


def wrk_result(output, load):
    """What requests.lua or the load for etcd printed, in the units of the results."""
    found = re.search(r"^\{.*\}$", output, re.MULTILINE)
    if not found:
        raise Failure(f"the load generator printed no result: {output}")
    raw = json.loads(found[0])
    # wrk makes one request to look at it; at the end each connection has one on its way. What else was made is lost.
    raw["lost"] = max(0, raw["sent"] - 1 - load.connections - raw["requests"])
    failures = {kind: raw[kind] for kind in ("status", "connect", "read", "write", "timeout", "lost")}
    return {
        "requests_per_second": raw["requests"] / (raw["microseconds"] / 1e6),
        "good_per_second": (raw["requests"] - raw["status"]) / (raw["microseconds"] / 1e6),
        "requests": raw["requests"],
        # Without a single answer there is no latency.
        **{f"{name}_ms": raw[name] / 1000 if raw["requests"] > 0 else None for name in ("p50", "p99", "p999", "max")},
        "failed": sum(failures.values()),
        "failures": {kind: count for kind, count in failures.items() if count > 0},
    }


def wrk(subject, load, seconds, seed):
    return wrk_result(run_client(wrk_command(subject, load, seconds, seed), seconds + 60), load)


def etcd_command(subject, clients, value_bytes, prefix):
    """What measuring and filling have in common."""
    command = [subject.options.etcd / "etcd-load", "-address", subject.address, "-clients", clients]
    return [*command, "-connections", ETCD_CONNECTIONS, "-bytes", value_bytes, "-prefix", prefix]


def etcd_load(subject, load, seconds, seed):
    command = etcd_command(subject, load.connections, load.value_bytes, load.prefix)
    command += ["-keys", load.keys, "-puts", PUTS[load.op], "-seed", seed, "-seconds", seconds]
    return wrk_result(run_client(command, seconds + 60), load)


def tell(generator: Any, command: str, **arguments: object) -> None:
    """A command of client/Loads.java."""
    print(command, *(f"{name}={value}" for name, value in arguments.items()), file=generator.stdin, flush=True)


def answer_of(generator: Any) -> Any:
    """Every call has a deadline, so a generator answers or ends."""
    line = generator.stdout.readline()
    if not line.startswith("{"):
        raise Failure(f"the load generator printed no result: {line}")
    return json.loads(line)


def java_load(subject: Any, load: Load, seconds: int) -> dict[str, Any]:
    """Asks the generator that runs beside the subject."""
    creates = load.op == "CREATE"
    keys = {"prefix": load.prefix, "keys": MOST_KEYS if creates else load.keys, "once": creates, "bytes": load.value_bytes}
    tell(subject.generator, "closed", op=load.op, calls=load.connections, seconds=seconds, **keys)
    raw = answer_of(subject.generator)
    took = raw["microseconds"] / 1e6
    return {
        "requests_per_second": raw["requests"] / took,
        "good_per_second": (raw["requests"] - raw["failed"]) / took,
        "requests": raw["requests"],
        **{f"{name}_ms": raw[name] / 1000 for name in ("p50", "p99", "p999", "max")},
        "failed": raw["failed"],
        "failures": {"last": raw["lastFailure"]} if raw["failed"] else {},
    }


def with_its_keys(load: Load) -> Load:
    """Creates get names that no run had, and adds get their one key."""
    if load.op == "CREATE":
        return dataclasses.replace(load, prefix=f"new{next(RUNS)}-")
    return dataclasses.replace(load, prefix="busy-", keys=1) if load.op == "ADD_TO_ONE" else load


def timed(subject, load, seconds, seed):
    """A load of so many seconds, from the generator that speaks the store's protocol."""
    load = with_its_keys(load)
    if subject.load == "java":
        return java_load(subject, load, seconds)
    return (etcd_load if subject.load == "etcd" else wrk)(subject, load, seconds, seed)


def redis_benchmark(subject, load, requests):
    command = ["redis-benchmark", "-h", "127.0.0.1", "-p", subject.port, "-c", load.connections, "-n", requests]
    command += ["-r", load.keys, "-d", load.value_bytes, "--precision", 3]
    command += ["-t", {"PUT": "set", "GET": "get"}[load.op]]
    return redis_result(run_client(command, 3600).replace("\r", "\n"))


def redis_result(output):
    """The figures of a redis-benchmark report; its percentiles are steps, the next one up is taken."""
    rate = re.search(r"throughput summary: ([\d.]+) requests per second", output)
    count = re.search(r"(\d+) requests completed in ([\d.]+) seconds", output)
    # The cumulative distribution that follows looks alike.
    percentiles = output.partition("Cumulative distribution")[0]
    steps = [(float(p), float(ms)) for p, ms in re.findall(r"^([\d.]+)% <= ([\d.]+) milliseconds", percentiles, re.M)]
    if not rate or not count or not steps:
        raise Failure(f"redis-benchmark printed no result: {output}")

    def at(percent):
        return next(ms for reached, ms in steps if reached >= percent)

    return {
        "requests_per_second": float(rate[1]),
        "good_per_second": float(rate[1]),
        "requests": int(count[1]),
        "p50_ms": at(50),
        "p99_ms": at(99),
        "p999_ms": at(99.9),
        "max_ms": at(100),
        "failed": 0,
        "failures": {},
    }
