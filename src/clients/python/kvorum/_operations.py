"""Operations on one key as the items of a batch, and their results."""

from __future__ import annotations

import base64
import json
import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import TYPE_CHECKING, Any, TypedDict

from ._errors import Json, KvorumError, SiblingsError
from ._time import Duration, moment, seconds

if TYPE_CHECKING:
    from typing_extensions import Unpack


class ReadOptions(TypedDict, total=False):
    r: int | str
    linearizable: bool


class ExpiryOptions(TypedDict, total=False):
    ttl: Duration | None
    expires: datetime | None
    w: int | str


class AddOptions(ExpiryOptions, total=False):
    min: int
    max: int


class WriteOptions(ExpiryOptions, total=False):
    keep_ttl: bool
    if_match: str | None
    if_absent: bool
    if_present: bool
    context: str | None
    content_type: str | None


# The options that are true or false, and the field that each of them sets.
_FLAGS = {"linearizable": ("r", "linearizable"), "keep_ttl": ("ttl", "keep"),
          "if_absent": ("ifNoneMatch", "*"), "if_present": ("ifMatch", "*")}


def _fields(options: Mapping[str, Any], kind: type) -> Json:
    fields: Json = {}
    for option, value in options.items():
        if option not in kind.__annotations__:
            raise TypeError(f"Unknown option {option!r}; expected one of: {', '.join(kind.__annotations__)}")
        if option == "if_match" and not value:
            raise ValueError("if_match has no ETag, which usually means that the key has no value. Use if_absent to create the key")
        if value is None or (option in _FLAGS and not value):
            continue
        if option == "ttl":
            value = f"{math.ceil(seconds('ttl', value) * 1000)}ms"
        elif option == "expires":
            if not isinstance(value, datetime) or value.tzinfo is None:
                raise ValueError(f"expires must be a datetime with a time zone, got {value!r}")
            value = value.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        name, value = _FLAGS.get(option) or ({"if_match": "ifMatch", "content_type": "contentType"}.get(option, option), value)
        if fields.setdefault(name, value) != value:
            raise ValueError(f"The option {option} contradicts another one; set only one of them")
    return fields


def encode(value: object) -> Json:
    if isinstance(value, bytes | bytearray | memoryview):
        return {"valueBase64": base64.b64encode(value).decode(), "contentType": "application/octet-stream"}
    return {"value": value}


def _decode(holder: Json) -> Any:
    if "valueBase64" in holder:
        return base64.b64decode(holder["valueBase64"])
    # A node sends all bytes that are valid UTF-8 as a string.
    is_text = holder.get("contentType", "text/").lower().startswith("text/")
    return holder["value"].encode() if isinstance(holder["value"], str) and not is_text else holder["value"]


def to_json(document: object) -> bytes:
    # An unpaired surrogate becomes a JSON escape, for which the node has a clear error.
    return json.dumps(document, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode(errors="backslashreplace")


@dataclass(frozen=True)
class Entry:
    """A key with its value. There are several siblings only in a cluster that keeps concurrent writes."""

    key: str
    siblings: tuple[Any, ...] = field(repr=False)
    etag: str | None = None
    expires: datetime | None = None
    content_type: str | None = None
    timestamp: str | None = None
    context: str | None = field(default=None, repr=False)

    @property
    def value(self) -> Any:
        if len(self.siblings) > 1:
            raise SiblingsError(f"The key {self.key!r} has {len(self.siblings)} siblings (conflicting values). Merge the siblings of"
                                " get_entry(key), and write the result with the entry's context")
        if not self.siblings:
            raise ValueError("This entry has no value, because the watch did not ask for values")
        return self.siblings[0]


def entry_of(answer: Json) -> Entry:
    values = tuple(_decode(holder) for holder in answer.get("siblings", [answer]) if "value" in holder or "valueBase64" in holder)
    return Entry(answer["key"], values, answer.get("etag"), moment(answer.get("expires")), answer.get("contentType"),
                 answer.get("timestamp"), answer.get("context"))


class Operation:
    """One request of a batch. Create it with the static methods, which take the arguments of the client's methods."""

    def __init__(self, op: str, key: str, fields: Json) -> None:
        if not isinstance(key, str):
            raise TypeError(f"A key must be a str, got {type(key).__name__}")
        self.key = key
        self._op = op
        self._fields = fields
        self._line = to_json({"op": op, "key": key, **fields})
        self._plain = fields.keys().isdisjoint({"ifMatch", "ifNoneMatch", "add", "take"})

    @staticmethod
    def get(key: str, **options: Unpack[ReadOptions]) -> Operation:
        return Operation("get", key, _fields(options, ReadOptions))

    @staticmethod
    def put(key: str, value: object, **options: Unpack[WriteOptions]) -> Operation:
        return Operation("put", key, encode(value) | _fields(options, WriteOptions))

    @staticmethod
    def delete(key: str, **options: Unpack[WriteOptions]) -> Operation:
        return Operation("delete", key, _fields(options, WriteOptions))

    @staticmethod
    def expire(key: str, **options: Unpack[WriteOptions]) -> Operation:
        fields = _fields(options, WriteOptions)
        return Operation("patch", key, fields if "expires" in fields else {"ttl": "none"} | fields)

    @staticmethod
    def add(key: str, amount: int = 1, **options: Unpack[AddOptions]) -> Operation:
        return Operation("patch", key, {"add": str(amount)} | _fields(options, AddOptions))

    @staticmethod
    def take(key: str, **options: Unpack[WriteOptions]) -> Operation:
        return Operation("delete", key, {"take": True} | _fields(options, WriteOptions))

    def _outcome(self, result: Json | KvorumError) -> Outcome:
        if isinstance(result, KvorumError):
            return Outcome(self.key, None if result.code == "not_found" else result, None)
        if self._op == "delete" and "take" not in self._fields:
            return Outcome(self.key, None, None)
        sent = {name: self._fields[name] for name in ("value", "valueBase64", "contentType") if name in self._fields}
        return Outcome(self.key, None, entry_of(sent | result))


@dataclass(frozen=True)
class Outcome:
    """What became of one operation of a batch. A missing key is not a failure."""

    key: str
    failure: KvorumError | None
    _entry: Entry | None = field(repr=False)

    @property
    def succeeded(self) -> bool:
        return self.failure is None

    @property
    def entry(self) -> Entry | None:
        """The entry that was read, written or taken; None after a delete, or if there was no value. Raises the failure, if any."""
        if self.failure:
            raise self.failure
        return self._entry
