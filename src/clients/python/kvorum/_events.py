"""The events of a watch, and their format on the wire."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Literal

from ._errors import Json, KvorumError, RejectedError, error_of_problem, too_large_error
from ._values import Entry, decode_entry


@dataclass(frozen=True)
class WatchEvent:
    """A put, delete or expire has a key, a put has an entry, and a stale has a problem.

    A watch can resume from any id.
    """

    type: Literal["put", "delete", "expire", "resync", "synced", "stale"]
    key: str | None = None
    entry: Entry | None = None
    id: str | None = None
    problem: KvorumError | None = None

    @property
    def value(self) -> Any:
        return self.entry.value if self.entry else None


class EventParser:
    """Parses server-sent events. It splits bytes, because text would also be split at U+2028."""

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._line = bytearray()
        self._data = bytearray()
        self._fields: dict[bytes, str] = {}
        self._is_after_return = False

    def add(self, chunk: bytes) -> Iterator[tuple[str, Json, str | None]]:
        """Yields the name, data and id of each event that the chunk completes."""
        if self._is_after_return:
            chunk = chunk.removeprefix(b"\n")
        self._is_after_return = chunk.endswith(b"\r")
        if b"\r" in chunk:
            chunk = chunk.replace(b"\r\n", b"\n").replace(b"\r", b"\n")
        *line_ends, rest = chunk.split(b"\n")
        for line_end in line_ends:
            line = bytes(self._line + line_end)
            self._line.clear()
            if line:
                self._read_field(line)
                continue
            if self._data:
                data = json.loads(self._data.decode())
                yield self._fields.get(b"event", ""), data, self._fields.get(b"id")
            self._data.clear()
            self._fields.clear()
        self._line += rest
        if len(self._line) + len(self._data) > self._limit:
            raise too_large_error("An event", self._limit)

    def _read_field(self, line: bytes) -> None:
        name, _, content = line.partition(b":")
        if name == b"data":
            self._data += content + b"\n"
        elif name in (b"event", b"id"):
            self._fields[name] = content.decode("ascii").removeprefix(" ")


def decode_event(name: str, data: Json, event_id: str | None) -> WatchEvent | None:
    """Returns None for an event that a later release has added."""
    match name:
        case "put":
            return WatchEvent(name, key=data["key"], entry=decode_entry(data), id=event_id)
        case "delete" | "expire":
            return WatchEvent(name, key=data["key"], id=event_id)
        case "resync" | "synced":
            return WatchEvent(name, id=event_id)
        case "stale":
            return WatchEvent(name, problem=error_of_problem(data, is_write=False))
        case "error":
            raise RejectedError(data["detail"], data)
    return None
