"""The loop of update(): read, change, and write on the condition that nobody else has written."""

import copy
import itertools
from collections.abc import Callable
from datetime import datetime
from typing import Any, Final

from ._admission import Ticket, queue_full_error
from ._deadline import Deadline
from ._errors import ConditionFailedError, Json, UnavailableError
from ._fairness import LONGEST_RETRY_PAUSE
from ._numbers import StoredValue
from ._operations import Operation, Quorum, expiry_options, outcome_of
from ._request import Request
from ._session import Session
from ._time import Duration, backoff, now, uniform
from ._values import Entry

DELETE: Final = object()
"""What the function of an update returns to delete the key."""

# The seconds for which an update's function may delay the client's next update of its key.
_TURN = 0.2
_SHORTEST_RETRY_PAUSE = 0.001


class Update:
    def __init__(
        self,
        session: Session,
        key: str,
        change: Callable[[Any], Any],
        default: Any,
        *,
        ttl: Duration | None,
        expires: datetime | None,
        w: Quorum | None,
        timeout: Duration | None,
    ) -> None:
        self._session = session
        self._key = key
        self._get = Operation.get(key, linearizable=True)
        self._ticket = Ticket((key,))
        self._change = change
        self._default = default
        self._expiry = expiry_options(ttl, expires)
        self._w = w
        # Each request gets it whole. A write with only the last milliseconds would end as unknown.
        self._timeout = session.settings.resolve_timeout(timeout)
        self._deadline = Deadline(self._timeout, session.transport.resolved_at)
        self._pacing = session.update_pacing[key]
        self._turn = _TURN
        self._attempted_at = now()
        # Whether the last call of the function has outlasted its turn.
        self._was_slow = False
        # What all calls of the function have taken in this turn.
        self._function_seconds = 0.0

    async def run(self) -> Any:
        value = await self._session.admit(self._retry, self._ticket)
        self._pacing.served_at = now()
        return value

    async def _retry(self) -> Any:
        waiting_since = self._enter_queue()
        for attempt in itertools.count():
            try:
                return await self._session.update_turns.run(
                    self._key,
                    self._take_turn,
                    since=waiting_since,
                    deadline=self._deadline,
                    ticket=self._ticket,
                )
            except (ConditionFailedError, UnavailableError) as error:
                if self._ticket.is_refused:
                    raise queue_full_error() from None
                if isinstance(error, UnavailableError):
                    pause = backoff(attempt, first=0.004, longest=LONGEST_RETRY_PAUSE)
                else:
                    pause = self._conflict_pause()
                if pause > self._deadline.remaining():
                    if isinstance(error, ConditionFailedError):
                        raise self._contention_error(error) from None
                    raise
            # A slow function needs a longer turn to win, and waits behind the others for it. The
            # turn doubles, so the default timeout restarts for only a few such waits.
            if self._was_slow:
                waiting_since = self._enter_queue()
                self._was_slow = False
            await self._session.runtime.sleep(pause)

    def _conflict_pause(self) -> float:
        """A growing pause would make the loser of a conflict ever less likely to win."""
        duration = now() - self._attempted_at
        return max(_SHORTEST_RETRY_PAUSE, uniform(0, min(duration, LONGEST_RETRY_PAUSE)))

    def _enter_queue(self) -> float:
        """Returns the time that orders this update behind all that wait now."""
        self._deadline.enter_queue(lambda: self._pacing.served_at)
        return now()

    def _contention_error(self, conflict: ConditionFailedError) -> ConditionFailedError:
        return ConditionFailedError(
            f"The update was not applied: others kept changing the key for {self._timeout} s. "
            "Increase the timeout, make the function faster, or use a lock",
            conflict.problem,
        )

    async def _call_function(self, old: Any) -> Any:
        """Only the function has a time limit, or a client's updates would collide on slow links."""
        turns = self._session.update_turns
        called_at = now()
        turn = max(_TURN, min(self._turn, self._deadline.remaining()))
        turns.hold_until(self._key, self._ticket, called_at + turn)
        new = await self._session.runtime.call_application(self._change, old)
        seconds = now() - called_at
        self._function_seconds += seconds
        self._was_slow = seconds > self._turn
        self._turn = max(self._turn, 2 * seconds)
        turns.hold_until(self._key, self._ticket, now() + self._timeout)
        return new

    async def _take_turn(self, has_turn: bool) -> Any:
        """The loser of a conflict keeps its turn, until its function has used that up.

        Otherwise a younger update would win in its place, and the loser would sit out the pause
        that follows, only to meet the rivals again.
        """
        self._deadline.leave_queue()
        if not has_turn:
            raise UnavailableError(
                "The update was not applied: it timed out behind this client's other updates of "
                "the key"
            )
        # The pause for rivals is part of the turn, so the whole queue waits.
        pause = min(self._pacing.take_pause(now()), self._deadline.remaining() / 4)
        self._function_seconds = 0.0
        while True:
            await self._session.runtime.sleep(pause)
            try:
                return await self._attempt()
            except ConditionFailedError:
                pause = self._conflict_pause()
                is_over = self._function_seconds > _TURN or self._ticket.is_refused
                if is_over or pause > self._deadline.remaining():
                    raise

    async def _attempt(self) -> Any:
        self._attempted_at = now()
        entry, response = await self._read()
        stored = StoredValue(entry.value, response) if entry else None
        # The function may change its argument, and may run again.
        old = stored.value if stored else copy.deepcopy(self._default)
        new = await self._call_function(old)
        if new is None and old is not None:
            raise TypeError(
                "The function of update() returned None. "
                "Return the new value, or kvorum.DELETE to delete the key"
            )
        if new is DELETE and entry:
            await self._write(Operation.delete(self._key, if_match=entry.etag, w=self._w))
        if new is DELETE or new is None:
            return None
        if entry and stored:
            await self._replace(entry, new, stored)
        else:
            options: Json = {"ifNoneMatch": "*", "w": self._w, **self._expiry}
            await self._write(Operation("put", self._key, options, value=new))
        return new

    async def _read(self) -> tuple[Entry | None, str]:
        request = Request(self._session.transport, self._timeout, operation=self._get)
        await self._session.send([request], self._ticket)
        assert request.result is not None
        return outcome_of(self._get, request.result).entry, request.result_text

    async def _replace(self, entry: Entry, new: object, stored: StoredValue) -> None:
        encoded = stored.encode_successor(new)
        if encoded == stored.encoded and not self._expiry:
            return
        if not entry.etag:
            raise UnavailableError("The update was not applied: the node sent no ETag")
        options: Json = {"ifMatch": entry.etag, "w": self._w}
        options |= self._expiry or {"ttl": "keep"}
        if type(new) is type(entry.value):
            options["contentType"] = entry.content_type
        await self._write(Operation("put", self._key, options, value=new, encoded=encoded))

    async def _write(self, operation: Operation) -> None:
        try:
            await self._session.execute(operation, self._timeout, self._ticket)
        except ConditionFailedError:
            self._pacing.record_conflict(self._attempted_at, now())
            raise
        self._pacing.record_write(self._attempted_at, now())
