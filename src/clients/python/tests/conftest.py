"""Mock nodes that answer as a script says, and the real nodes that .ci/languages starts."""

import asyncio
import json
import os
import secrets
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import SimpleQueue
from typing import Any

import pytest

from kvorum import AsyncKvorum, Kvorum

Json = dict[str, Any]
# A node's result for all items, or a list of one for each; a proxy's status; "ok", "drop" or "cut";
# "store", which applies the items; "hold", until the client hangs up; a problem in a tuple, for the
# whole request; the bytes of a body; or a function that waits and returns one of these.
Step = Json | list[Json] | tuple[Json] | int | str | bytes | Callable[[], Any]
# So long that no deadline decides a test.
LONG = 30


def problem(status: int, code: str, **facts: object) -> Json:
    return {
        "type": f"urn:kvorum:problem:{code}",
        "status": status,
        "code": code,
        "detail": f"Refused as {code}",
        **facts,
    }


def event(name: str, data: Json | None = None, id: str = "") -> bytes:
    return (
        f"event: {name}\n"
        + (f"id: {id}\n" if id else "")
        + f"data: {json.dumps(data or {}, ensure_ascii=False)}\n\n"
    ).encode()


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LONG
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.005)


def run_program(code: str, node: "MockNode", *, prelude: str = "") -> tuple[str, str]:
    """Runs code that has a client `kv` in a process of its own, and returns what it prints."""
    start = f"import os, sys, threading, kvorum\nkv = kvorum.Kvorum(sys.argv[1], timeout={LONG})"
    program = "\n".join([prelude, start, code])
    command = [sys.executable, "-W", "ignore::DeprecationWarning", "-c", program, node.url]
    process = subprocess.run(command, capture_output=True, text=True, timeout=2 * LONG)
    return process.stdout, process.stderr


def suspend(monkeypatch: pytest.MonkeyPatch, seconds: float) -> None:
    """Lets time pass as on a sleeping machine whose monotonic clock stands still."""
    wall = time.time
    monkeypatch.setattr("kvorum._time._COUNTS_SLEEP", False)
    monkeypatch.setattr(time, "time", lambda: wall() + seconds)


def slowly(step: Step) -> Callable[[], Any]:
    """A response that takes longer than a healthy node's."""
    return lambda: threading.Event().wait(0.3) or step


class MockNode(ThreadingHTTPServer):
    """Answers each batch by the next step of its script, and then by the last one.

    Its clock is ten minutes behind.
    """

    request_queue_size = 100

    def __init__(self, *script: Step, has_ids: bool = True) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"127.0.0.1:{self.server_port}"
        self.script = list(script or ["ok"])
        self.has_ids, self.sick = has_ids, False
        # What a proxy does with /health/live: "pass", "drop" or "hang".
        self.probes = "pass"
        self.empty_batches: list[str | None] = []
        self.accepted: list[Any] = []
        # The Accept header of each batch.
        self.media_types: list[str] = []
        self.items: list[Json] = []
        self.batches: list[tuple[MockNode, list[Json]]] = []
        self.stored: dict[str, Json] = {}
        # The operation that "store" refuses, in a way that clients retry until their deadline.
        self.refuses = ""
        self._storing = threading.Lock()
        # The results of inserts by their ids, so that a late attempt is not applied again.
        self._receipts: dict[str, Json] = {}
        # The X-Kvorum-Queue-Ms and X-Kvorum-Waited-Ms of each batch that has them.
        self.waits: list[tuple[int, int]] = []
        self.watches: list[tuple[str, str | None]] = []
        # The pieces of its event streams. None ends a stream, and a status refuses one.
        self.stream: SimpleQueue[bytes | int | None] = SimpleQueue()
        # The first piece of each of the next streams.
        self.greetings: list[bytes] = []
        self.awake, self.ended = threading.Event(), threading.Event()
        # Set when a client has closed the connection of a batch whose step is "hold".
        self.hung_up = threading.Event()
        self.awake.set()
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def millis(self) -> int:
        return int(time.time() * 1000) - 600_000

    def hang(self) -> str:
        self.ended.wait()
        return "drop"

    def free_lock(self) -> Step:
        return problem(404, "not_found") if self.items[-1]["op"] == "get" else "ok"

    def apply(self, item: Json) -> Json:
        """Gets, puts and deletes with their conditions. Nothing expires."""
        if item["op"] == self.refuses:
            return problem(503, "not_ready")
        with self._storing:
            found = self.stored.get(item["key"], {})
            if item["op"] == "get":
                return found or problem(404, "not_found")
            if item.get("id") in self._receipts:
                return self._receipts[item["id"]]
            if ("ifNoneMatch" in item and found) or item.get("ifMatch") not in (
                None,
                found.get("etag"),
            ):
                return problem(412, "precondition_failed")
            result = {"etag": secrets.token_hex(4), "timestamp": f"{self.millis()}.00000"}
            if item["op"] == "put":
                self.stored[item["key"]] = result | {"value": item["value"]}
                if "id" in item and "ifNoneMatch" in item:
                    self._receipts[item["id"]] = result
            else:
                self.stored.pop(item["key"], None)
            return result

    def send(self, *pieces: bytes | int | None) -> None:
        for piece in pieces:
            self.stream.put(piece)

    def verify_request(self, request: Any, client_address: object) -> bool:
        self.accepted.append(request)
        return True

    def handle_error(self, *_: object) -> None:
        """Clients hang up on purpose."""

    def end(self) -> None:
        self.ended.set()
        self.awake.set()
        self.send(*[None] * len(self.watches))
        self.shutdown()
        self.server_close()


