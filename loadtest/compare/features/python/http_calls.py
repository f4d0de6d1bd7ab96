"""Each feature by plain HTTP, to the first node and without retries."""

import contextlib
import json
import time
from http.client import HTTPConnection, HTTPResponse
from typing import Any
from urllib.parse import urlsplit

from row import RATE, RATE_SECONDS, Row, expect

TIMEOUT_SECONDS = 120
# A watch is synced before its node has compared keys with the slowest member, which is part of its cost too.
LINGER_SECONDS = 0.5
MEDIA_TYPES = {"bytes": "application/octet-stream", "text": "text/plain; charset=utf-8", "utf8": "text/plain; charset=utf-8"}


def connection_to(urls: str) -> HTTPConnection:
    return HTTPConnection(urlsplit(urls.split(",")[0]).netloc, timeout=TIMEOUT_SECONDS)


class HttpCalls(Row):
    def __init__(self, connection: HTTPConnection, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.connection = connection
        # The node may have closed it while it was idle.
        connection.close()
        connection.connect()

    async def call_put(self) -> None:
        media_type = MEDIA_TYPES.get(self.kind, "application/json")
        self.send("PUT", f"/kv/{self.key}?raw", self.encode(self.value), {"Content-Type": media_type}).read()

    async def call_get(self) -> None:
        self.decode(self.send("GET", f"/kv/{self.key}?raw").read())

    async def call_add(self) -> None:
        json.load(self.send("PATCH", f"/kv/{self.key}?add=1"))

    async def call_rate_limit(self) -> None:
        json.load(self.send("PATCH", f"/kv/{self.key}?rate={RATE}&per={RATE_SECONDS}"))

    async def call_put_many(self) -> None:
        self.batch([{"key": key, "value": self.value} for key in self.keys])

    async def call_get_many(self) -> None:
        self.batch([{"op": "get", "key": key} for key in self.keys])

    async def call_add_many(self) -> None:
        self.batch([{"op": "patch", "key": key, "add": 1} for key in self.counters])

    async def call_keys(self) -> None:
        self.stream_list("false")

    async def call_entries(self) -> None:
        self.stream_list("true")

    async def call_count(self) -> None:
        expect(json.load(self.send("GET", f"/kv?prefix={self.key}&count=true"))["count"], self.count)

    async def call_watch_a_while(self) -> None:
        await self.call_watch(LINGER_SECONDS)

    async def call_watch(self, linger_seconds: float = 0) -> None:
        with contextlib.closing(self.connection), self.send("GET", f"/kv?prefix={self.key}&watch=true&values=true") as events:
            last = b""
            for line in events:
                if line.rstrip() == b"event: synced":
                    time.sleep(linger_seconds)
                    return
                last = line.strip() or last
        raise AssertionError(f"the watch ended before it was synced, with {last.decode()}")

    def batch(self, items: list[dict[str, Any]]) -> None:
        results = json.load(self.send("POST", "/kv", self.encode(items), {"Content-Type": "application/json"}))
        expect(sum(result["status"] == 200 for result in results), self.count)

    def stream_list(self, values: str) -> None:
        lines = self.send("GET", f"/kv?prefix={self.key}&values={values}", headers={"Accept": "application/x-ndjson"}).read()
        expect(lines.count(b"\n"), self.count)

    def send(self, method: str, path: str, body: bytes | None = None, headers: dict[str, str] | None = None) -> HTTPResponse:
        self.connection.request(method, path, body, headers or {})
        response = self.connection.getresponse()
        if response.status != 200:
            raise AssertionError(f"{method} {path} was answered with {response.read().decode()}")
        return response
