"""Mock nodes that answer as a script says, and the real nodes that .ci/languages starts."""

import json
import os
import secrets
import threading
import time
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import SimpleQueue
from typing import Any

import pytest

from kvorum import Kvorum

Json = dict[str, Any]
# A node's result for all items, or a list of one for each; a proxy's status; "ok", "drop" or "cut"; or a function that waits and then
# yields one of these.
Step = Json | list[Json] | int | str | Callable[[], Any]
# So long that no deadline decides a test.
LONG = 30


def problem(status: int, code: str, **facts: object) -> Json:
    return {"type": f"urn:kvorum:problem:{code}", "status": status, "code": code, "detail": f"Refused as {code}", **facts}


def event(name: str, data: Json | None = None, id: str = "") -> bytes:
    return (f"event: {name}\n" + (f"id: {id}\n" if id else "") + f"data: {json.dumps(data or {}, ensure_ascii=False)}\n\n").encode()


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LONG
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.005)


def slowly(step: Step) -> Callable[[], Any]:
    """A response that takes longer than a healthy node's."""
    return lambda: threading.Event().wait(0.3) or step


class MockNode(ThreadingHTTPServer):
    """Answers each batch by the next step of its script, and then by the last one. Its clock is ten minutes behind."""

    request_queue_size = 100

    def __init__(self, *script: Step, has_ids: bool = True) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"127.0.0.1:{self.server_port}"
        self.script = list(script or ["ok"])
        self.has_ids, self.sick = has_ids, False
        self.items: list[Json] = []
        self.watches: list[tuple[str, str | None]] = []
        # The pieces of its event streams. None ends a stream, and a status refuses one.
        self.stream: SimpleQueue[bytes | int | None] = SimpleQueue()
        self.awake, self.ended = threading.Event(), threading.Event()
        self.awake.set()
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def millis(self) -> int:
        return int(time.time() * 1000) - 600_000

    def hang(self) -> str:
        self.ended.wait()
        return "drop"

    def free_lock(self) -> Step:
        return problem(404, "not_found") if self.items[-1]["op"] == "get" else "ok"

    def send(self, *pieces: bytes | int | None) -> None:
        for piece in pieces:
            self.stream.put(piece)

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
        if status == 200 and self.server.has_ids:
            self.send_header("X-Kvorum-Time", str(self.server.millis()))
        if self.server.sick:
            self.send_header("X-Kvorum-Sick", "isolated")
        self.send_header("Content-Length", str(len(body) + missing))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        self.server.awake.wait()
        if "watch=true" not in self.path:
            return self.answer(200, b"{}")
        self.server.watches.append((self.path, self.headers["Last-Event-ID"]))
        piece = self.server.stream.get()
        if isinstance(piece, int):
            return self.answer(piece, b"<html>")
        self.close_connection = True
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n")
        while isinstance(piece, bytes):
            self.wfile.write(piece)
            piece = self.server.stream.get()

    def do_POST(self) -> None:
        node = self.server
        items = [json.loads(line) for line in self.rfile.read(int(self.headers["Content-Length"])).splitlines()]
        step = node.script.pop(0) if len(node.script) > 1 else node.script[0]
        node.items += [item | {"authorization": self.headers["Authorization"]} for item in items]
        node.awake.wait()
        step = step() if callable(step) else step
        self.close_connection = step in ("drop", "cut")
        if isinstance(step, int):
            self.answer(step, b'{"code":"not_found","status":404}')
        elif step != "drop":
            result = step if isinstance(step, dict) else {"status": 200, "value": 1, "etag": "e", "timestamp": f"{node.millis()}.00000"}
            results = zip(step if isinstance(step, list) else [result] * len(items), items, strict=True)
            self.answer(200, b"".join(json.dumps(each | {"key": item["key"]}).encode() + b"\n" for each, item in results), step == "cut")


Mock = Callable[..., MockNode]


@pytest.fixture(scope="session", autouse=True)
def loaded_libraries() -> None:
    """httpx imports most of its code during the first request, which can take long enough for a hedge."""
    node = MockNode()
    with Kvorum(node.url, timeout=LONG, connect_timeout=LONG) as client:
        client.get("k")
    node.end()


@pytest.fixture
def mock() -> Iterator[Mock]:
    def start(*script: Step, has_ids: bool = True) -> MockNode:
        started.append(MockNode(*script, has_ids=has_ids))
        return started[-1]

    started: list[MockNode] = []
    yield start
    for node in started:
        node.end()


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
