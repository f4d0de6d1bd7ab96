"""Operations on one key, which travel as the items of a batch, and their outcomes."""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from datetime import datetime, timezone
from enum import Enum
from typing import Final

from ._errors import Json, KvorumError, Result
from ._rate_limit import RateLimitDecision, decision_of
from ._time import Duration, to_seconds
from ._values import BINARY, Entry, decode_entry, encode_value, to_json

Quorum = int | str


class Unset(Enum):
    """The default of `if_match`. None is refused there: it is the ETag of a missing value."""

    UNSET = "unset"

    def __repr__(self) -> str:
        return "UNSET"


UNSET: Final = Unset.UNSET


class Operation:
    """One request of a batch. Its static methods take the arguments of the client's methods."""

    def __init__(
        self,
        op: str,
        key: str,
        options: Json,
        *,
        value: object = None,
        encoded: bytes = b"",
    ) -> None:
        """Only a put has a value. `encoded` replaces the result of encode_value()."""
        if not isinstance(key, str):
            raise TypeError(f"A key must be a str, got {type(key).__name__}")
        self.op = op
        self.key = key
        self.options = {name: each for name, each in options.items() if each is not None}
        self.value = value
        if isinstance(value, BINARY):
            self.value = bytes(value)
            self.options.setdefault("contentType", "application/octet-stream")
        # The json module encodes a string much faster than a dict.
        members = b"," + to_json(self.options)[1:] if self.options else b"}"
        self.line = b'{"op":"%b","key":%b%b' % (op.encode(), to_json(key), members)
        if op == "put":
            self.line = b"%b,%b}" % (self.line[:-1], encoded or encode_value(self.value))

    def __repr__(self) -> str:
        return f"<Operation {self.op} {self.key!r}>"

    @property
    def is_plain(self) -> bool:
        """Whether it has no condition, and is no add, rate limit or take."""
        return self.options.keys().isdisjoint(("ifMatch", "ifNoneMatch", "add", "rate", "take"))

    @property
    def is_add(self) -> bool:
        """Whether it is an add or a rate limit, any number of which share a round."""
        return "add" in self.options or "rate" in self.options

    @property
    def has_entry(self) -> bool:
        """Whether a success has an entry, as that of a delete has not."""
        return self.op != "delete" or "take" in self.options

    def commutes_with(self, other: Operation) -> bool:
        """Whether both are adds that have the same effect on a key in either order."""
        options = self.options
        if "add" not in options or "min" in options or "max" in options:
            return False
        return "add" in other.options and options | {"add": ""} == other.options | {"add": ""}

    @staticmethod
    def get(key: str, *, r: Quorum | None = None, linearizable: bool = False) -> Operation:
        if linearizable and r not in (None, "linearizable"):
            raise ValueError("Set either r or linearizable")
        return Operation("get", key, {"r": "linearizable" if linearizable else r})

    @staticmethod
    def put(
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        keep_ttl: bool = False,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        context: str | None = None,
        content_type: str | None = None,
        w: Quorum | None = None,
    ) -> Operation:
        options: Json = {"context": context, "contentType": content_type, "w": w}
        options |= expiry_options(ttl, expires, keep_ttl=keep_ttl)
        options |= _condition_options(if_match, if_absent=if_absent, if_present=if_present)
        return Operation("put", key, options, value=value)

    @staticmethod
    def delete(
        key: str,
        *,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        context: str | None = None,
        w: Quorum | None = None,
    ) -> Operation:
        options: Json = {"context": context, "w": w}
        options |= _condition_options(if_match, if_absent=if_absent, if_present=if_present)
        return Operation("delete", key, options)

    @staticmethod
    def expire(
        key: str,
        *,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        keep_ttl: bool = False,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        w: Quorum | None = None,
    ) -> Operation:
        options: Json = {"w": w}
        options |= expiry_options(ttl, expires, keep_ttl=keep_ttl) or {"ttl": "none"}
        options |= _condition_options(if_match, if_absent=if_absent, if_present=if_present)
        return Operation("patch", key, options)

    @staticmethod
    def add(
        key: str,
        amount: int = 1,
        *,
        min: int | None = None,
        max: int | None = None,
        ttl: Duration | None = None,
        expires: datetime | None = None,
        if_present: bool = False,
        w: Quorum | None = None,
    ) -> Operation:
        options: Json = {"add": str(amount), "min": min, "max": max, "w": w}
        options |= expiry_options(ttl, expires)
        options |= _condition_options(UNSET, if_absent=False, if_present=if_present)
        return Operation("patch", key, options)

    @staticmethod
    def rate_limit(
        key: str,
        rate: int,
        per: Duration,
        *,
        burst: int | None = None,
        cost: int = 1,
        w: Quorum | None = None,
    ) -> Operation:
        period = f"{to_seconds('per', per) * 1000:.3f}ms"
        options: Json = {"rate": rate, "per": period, "burst": burst, "cost": cost, "w": w}
        return Operation("patch", key, options)

    @staticmethod
    def take(
        key: str,
        *,
        if_match: str | None | Unset = UNSET,
        if_absent: bool = False,
        if_present: bool = False,
        context: str | None = None,
        w: Quorum | None = None,
    ) -> Operation:
        options: Json = {"take": True, "context": context, "w": w}
        options |= _condition_options(if_match, if_absent=if_absent, if_present=if_present)
        return Operation("delete", key, options)


