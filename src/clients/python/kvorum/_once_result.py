"""The stored form of a result of once(), and of its fingerprint.

put() refuses a value that it could not return as it was. But a function of once() has had its
effect by then, so whatever has a usual JSON form is stored in that form.
"""

import base64
import dataclasses
import hashlib
import json
from collections.abc import Callable, Mapping, Set
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

from ._errors import Json
from ._values import BINARY, to_json

_SECRET_MASK = "*" * 10


def encode_result(result: object) -> Json:
    if isinstance(result, BINARY):
        return {"resultBase64": base64.b64encode(result).decode()}
    return {"result": json.loads(to_json(_to_plain(result)))}


def _to_plain(value: Any) -> object:
    """Leaves an unknown type as it is, so that the encoder's error names it."""
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, Mapping):
        return {_to_plain(name): _to_plain(member) for name, member in value.items()}
    if isinstance(value, (list, tuple, Set)):
        return [_to_plain(item) for item in value]
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, (Decimal, UUID)):
        return str(value)
    if isinstance(value, Enum):
        return _to_plain(value.value)
    # Pydantic 2 and 1, which validate by alias unless they are told otherwise.
    if hasattr(type(value), "model_dump"):
        return _check_secrets(value.model_dump(mode="json", by_alias=True), value.model_dump)
    if hasattr(type(value), "__fields__") and hasattr(value, "json"):
        return _check_secrets(json.loads(value.json(by_alias=True)), value.dict)
    if dataclasses.is_dataclass(type(value)):
        names = [field.name for field in dataclasses.fields(value)]
        return {name: _to_plain(getattr(value, name)) for name in names}
    return value


def _check_secrets(output: object, fields: Callable[[], object]) -> object:
    """Pydantic writes a secret as stars, which every caller would take for its value."""
    if _SECRET_MASK in repr(output) and _has_secret(fields()):
        raise TypeError(
            "The result has a secret, such as a SecretStr, which would be stored as stars. "
            "Leave it out, or return its get_secret_value()"
        )
    return output


def _has_secret(value: object) -> bool:
    if isinstance(value, Mapping):
        return any(map(_has_secret, value.values()))
    if isinstance(value, (list, tuple, Set)):
        return any(map(_has_secret, value))
    return hasattr(value, "get_secret_value")


def encode_fingerprint(fingerprint: object) -> Json:
    if fingerprint is None:
        return {}
    if isinstance(fingerprint, str):
        fingerprint = fingerprint.encode(errors="surrogatepass")
    if not isinstance(fingerprint, BINARY):
        raise TypeError(f"fingerprint must be a str or bytes, got {type(fingerprint).__name__}")
    return {"fingerprint": hashlib.sha256(fingerprint).hexdigest()}
