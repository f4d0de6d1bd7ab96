"""Keeps an update from changing the numbers that it only passes on.

Python would round 1.123456789012345678, and turn 19.90 into 19.9.
"""

import json
import os
from typing import Any

from ._values import encode_value, to_json

_VALUE = b'"value":'
_WITHOUT_FLOATS = frozenset({str, int, bool, type(None)})


class StoredValue:
    """The value that an update has read, whose numbers it writes back digit for digit.

    The application gets `value`, with plain floats, and may change it. A float keeps its text if it
    is still the same object, wherever it has moved, or if it equals the number read in its place.
    """

    def __init__(self, value: Any, response: str) -> None:
        self.value = value
        self._literals: _Literals | None = None
        if encoded := _encode_if_exact(value, response):
            self.encoded = encoded
        else:
            self._literals = _Literals(response)
            self.value = self._literals.value
            self.encoded = self._literals.original()

    def encode_successor(self, value: object) -> bytes:
        """Like encode_value()."""
        if self._literals and isinstance(value, (dict, list, tuple, float)):
            return self._literals.encode(value)
        return encode_value(value)


def _encode_if_exact(value: object, response: str) -> bytes | None:
    """Most documents are stored just as Python writes them, and then their numbers need no care."""
    try:
        encoded = encode_value(value)
    except ValueError:
        # A number such as 1e400 reads as infinity.
        return None
    if not isinstance(value, (dict, list, float)):
        return encoded
    text = response.encode()
    return encoded if text.startswith(encoded + b",", text.find(_VALUE)) else None


class _Literals:
    """A document and the texts of its floats.

    The json module cannot write a float in another spelling. So a literal passes through it as a
    string between two random marks, which are then removed together with its quotes.
    """

    def __init__(self, response: str) -> None:
        self._mark = os.urandom(8).hex()
        # The floats are kept alive, so that no other object gets their ids.
        self._floats: list[float] = []
        self._marked_by_id: dict[int, str] = {}
        self.value = json.loads(response, parse_float=self._parse_float)["value"]
        mark = f"{self._mark}{{}}{self._mark}".format
        self._stored = json.loads(response, parse_float=mark)["value"]

    def original(self) -> bytes:
        return self._unmark(self._stored)

    def encode(self, value: object) -> bytes:
        return self._unmark(self._with_marks(value, self._stored))

    def _parse_float(self, text: str) -> float:
        number = float(text)
        self._floats.append(number)
        self._marked_by_id[id(number)] = f"{self._mark}{text}{self._mark}"
        return number

    def _with_marks(self, value: object, stored: object) -> object:
        """Returns a copy with marked literals. `stored` is what was read in the value's place."""
        if isinstance(value, float):
            return self._marked_by_id.get(id(value)) or self._marked_if_equal(value, stored)
        if isinstance(value, dict):
            members = dict(value.items())
            counterparts = stored if isinstance(stored, dict) else {}
            for name, member in members.items():
                if type(member) not in _WITHOUT_FLOATS:
                    members[name] = self._with_marks(member, counterparts.get(name))
            return members
        if isinstance(value, (list, tuple)):
            items = list(value)
            counterparts = dict(enumerate(stored)) if isinstance(stored, list) else {}
            for index, item in enumerate(items):
                if type(item) not in _WITHOUT_FLOATS:
                    items[index] = self._with_marks(item, counterparts.get(index))
            return items
        return value

    def _marked_if_equal(self, number: float, stored: object) -> object:
        if not isinstance(stored, str) or not stored.startswith(self._mark):
            return number
        return stored if float(stored.replace(self._mark, "")) == number else number

    def _unmark(self, marked: object) -> bytes:
        mark = self._mark.encode()
        return _VALUE + to_json(marked).replace(b'"' + mark, b"").replace(mark + b'"', b"")