class _Handler(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True
    server: MockNode

    def log_message(self, *_: object) -> None:
        pass

    def answer(self, status: int, body: bytes, missing: int = 0) -> None:
        self.send_response(status)
        if body.startswith(b'{"type": "urn:kvorum:problem:') and status != 200:
            self.send_header("Content-Type", "application/problem+json")
        if status == 200 and self.server.has_ids:
            self.send_header("X-Kvorum-Time", str(self.server.millis()))
        if self.server.sick:
            self.send_header("X-Kvorum-Sick", "isolated")
        self.send_header("Content-Length", str(len(body) + missing))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        self.server.awake.wait()
        if self.path == "/health/live" and self.server.probes != "pass":
            self.close_connection = True
            if self.server.probes == "hang":
                self.server.hang()
            return None
        if "watch=true" not in self.path:
            return self.answer(200, b"{}")
        self.server.watches.append((self.path, self.headers["Last-Event-ID"]))
        piece = self.server.greetings.pop(0) if self.server.greetings else self.server.stream.get()
        if isinstance(piece, int):
            return self.answer(piece, b"<html>")
        self.close_connection = True
        self.wfile.write(
            b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n"
        )
        while isinstance(piece, bytes):
            self.wfile.write(piece)
            if piece.startswith(b"event: error"):
                return
            piece = self.server.stream.get()

    def do_POST(self) -> None:
        node = self.server
        items = [
            json.loads(line)
            for line in self.rfile.read(int(self.headers["Content-Length"])).splitlines()
        ]
        if not items:
            node.empty_batches.append(self.headers["Authorization"])
            node.awake.wait()
            return self.answer(200, b"")
        if "X-Kvorum-Queue-Ms" in self.headers:
            queue, waited = (self.headers[f"X-Kvorum-{name}-Ms"] for name in ("Queue", "Waited"))
            node.waits.append((int(queue), int(waited)))
        step = node.script.pop(0) if len(node.script) > 1 else node.script[0]
        node.items += [item | {"authorization": self.headers["Authorization"]} for item in items]
        node.media_types.append(self.headers["Accept"])
        node.batches.append((node, items))
        node.awake.wait()
        step = step() if callable(step) else step
        if step == "hold":
            self.rfile.read(1)
            node.hung_up.set()
            step = "drop"
        if step == "store":
            step = [node.apply(item) for item in items]
        self.close_connection = step in ("drop", "cut")
        if isinstance(step, int):
            self.answer(step, b'{"code":"not_found","status":404}')
        elif isinstance(step, bytes):
            self.answer(200, step)
        elif isinstance(step, tuple):
            self.answer(step[0]["status"], json.dumps(step[0]).encode())
        elif step != "drop":
            result = (
                step
                if isinstance(step, dict)
                else {"status": 200, "value": 1, "etag": "e", "timestamp": f"{node.millis()}.00000"}
            )
            results = zip(
                step if isinstance(step, list) else [result] * len(items), items, strict=True
            )
            self.answer(
                200,
                b"".join(
                    json.dumps(
                        (each if isinstance(each, dict) else result) | {"key": item["key"]}
                    ).encode()
                    + b"\n"
                    for each, item in results
                ),
                step == "cut",
            )


Mock = Callable[..., MockNode]


@pytest.fixture
def mock() -> Iterator[Mock]:
    def start(*script: Step, has_ids: bool = True) -> MockNode:
        started.append(MockNode(*script, has_ids=has_ids))
        return started[-1]

    started: list[MockNode] = []
    yield start
    for node in started:
        node.end()


class _Awaiting:
    """Lets a test call an AsyncKvorum, whose loop runs on another thread, as it calls a Kvorum."""

    def __init__(self, client: AsyncKvorum, loop: asyncio.AbstractEventLoop) -> None:
        self._client, self._loop = client, loop

    def __getattr__(self, name: str) -> Callable[..., Any]:
        def call(*arguments: object, **options: object) -> Any:
            async def run() -> Any:
                return await getattr(self._client, name)(*arguments, **options)

            return asyncio.run_coroutine_threadsafe(run(), self._loop).result(2 * LONG)

        return call


Connect = Callable[..., Any]


@pytest.fixture(params=["blocking", "asyncio"])
def connect(request: pytest.FixtureRequest) -> Iterator[Connect]:
    """Runs a test with each form of the client."""

    def create(*endpoints: str, **settings: Any) -> Any:
        settings.setdefault("timeout", LONG)
        if request.param == "blocking":
            clients.append(Kvorum(*endpoints, **settings))
        else:
            clients.append(_Awaiting(AsyncKvorum(*endpoints, **settings), loop))
        return clients[-1]

    clients: list[Any] = []
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()
    yield create
    for client in clients:
        client.close()
    loop.call_soon_threadsafe(loop.stop)
    thread.join()
    loop.close()


@pytest.fixture
def nodes() -> str:
    return os.environ["TEST_NODES"]


@pytest.fixture
def kv(nodes: str) -> Iterator[Kvorum]:
    with Kvorum(nodes, timeout=LONG) as client:
        yield client


@pytest.fixture
def key() -> str:
    """A key or prefix that no other test uses."""
    return f"test/{secrets.token_hex(8)}/"
