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
            is_new, is_assigned = not self._was_seen(name, self.own), name in self.assigned
            is_replaced = is_new and (is_assigned or self.seen.get(name) is None)
            # Another request's removal may be a logout, which a change in place must not undo.
            if is_replaced or ((is_new or is_assigned) and stored.get(name) is not None):
                merged[name] = value
        return merged

    def apply_beside(self, successor: Json) -> Json:
        """For a session whose key is gone. No value comes from the session that has replaced it."""
        # A value that differs there may be a logout, or another user's login.
        kept = {name: self.seen[name] for name in successor if self._was_seen(name, successor)}
        return self.apply_to(kept)

    def would_alter(self, stored: Json) -> bool:
        return self.dumps(self.apply_to(stored)) != self.dumps(stored)

    def _was_seen(self, name: str, session: Json) -> bool:
        """Whether the request has seen the value that the item has in this session."""
        if name not in self.seen:
            return False
        return self.dumps({name: session[name]}) == self.dumps({name: self.seen[name]})
