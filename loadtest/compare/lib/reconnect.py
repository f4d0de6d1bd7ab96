"""How long a request on an open connection waits while many TLS clients connect at once, as they do after a restart of a proxy."""

import asyncio
import http.client
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from ssl import create_default_context
from typing import Any

from fill import fill
from machine import Failure
from measure import load_of, median, spread, warm
from report import progress, table
from secured import Secured

CLIENTS = 1000
# The code of handshakes is slow until it is compiled.
WARMUPS = 4
PATH = "/kv/key-0000000001"
PAUSE_SECONDS = 0.002


def measure(node: Secured, options: Any) -> list[dict[str, float]]:
    fill(node, options.keys, options.value_bytes, 16)
    warm(node, load_of(options, "GET", 64), options.settle)
    warmups = 1 if options.quick else WARMUPS
    # A process of its own, so that the clients that connect do not hold up the one that measures.
    with ProcessPoolExecutor(1) as crowd:
        return [one_round(node, crowd) for _ in range(warmups + options.rounds)][warmups:]


def one_round(node: Secured, crowd: ProcessPoolExecutor) -> dict[str, float]:
    kept = http.client.HTTPSConnection("localhost", node.ports[0], timeout=30, context=node.trust)
    try:
        seconds_of_get(kept, node.headers)
        connected = crowd.submit(connect_all, node.ports[0], node.files / "ca.pem", node.headers)
        waits = []
        while not connected.done():
            waits.append(seconds_of_get(kept, node.headers))
            time.sleep(PAUSE_SECONDS)
    finally:
        kept.close()
    figures = {"longest_ms": 1000 * max(waits), "connected_seconds": connected.result()}
    progress(f"{CLIENTS} clients connect: the longest request takes {figures['longest_ms']:.0f} ms")
    return figures


def seconds_of_get(connection: http.client.HTTPSConnection, headers: dict[str, str]) -> float:
    began = time.monotonic()
    connection.request("GET", PATH, headers=headers)
    answer = connection.getresponse()
    body = answer.read()
    if answer.status != 200:
        raise Failure(f"a GET on the open connection was answered with {answer.status} {body[:300]!r}")
    return time.monotonic() - began


def connect_all(port: int, authority: Path, headers: dict[str, str]) -> float:
    """Seconds until each client has its answer to one GET."""
    trust = create_default_context(cafile=authority)
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    request = f"GET {PATH} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{lines}\r\n".encode()

    async def one() -> None:
        reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=trust, server_hostname="localhost")
        writer.write(request)
        status = await reader.readline()
        writer.close()
        if not status.startswith(b"HTTP/1.1 200 "):
            raise Failure(f"a GET on a new connection was answered with {status!r}")

    async def everybody() -> None:
        await asyncio.gather(*(one() for _ in range(CLIENTS)))

    began = time.monotonic()
    asyncio.run(everybody())
    return time.monotonic() - began


def show(rounds: list[dict[str, float]]) -> None:
    row = [CLIENTS, *spread(rounds, "longest_ms"), median(rounds, "connected_seconds")]
    headers = ["clients", "longest request ms", "lowest", "highest", "all connected after s"]
    table("Requests on an open connection while TLS clients connect: medians of the rounds", headers, [row])
