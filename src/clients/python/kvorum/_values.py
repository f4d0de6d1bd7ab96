"""Values, and how they travel in JSON."""

import base64
import json
import reprlib
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ._errors import Json, SiblingsError
from ._time import parse_time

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


def encode_value(value: object) -> Json:
    if isinstance(value, (bytes, bytearray, memoryview)):
        encoded = base64.b64encode(value).decode()
        return {"valueBase64": encoded, "contentType": "application/octet-stream"}
    return {"value": value}


def _decode_value(version: Json) -> Any:
    if "valueBase64" in version:
        return base64.b64decode(version["valueBase64"])
    value = version["value"]
    # A node sends all bytes that are valid UTF-8 as a string.
    is_text = version.get("contentType", "text/").lower().startswith("text/")
    return value.encode() if isinstance(value, str) and not is_text else value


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


class ExactNumbers:
    """Reads a document, and writes its numbers back digit for digit.

    The application sees plain floats. One keeps its text if it is still the same object, wherever
    it has moved, or if it is equal to the number that was read in its place.
    """

    def __init__(self, text: str) -> None:
        # The floats are kept alive, so that no other object gets their ids.
        self._texts: dict[int, tuple[float, str]] = {}
        self.document: Json = json.loads(text, parse_float=self._parse_float)

    def to_json(self, document: object) -> bytes:
        return self._encode(document, self.document) if self._texts else to_json(document)

    def _parse_float(self, text: str) -> float:
        number = float(text)
        self._texts[id(number)] = (number, text)
        return number

    def _encode(self, value: object, original: object) -> bytes:
        if isinstance(value, dict):
            members = original if isinstance(original, dict) else {}
            parts = [
                _encode_name(name) + self._encode(member, members.get(name))
                for name, member in value.items()
            ]
            return b"{" + b",".join(parts) + b"}"
        if isinstance(value, (list, tuple)):
            items = dict(enumerate(original)) if isinstance(original, list) else {}
            parts = [self._encode(item, items.get(index)) for index, item in enumerate(value)]
            return b"[" + b",".join(parts) + b"]"
        if isinstance(value, float):
            for candidate in (value, original):
                if id(candidate) in self._texts and candidate == value:
                    _, text = self._texts[id(candidate)]
                    return text.encode()
        return to_json(value)


def _encode_name(name: object) -> bytes:
    """A member's name and its colon, by the json module's rules for names that are no strings."""
    return to_json({name: None}).removeprefix(b"{").removesuffix(b"null}")
