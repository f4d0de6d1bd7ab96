"""New connections a second, each for one GET. Not by wrk, which does not tell whether it resumed a session of TLS."""

import socket
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from fill import fill
from machine import Failure, Window
from measure import median, spread
from report import progress, table
from secured import Secured

CLIENTS = 8
# In rounds of --warmup seconds: the arithmetic of curves is slow until it is compiled.
WARMUPS = 8


def measure(plain: Secured, encrypted: Secured, options: Any) -> list[dict[str, Any]]:
    ways = {"plain": (plain, False), "TLS 1.3, full handshake": (encrypted, False), "TLS 1.3, resumed": (encrypted, True)}
    for subject in (plain, encrypted):
        fill(subject, 1, options.value_bytes, 1)
    for way in list(ways.values()) * (1 if options.quick else WARMUPS):
        one_round(*way, options.warmup)
    rounds: dict[str, list[dict[str, float]]] = {name: [] for name in ways}
    for name in list(ways) * options.rounds:
        rounds[name].append(one_round(*ways[name], options.seconds))
        progress(f"{name}: {rounds[name][-1]['per_second']:.0f} connections a second")
    return [{"way": name, "rounds": measured} for name, measured in rounds.items()]


def one_round(subject: Secured, resume: bool, seconds: int) -> dict[str, float]:
    window, began = Window(subject.servers), time.monotonic()
    with ThreadPoolExecutor(CLIENTS) as pool:
        clients = [pool.submit(connect_until, subject, resume, began + seconds) for _ in range(CLIENTS)]
        resumed = [each for client in clients for each in client.result()]
    used = window.close()
    return {
        "per_second": len(resumed) / (time.monotonic() - began),
        "resumed_percent": 100 * sum(resumed) / len(resumed),
        "cpu_us": 1e6 * used["cpu_seconds"] / len(resumed),
        "cpu": used["cpu"],
    }


def connect_until(subject: Secured, resume: bool, end: float) -> list[bool]:
    """For each connection, whether it resumed the session of the one before."""
    headers = "".join(f"{name}: {value}\r\n" for name, value in subject.headers.items())
    request = f"GET /kv/key-0000000001 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{headers}\r\n".encode()
    session: ssl.SSLSession | None = None
    resumed = []
    while time.monotonic() < end:
        with socket.socket() as connection:
            connection.settimeout(10)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.connect(("127.0.0.1", subject.ports[0]))
            if subject.trust is None:
                exchange(connection, request)
                resumed.append(False)
                continue
            with subject.trust.wrap_socket(connection, server_hostname="localhost", session=session) as encrypted:
                exchange(encrypted, request)
                resumed.append(bool(encrypted.session_reused))
                session = encrypted.session if resume else None
    return resumed


def exchange(connection: socket.socket, request: bytes) -> None:
    connection.sendall(request)
    answer = b"".join(iter(lambda: connection.recv(65536), b""))
    if not answer.startswith(b"HTTP/1.1 200 "):
        raise Failure(f"a GET on a new connection was answered with {answer[:300]!r}")


def show(cells: list[dict[str, Any]]) -> None:
    rows = [
        [cell["way"], *spread(cell["rounds"], "per_second"), *(median(cell["rounds"], of) for of in ("resumed_percent", "cpu_us", "cpu"))]
        for cell in cells
    ]
    headers = ["connections", "a second", "lowest", "highest", "resumed %", "node's µs", "CPU"]
    table(f"New connections of {CLIENTS} clients to one node, each for one GET: medians of the rounds", headers, rows)
