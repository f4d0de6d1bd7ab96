"""Limits a client's unfinished calls.

At the limit, the key with the most calls loses its newest, so that it cannot crowd out other keys.
The caller holds the transport's mutex.
"""

import threading
from collections.abc import Collection, Sequence

from ._errors import UnavailableError
from ._request import Request
from ._runtime import Condition


def queue_full_error() -> UnavailableError:
    return UnavailableError(
        "The request was not sent, because too many calls are waiting. "
        "Use batch(), or increase wait_queue"
    )


class Ticket:
    """The place of one call of the application, which may make several requests."""

    is_refused = False
    # What the call is waiting for: its current requests, or the turn of an update.
    requests: Sequence[Request] = ()
    turn_changed: Condition | None = None

    def __init__(self, keys: Collection[str] = ()) -> None:
        self.keys = keys
        self.thread = threading.get_ident()

    def refuse(self) -> None:
        """A request that was sent runs on, because its outcome would otherwise be unknown."""
        self.is_refused = True
        for request in self.requests:
            if not request.is_sent:
                request.end(queue_full_error())
        if self.turn_changed:
            self.turn_changed.notify_all()


class Admission:
    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._tickets: set[Ticket] = set()
        # Only a full queue needs tickets by key, so most leave before they are indexed.
        self._unindexed: dict[Ticket, None] = {}
        # Each key's tickets, oldest first.
        self._by_key: dict[str, dict[Ticket, None]] = {}
        # For each count from 1 up, the keys with more tickets than that. The last are the busiest.
        self._keys_above: dict[int, dict[str, None]] = {}

    def enter(self, ticket: Ticket) -> None:
        if len(self._tickets) >= self._limit:
            self._make_room(ticket)
        self._tickets.add(ticket)
        self._unindexed[ticket] = None

    def leave(self, ticket: Ticket) -> None:
        """If this is interrupted, calling it again completes it."""
        self._unindexed.pop(ticket, None)
        if self._by_key:
            self._remove_from_index(ticket)
        self._tickets.discard(ticket)

    def _update_index(self) -> None:
        for ticket in self._unindexed:
            for key in ticket.keys:
                tickets = self._by_key.setdefault(key, {})
                tickets[ticket] = None
                if len(tickets) > 1:
                    self._keys_above.setdefault(len(tickets) - 1, {})[key] = None
        self._unindexed.clear()

    def _remove_from_index(self, ticket: Ticket) -> None:
        for key in ticket.keys:
            tickets = self._by_key.get(key, {})
            tickets.pop(ticket, None)
            if not tickets:
                self._by_key.pop(key, None)
            elif (keys := self._keys_above.get(len(tickets))) is not None:
                keys.pop(key, None)
                if not keys:
                    del self._keys_above[len(tickets)]

    def _make_room(self, newcomer: Ticket) -> None:
        self._update_index()
        busiest_keys = self._keys_above.get(len(self._keys_above), {})
        longest = self._by_key.get(next(reversed(busiest_keys), ""), {})
        own_length = max([len(self._by_key.get(key, ())) for key in newcomer.keys], default=0)
        if len(longest) <= own_length + 1:
            raise queue_full_error()
        newest = next(reversed(longest))
        newest.refuse()
        self.leave(newest)
