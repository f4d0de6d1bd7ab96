"""Measures the Python and JavaScript clients beside those of the last release, redis-py and ioredis."""

import argparse
import json
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import asdict, dataclass
from http.client import HTTPConnection
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
CLIENTS = {"node": "Node", "blocking": "Python, blocking", "asyncio": "Python, asyncio"}
Command = Sequence[str | Path]


@dataclass(frozen=True)
class Load:
    operation: str
    callers: int
    size: int = 100
    binary: bool = False


# Each PUT writes the keys of the GET that follows it.
SMALL_LOADS = [Load("PUT", 64), Load("GET", 64), Load("PUT", 1), Load("GET", 1)]
LARGE_LOADS = [Load(operation, 1, size=1_000_000, binary=True) for operation in ("PUT", "GET")]


@contextmanager
def running(command: Command, *, output: int = subprocess.PIPE) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def free_ports() -> tuple[str, str]:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        return str(one.getsockname()[1]), str(other.getsockname()[1])


def await_node(port: str) -> None:
    for _ in range(300):
        with suppress(OSError), closing(HTTPConnection("127.0.0.1", int(port), timeout=5)) as connection:
            connection.request("GET", "/health/serving")
            if connection.getresponse().status == 200:
                return
        time.sleep(0.2)
    raise SystemExit("The node did not start within a minute")


@contextmanager
def stores(jar: Path, build: Path) -> Iterator[tuple[str, str]]:
    """Starts one Kvorum node and one Redis, which both sync each write to disk, and yields their ports."""
    port, redis_port = free_ports()
    with tempfile.TemporaryDirectory(dir=build) as data:
        # The optimizing compiler would compete with the clients for the whole run.
        java: Command = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms512m", "-Xmx1g", "-jar", jar]
        node = [*java, "server", "--addr", f"127.0.0.1:{port}", "--data-dir", f"{data}/kvorum"]
        redis = ["redis-server", "--bind", "127.0.0.1", "--port", redis_port, "--dir", data, "--save", ""]
        redis += ["--appendonly", "yes", "--appendfsync", "always"]
        with running(node, output=subprocess.DEVNULL), running(redis, output=subprocess.DEVNULL):
            await_node(port)
            yield port, redis_port


def caller_commands(client: str, build: Path, port: str, redis_port: str) -> dict[str, Command]:
    if client == "node":
        script = HERE / "callers.mjs"
        return {
            "current": ["node", script, "kvorum", port, HERE.parents[2] / "src/clients/javascript/src/node.js"],
            "released": ["node", script, "kvorum", port, build / "released/javascript/src/node.js"],
            "redis": ["node", script, "redis", redis_port, build / "node_modules/ioredis/built/index.js"],
        }
    script = HERE / "callers.py"
    return {
        "current": [build / "python-current/bin/python", script, "kvorum", port, client],
        "released": [build / "python-released/bin/python", script, "kvorum", port, client],
        "redis": [build / "python-current/bin/python", script, "redis", redis_port, client],
    }


def measure(process: subprocess.Popen[str], load: Load, seconds: float) -> float:
    """Returns the microseconds of processor time per call for one caller, and the calls per second for several."""
    assert process.stdin and process.stdout
    print(json.dumps(asdict(load) | {"seconds": seconds}), file=process.stdin, flush=True)
    line = process.stdout.readline()
    if not line:
        raise SystemExit(f"A client failed at {load}; its error is above")
    result: dict[str, float] = json.loads(line)
    if load.callers == 1:
        return 1e6 * result["processor_seconds"] / result["calls"]
    return result["calls"] / result["seconds"]


def compare(processes: dict[str, subprocess.Popen[str]], load: Load, *, pairs: int, seconds: float, warmup: float) -> str:
    """Returns the cells of the load's row."""
    for name, process in processes.items():
        measure(process, load, seconds if name == "redis" else warmup)
    figures: dict[str, list[float]] = {name: [] for name in processes}
    for pair in range(pairs):
        order = ["current", "released"] if pair % 2 else ["released", "current"]
        for name in [*order, "redis"]:
            figures[name].append(measure(processes[name], load, seconds))
    ratios = [current / released for current, released in zip(figures["current"], figures["released"], strict=True)]
    medians = {name: f"{median(values):,.0f}" for name, values in figures.items()}
    unit = "processor µs per call" if load.callers == 1 else f"calls/s, {load.callers} at once"
    ratio = f"{median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"
    return " | ".join([f"{load.operation} of {load.size:,} bytes", unit, medians["current"], medians["released"], ratio, medians["redis"]])


def main() -> None:
    parser = argparse.ArgumentParser(prog="run", description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--jar", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--build", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--clients", nargs="+", choices=CLIENTS, default=list(CLIENTS), help="the clients to measure")
    parser.add_argument("--pairs", type=int, default=5, help="alternating pairs of measurements for each row")
    parser.add_argument("--seconds", type=float, default=0.6, help="the length of a measurement")
    parser.add_argument("--warmup", type=float, default=6, help="seconds before each of Node's rows of small values")
    options = parser.parse_args()

    with stores(options.jar, options.build) as (port, redis_port):
        print("| Client | Call | Measure | Now | Released | Now / released | ioredis or redis-py |\n|---|---|---|--:|--:|--:|--:|")
        for client in options.clients:
            with ExitStack() as stack:
                commands = caller_commands(client, options.build, port, redis_port)
                processes = {name: stack.enter_context(running(command)) for name, command in commands.items()}
                for load in SMALL_LOADS + LARGE_LOADS if client == "node" else SMALL_LOADS:
                    # Only V8 needs thousands of calls to compile a client.
                    warmup = options.warmup if client == "node" and not load.binary else options.seconds
                    row = compare(processes, load, pairs=options.pairs, seconds=options.seconds, warmup=warmup)
                    print(f"| {CLIENTS[client]} | {row} |", flush=True)


if __name__ == "__main__":
    main()
