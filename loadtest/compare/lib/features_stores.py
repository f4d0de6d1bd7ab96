"""Puts into each store of the mode features what a call needs there."""

import base64
import json
import subprocess
import urllib.request
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

from features_rows import SMALL_BYTES, Needs, Row
from features_values import value_of
from machine import Failure
from subjects import metric, post

SMALL = b"x" * SMALL_BYTES
PATIENCE_SECONDS = 120
BATCH_ITEMS = 5000
# etcd's default limit.
TRANSACTION_ITEMS = 128
PASSES = 3
KEYS_LEFT = 10
# A node remembers a watched prefix, but knows nothing of a longer one. So keys that begin alike serve this many first watches.
FIRST_WATCHES = 12


def keys_of(prefix: str, count: int) -> list[str]:
    """The callers name their keys in the same way."""
    return [f"{prefix}{number:07}" for number in range(count)]


def parts(keys: list[str], size: int) -> Iterator[list[str]]:
    return (keys[start : start + size] for start in range(0, len(keys), size))


class Store:
    """A running subject, and the prefixes that it is known to hold."""

    def __init__(self, subject: Any) -> None:
        self.subject = subject
        self.name: str = subject.name
        self.filled: set[str] = set()
        self.first_watches: Counter[int] = Counter()

    def provide(self, row: Row) -> dict[str, Any]:
        """Returns the key or the prefix of the next call, and the number of its keys."""
        key, count = f"{row.feature.name}-{row.size}-{row.interface}:", row.count
        match row.feature.needs:
            case Needs.VALUE:
                self.put(key, row.feature.kind, value_of(row.feature.kind, row.value_bytes))
            case Needs.KEYS:
                key = f"keys-{count}:"
                self.fill_once(key, count)
            case Needs.KEYS_TO_DELETE:
                self.fill(key, count)
            case Needs.DELETED_KEYS:
                self.fill_once(key, count, left=KEYS_LEFT)
                count = min(count, KEYS_LEFT)
            case Needs.UNWATCHED_KEYS | Needs.SAME_KEYS:
                generation, used = divmod(self.first_watches[count], FIRST_WATCHES)
                if row.feature.needs.is_used_up():
                    self.first_watches[count] += 1
                key = f"new{generation}-{count}:"
                self.fill_once(key + "-" * FIRST_WATCHES, count)
                key += "-" * used
        return {"key": key, "count": count}

    def fill_once(self, prefix: str, count: int, left: int | None = None) -> None:
        if prefix not in self.filled:
            self.fill(prefix, count)
            if left is not None:
                self.delete(keys_of(prefix, count)[left:])
            self.filled.add(prefix)

    def fill(self, prefix: str, count: int) -> None:
        raise NotImplementedError

    def delete(self, keys: list[str]) -> None:
        raise NotImplementedError

    def put(self, key: str, kind: str, value: bytes) -> None:
        raise NotImplementedError

    def requests(self) -> float | None:
        """How many requests for keys it has answered, if it tells."""
        return None


class KvorumStore(Store):
    def urls(self) -> list[str]:
        return [self.subject.url_of(node) for node in range(self.subject.nodes)]

    def fill(self, prefix: str, count: int) -> None:
        self.apply(keys_of(prefix, count), value=SMALL.decode())

    def delete(self, keys: list[str]) -> None:
        self.apply(keys, op="delete")

    def apply(self, keys: list[str], **fields: str) -> None:
        """A cluster that has just started may refuse some items."""
        url = f"{self.subject.url}/kv?timeoutMs=30000"
        for _ in range(PASSES):
            batches = ([{"key": key, **fields} for key in part] for part in parts(keys, BATCH_ITEMS))
            refused = [result for batch in batches for result in post(url, batch, PATIENCE_SECONDS) if result["status"] != 200]
            if not refused:
                return
            keys = [result["key"] for result in refused]
        raise Failure(f"{self.name} refused {len(refused)} writes {PASSES} times, the first with {json.dumps(refused[0])}")

    def put(self, key: str, kind: str, value: bytes) -> None:
        """As a client would store it, and a document exactly as it is spelled."""
        document = json.dumps(value.decode()).encode() if kind in ("text", "utf8") else value
        body, media_type = (value, "application/octet-stream") if kind == "bytes" else (b'{"value":%b}' % document, "application/json")
        request = urllib.request.Request(f"{self.subject.url}/kv/{key}", body, {"Content-Type": media_type}, method="PUT")
        urllib.request.urlopen(request, timeout=PATIENCE_SECONDS).close()

    def requests(self) -> float:
        texts = [self.subject.ask(f"{url}/metrics", PATIENCE_SECONDS) for url in self.urls()]
        name = "kvorum_http_requests_seconds_count"
        counts = "\n".join(line for text in texts for line in text.splitlines() if line.startswith(name))
        return sum(float(metric(counts, name, route=route)) for route in ("/kv", "/kv/:key"))


class ValkeyStore(Store):
    def fill(self, prefix: str, count: int) -> None:
        """It keeps no other keys, because SCAN would have to pass them."""
        self.filled.clear()
        self.pipe([(b"FLUSHALL",), *((b"SET", key.encode(), SMALL) for key in keys_of(prefix, count))])

    def delete(self, keys: list[str]) -> None:
        self.pipe([(b"DEL", key.encode()) for key in keys])

    def put(self, key: str, kind: str, value: bytes) -> None:
        self.pipe([(b"SET", key.encode(), value)])

    def pipe(self, commands: Sequence[tuple[bytes, ...]]) -> None:
        encoded = (b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in words) for words in commands)
        command = [*self.subject.cli_command(), "--pipe"]
        subprocess.run(command, input=b"".join(encoded), check=True, stdout=subprocess.DEVNULL, timeout=PATIENCE_SECONDS)


class EtcdStore(Store):
    def fill(self, prefix: str, count: int) -> None:
        for part in parts(keys_of(prefix, count), TRANSACTION_ITEMS):
            self.write({key: SMALL for key in part})

    def put(self, key: str, kind: str, value: bytes) -> None:
        self.write({key: value})

    def write(self, values: dict[str, bytes]) -> None:
        def encoded(data: bytes) -> str:
            return base64.b64encode(data).decode()

        puts = [{"requestPut": {"key": encoded(key.encode()), "value": encoded(value)}} for key, value in values.items()]
        post(f"{self.subject.url}/v3/kv/txn", {"success": puts}, PATIENCE_SECONDS)