@dataclass(frozen=True)
class Outcome:
    """What became of one operation of a batch. A missing key is not a failure."""

    key: str
    failure: KvorumError | None
    _entry: Entry | None = field(repr=False)
    _decision: RateLimitDecision | None = field(default=None, repr=False)

    @property
    def succeeded(self) -> bool:
        return self.failure is None

    @property
    def entry(self) -> Entry | None:
        """The entry that was read, written or taken, if any. Raises the failure, if any."""
        if self.failure:
            raise self.failure
        return self._entry

    @property
    def decision(self) -> RateLimitDecision:
        """The decision of a rate limit. Raises the failure, if any, but a refusal is none."""
        if self.failure:
            raise self.failure
        if self._decision is None:
            raise TypeError("Only a rate limit has a decision; use entry for this operation")
        return self._decision


def outcome_of(operation: Operation, result: Result) -> Outcome:
    options = operation.options
    if "rate" in options and (decision := decision_of(options, result)) is not None:
        return Outcome(operation.key, None, None, decision)
    if isinstance(result, KvorumError):
        return Outcome(operation.key, None if result.code == "not_found" else result, None)
    if not operation.has_entry:
        return Outcome(operation.key, None, None)
    if operation.op != "put":
        return Outcome(operation.key, None, decode_entry(result))
    # A node does not send back what a put has written.
    written = {"value": operation.value}
    if "contentType" in options:
        written["contentType"] = options["contentType"]
    return Outcome(operation.key, None, decode_entry(written | result))


def expiry_options(
    ttl: Duration | None, expires: datetime | None, *, keep_ttl: bool = False
) -> Json:
    options = {}
    if ttl is not None:
        if keep_ttl:
            raise ValueError("Set either ttl or keep_ttl")
        seconds = to_seconds("ttl", ttl)
        if seconds == math.inf:
            raise ValueError("ttl must be finite. Leave it out for a value that never expires")
        options["ttl"] = f"{math.ceil(seconds * 1000)}ms"
    elif keep_ttl:
        options["ttl"] = "keep"
    if expires is not None:
        if not isinstance(expires, datetime) or expires.tzinfo is None:
            raise ValueError(f"expires must be a datetime with a time zone, got {expires!r}")
        text = expires.astimezone(timezone.utc).isoformat(timespec="milliseconds")
        options["expires"] = text.replace("+00:00", "Z")
    return options


def _condition_options(if_match: str | None | Unset, *, if_absent: bool, if_present: bool) -> Json:
    options = {}
    if if_absent:
        options["ifNoneMatch"] = "*"
    if if_present:
        options["ifMatch"] = "*"
    if if_match is not UNSET:
        if not if_match:
            raise ValueError(
                "if_match has no ETag, which usually means that the key has no value. "
                "Use if_absent to create the key"
            )
        if if_present and if_match != "*":
            raise ValueError("Set either if_match or if_present")
        options["ifMatch"] = if_match
    return options
