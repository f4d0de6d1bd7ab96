"""The results in the response to a batch.

Each is a line of JSON. In the detached form, a line can have `bytes` in place of a large value,
which then follows the line as it is, with an end marker.
"""

import json
from collections.abc import Iterable, Iterator
from io import BytesIO
from typing import NamedTuple

from ._errors import MALFORMED, Json
from ._values import read_detached

DETACHED_TYPE = "application/vnd.kvorum.detached"
# A proxy that re-encodes the response as text changes or moves these bytes.
_END_MARKER = bytes(range(256))
# A shorter line is parsed whatever the limit, or the value behind it could pass for results.
_LONGEST_DETACHED_LINE = 1 << 20


class Line(NamedTuple):
    position: int
    document: Json
    text: str


class ResultReader:
    """Consumes a body as it arrives. A result beyond the limit is dropped, and so fails alone."""

    def __init__(self, body: bytearray, *, count: int, max_bytes: int, is_detached: bool) -> None:
        self._body = body
        self._count = count
        self._max_bytes = max_bytes
        self._is_detached = is_detached
        self._position = 1
        # The last position whose result was dropped, or 0.
        self.dropped = 0
        self._scanned_bytes = 0
        # The line whose value is arriving, and how much of that and its marker is unconsumed.
        self._line: Line | None = None
        self._value_bytes = 0
        # It hands its content over without a copy. A second large buffer costs many page faults.
        self._value = BytesIO()

    @property
    def is_last_too_large(self) -> bool:
        is_too_large = self.dropped == self._position or len(self._body) > self._max_bytes
        return self._position >= self._count and is_too_large

    @property
    def is_in_value(self) -> bool:
        """Whether the end marker of the last value is missing so far."""
        return self._value_bytes > 0

    def read_all_but_last(self) -> Iterator[Line]:
        if self._position < self._count:
            yield from self._read_lines_at_once()
        while self._position < self._count and self._read_line() and self._read_value():
            line, self._line = self._line, None
            self._position += 1
            if line:
                yield line
        if self._position == self._count and self._is_detached and self._read_line():
            self._read_value()

    def read_last(self) -> Line:
        """To be called when the body is complete. Raises ValueError if it is truncated."""
        if self._position < self._count:
            raise ValueError("results are missing")
        if not self._is_detached:
            return self._parse(len(self._body))
        if not (self._read_line() and self._read_value() and self._line):
            raise ValueError("the last result is incomplete")
        return self._line

    def _read_lines_at_once(self) -> Iterable[Line]:
        """Parses the lines as one array, in half the time. Reads none if any needs attention."""
        if self._value_bytes or self.dropped:
            return ()
        end = self._body.rfind(b"\n", self._scanned_bytes) + 1
        if not 0 < end <= self._max_bytes or self._body.find(b'"bytes"', 0, end) >= 0:
            return ()
        try:
            *texts, rest = self._body[:end].decode().split("\n", self._count - self._position)
            documents = json.loads(f"[{','.join(texts)}]")
            positions = range(self._position, self._position + len(texts))
            lines = list(map(Line._make, zip(positions, documents, texts, strict=True)))
        except MALFORMED:
            return ()
        self._body[:end] = rest.encode()
        self._position += len(lines)
        self._scanned_bytes = 0
        return lines

    def _read_line(self) -> bool:
        """Returns whether the current line has been consumed."""
        if self._line or self._value_bytes:
            return True
        end = self._body.find(b"\n", self._scanned_bytes)
        length = len(self._body) if end < 0 else end + 1
        if length > max(self._max_bytes, _LONGEST_DETACHED_LINE) or self.dropped == self._position:
            self.dropped = self._position
            del self._body[:length]
        elif end >= 0:
            self._line = self._parse(length)
            document = self._line.document
            # This ignores the media type, which a proxy may have replaced.
            if document.get("status") == 200 and "bytes" in document:
                self._value_bytes = document["bytes"] + len(_END_MARKER)
            if length + self._value_bytes > self._max_bytes:
                self.dropped = self._position
                self._line = None
        self._scanned_bytes = len(self._body) if end < 0 else 0
        return end >= 0

    def _parse(self, length: int) -> Line:
        text = self._body[:length].decode()
        line = Line(self._position, json.loads(text), text)
        del self._body[:length]
        return line

    def _read_value(self) -> bool:
        """Returns whether the current line's value, if it has one, has been consumed."""
        if not self._value_bytes:
            return True
        arrived = min(len(self._body), self._value_bytes - len(_END_MARKER))
        if self._line:
            self._value.write(memoryview(self._body)[:arrived])
        del self._body[:arrived]
        self._value_bytes -= arrived
        if len(self._body) < self._value_bytes:
            return False
        if not self._body.startswith(_END_MARKER):
            raise ValueError("a value was changed")
        if self._line:
            document = self._line.document
            document["value"] = read_detached(self._value.getvalue(), document)
            self._value = BytesIO()
        del self._body[: self._value_bytes]
        self._value_bytes = 0
        return True
