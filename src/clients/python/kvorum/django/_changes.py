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
    # Items are compared as serialized. Python's equality would miss a change from 1 to True.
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
        """For a session whose key is gone. No value comes from the session that has replaced it."""
        gone = {
            name
            for name, value in self.seen.items()
            if name not in successor or (successor[name] is None and value is not None)
        }
        merged = self.apply_to({name: self.seen[name] for name in self.seen if name not in gone})
        # A change in place, such as a refreshed token inside the user, must not undo a logout.
        return {name: merged[name] for name in merged if name not in gone - self.assigned}

    def would_alter(self, stored: Json) -> bool:
        return self.dumps(self.apply_to(stored)) != self.dumps(stored)

    def _is_new(self, name: str) -> bool:
        if name not in self.seen:
            return True
        return self.dumps({name: self.own[name]}) != self.dumps({name: self.seen[name]})
