"""Values, and how they travel in JSON."""

import base64
import json
import marshal
import reprlib
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from ._errors import Json, SiblingsError
from ._time import parse_time

BINARY = (bytes, bytearray, memoryview)
_encoder = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))


@dataclass(frozen=True, repr=False)
class Entry:
    """A key with its value. Only a cluster that keeps concurrent writes has several siblings."""

    key: str
    siblings: tuple[Any, ...]
    etag: str | None = None
    expires: datetime | None = None
    content_type: str | None = None
    timestamp: str | None = None
    context: str | None = None

    @property
    def value(self) -> Any:
        if len(self.siblings) > 1:
            raise SiblingsError(
                f"The key {self.key!r} has {len(self.siblings)} siblings (conflicting values). "
                "Merge the siblings of get_entry(key), and write the result with the entry's "
                "context"
            )
        if not self.siblings:
            raise ValueError("This entry has no value, because the watch did not ask for values")
        return self.siblings[0]

    def __repr__(self) -> str:
        if len(self.siblings) == 1:
            content = f"value={reprlib.repr(self.value)}"
        else:
            content = f"siblings={reprlib.repr(self.siblings)}"
        return (
            f"Entry(key={self.key!r}, {content}, etag={self.etag!r}, expires={self.expires!r}, "
            f"content_type={self.content_type!r}, timestamp={self.timestamp!r})"
        )


def to_json(document: object) -> bytes:
    # An unpaired surrogate becomes a JSON escape, for which the node has a clear error.
    return _encoder.encode(document).encode(errors="backslashreplace")


def encode_value(value: object) -> bytes:
    """The member of a put that carries the value."""
    if isinstance(value, BINARY):
        return b'"valueBase64":"%b"' % base64.b64encode(value)
    return b'"value":' + to_json(value)


def _decode_value(version: Json) -> Any:
    if "valueBase64" in version:
        return base64.b64decode(version["valueBase64"])
    value = version["value"]
    # A node sends all bytes that are valid UTF-8 as a string.
    return value.encode() if isinstance(value, str) and not _may_be_text(version) else value


def read_detached(value: bytes, version: Json) -> str | bytes:
    """A value that has followed its line, as the application would get it from within the line."""
    if _may_be_text(version):
        with suppress(UnicodeDecodeError):
            return value.decode()
    return value


def _may_be_text(version: Json) -> bool:
    content_type: str = version.get("contentType", "text/")
    return content_type.lower().startswith("text/")


def decode_entry(document: Json) -> Entry:
    versions = document.get("siblings", [document])
    values = [_decode_value(each) for each in versions if "value" in each or "valueBase64" in each]
    return Entry(
        key=document["key"],
        siblings=tuple(values),
        etag=document.get("etag"),
        expires=parse_time(document.get("expires")),
        content_type=document.get("contentType"),
        timestamp=document.get("timestamp"),
        context=document.get("context"),
    )


def copy_value(value: Any) -> Any:
    """Copies a value that came from a node. It takes a tenth of the time of deepcopy()."""
    return marshal.loads(marshal.dumps(value)) if isinstance(value, (dict, list)) else value


def copy_entry(entry: Entry | None) -> Entry | None:
    return entry and replace(entry, siblings=tuple(map(copy_value, entry.siblings)))
