"""What a request has changed in its session. All stores run the cases in session-cases.json."""

from collections.abc import Callable, Set
from dataclasses import dataclass

from .._errors import Json


@dataclass(frozen=True)
class Changes:
    # The session as the request last loaded or saved it.
    seen: Json
    # The session as the request has it now.
    own: Json
    # The items that were assigned in between, whatever their values.
    assigned: Set[str]
    # Items are compared as serialized, because Python's equality would miss a change from 1 to True.
    dumps: Callable[[Json], object]

    def apply_to(self, stored: Json) -> Json:
        removed = self.seen.keys() - self.own.keys()
        merged = {name: value for name, value in stored.items() if name not in removed}
        for name, value in self.own.items():
            # Another request's removal may be a logout, which only a new value replaces.
            if self._is_new(name) or (name in self.assigned and stored.get(name) is not None):
                merged[name] = value
        return merged

    def apply_beside(self, successor: Json) -> Json:
        """For a session that another request has moved. No value comes from its successor."""
        return self.apply_to(
            {
                name: value
                for name, value in self.seen.items()
                if name in successor and (successor[name] is not None or value is None)
            }
        )

    def would_alter(self, stored: Json) -> bool:
        return self.dumps(self.apply_to(stored)) != self.dumps(stored)

    def _is_new(self, name: str) -> bool:
        if name not in self.seen:
            return True
        return self.dumps({name: self.own[name]}) != self.dumps({name: self.seen[name]})
