"""Explicit batches and lists."""

import logging
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import islice
from operator import itemgetter
from typing import Any
from urllib.parse import quote, urlencode

from ._admission import Ticket
from ._errors import KvorumError, RejectedError, UnavailableError, UnknownOutcomeError
from ._operations import Operation, Outcome, outcome_of
from ._request import Request, create_part, deadlines_of
from ._runtime import Condition
from ._session import Session
from ._values import decode_entry

_logger = logging.getLogger("kvorum")

# A node runs this many items at once, and the size passes nginx's default limit.
_MAX_PART_ITEMS = 256
_MAX_PART_BYTES = 512 << 10
# With this many parts in flight, the client, the node and its disk all have work.
_MAX_OVERLAPPING_PARTS = 4
_PAGE_SIZE = 1000

# Requests by their index in the batch.
_Part = dict[int, Request]


async def run_batch(
    session: Session, operations: list[Operation], timeout: float, *, keeps_order: bool
) -> list[Outcome]:
    """With `keeps_order`, later calls wait even for the parts that have not been sent yet.

    Tasks start in the order of the program, while calls of different threads have no order.
    """

    def requests_of(part: list[int]) -> _Part:
        requests = create_part(session.transport, timeout, [operations[index] for index in part])
        return dict(zip(part, requests, strict=True))

    async def run() -> list[Outcome]:
        unsent = map(requests_of, _split(operations))
        if not keeps_order:
            return await _Sender(session, ticket, operations, unsent).run()
        parts = list(unsent)
        with session.reserve_turns([request for part in parts for request in part.values()]):
            return await _Sender(session, ticket, operations, parts).run()

    if not all(isinstance(operation, Operation) for operation in operations):
        raise TypeError("A batch takes operations such as Operation.get(key)")
    ticket = Ticket({operation.key for operation in operations})
    return await session.admit(run, ticket)


class _Sender:
    """Sends a batch's parts one after another.

    Deletes of different keys have no order to keep, and no values that would compete for the link.
    So their parts overlap, once the first has been answered.
    """

    def __init__(
        self, session: Session, ticket: Ticket, operations: list[Operation], parts: Iterable[_Part]
    ) -> None:
        self._session = session
        self._ticket = ticket
        self._operations = operations
        self._unsent = iter(parts)
        self._in_flight: dict[int, _Part] = {}
        self._part_ended = Condition(session.runtime)
        self._outcomes: dict[int, Outcome] = {}
        self._not_sent: UnavailableError | None = None

    async def run(self) -> list[Outcome]:
        try:
            await self._send_rest(limit=1)
            for _ in range(self._count_overlapping() - 1):
                self._session.runtime.spawn(self._send_rest, name="kvorum-batch")
            await self._send_rest()
            await self._part_ended.wait_for(lambda: not self._in_flight)
        except BaseException:
            self._abandon()
            raise
        return [
            self._outcomes.get(index) or Outcome(operation.key, self._not_sent, None)
            for index, operation in enumerate(self._operations)
        ]

    def _count_overlapping(self) -> int:
        operations = self._operations
        if len(self._ticket.keys) < len(operations) or any(each.has_entry for each in operations):
            return 1
        # The application's other calls keep a connection.
        connections = self._session.settings.connections - 1
        return min(_MAX_OVERLAPPING_PARTS, connections, len(operations) // _MAX_PART_ITEMS)

    async def _send_rest(self, limit: int | None = None) -> None:
        for part in islice(iter(self._take, None), limit):
            requests = list(part.values())
            try:
                # Each part has the whole timeout.
                for deadline in deadlines_of(requests):
                    deadline.restart()
                await self._session.send(requests, self._ticket)
            finally:
                self._end(part)

    def _take(self) -> _Part | None:
        with self._session.transport.mutex:
            part = None if self._not_sent else next(self._unsent, None)
            if part:
                self._in_flight[id(part)] = part
            return part

    def _end(self, part: _Part) -> None:
        for index, request in part.items():
            request.give_up()
            assert request.result is not None
            self._outcomes[index] = outcome_of(self._operations[index], request.result)
        if all(map(_stops_batch, part.values())):
            self._not_sent = UnavailableError(
                "The operation was not sent, because earlier ones in its batch failed: "
                f"{next(iter(part.values())).result}"
            )
        del self._in_flight[id(part)]
        self._part_ended.notify_all()

    def _abandon(self) -> None:
        """Keeps the background from sending anything after the caller has left."""
        with self._session.transport.mutex:
            self._unsent = iter(())
            for part in self._in_flight.copy().values():
                for request in part.values():
                    request.give_up()


def _split(operations: list[Operation]) -> Iterator[list[int]]:
    """The indexes of each part.

    A part names a key twice only in adds that commute, so that no repeat can undo a later
    operation. Reads travel apart, so that large values do not delay the results of writes.
    """
    for indexes in _split_by_size(operations):
        parts: defaultdict[tuple[int, bool], list[int]] = defaultdict(list)
        # The latest operation of each key, and how many of the key's parts precede it.
        latest: dict[str, tuple[Operation, int]] = {}
        for index in indexes:
            operation = operations[index]
            rank = 0
            if operation.key in latest:
                earlier, rank = latest[operation.key]
                rank += not operation.commutes_with(earlier)
            latest[operation.key] = operation, rank
            parts[rank, operation.op == "get"].append(index)
        for position in sorted(parts):
            yield parts[position]


def _split_by_size(operations: list[Operation]) -> Iterator[range]:
    start = 0
    size = 0
    for index, operation in enumerate(operations):
        if index - start == _MAX_PART_ITEMS or size + len(operation.line) > _MAX_PART_BYTES:
            yield range(start, index)
            start = index
            size = 0
        size += len(operation.line)
    yield range(start, len(operations))


def _stops_batch(request: Request) -> bool:
    """Whether each further part would wait for its timeout, or count as another failed login."""
    error = request.result
    if request.was_run or not isinstance(error, KvorumError):
        return False
    return isinstance(error, (UnavailableError, UnknownOutcomeError)) or error.status in (401, 429)


class Listing:
    """The position in the list of a prefix."""

    def __init__(
        self, prefix: str, *, after: str | None, values: bool, readable_only: bool, timeout: float
    ) -> None:
        if prefix is None:
            raise TypeError('A prefix must be a str, got None. The prefix "" lists all keys')
        self._prefix = prefix
        self._after = after
        self._values = values
        self._readable_only = readable_only
        self._timeout = timeout
        self.has_more = True

    async def next_page(self, session: Session) -> list[Any]:
        """Entries, or without values only their keys."""
        query = {"prefix": self._prefix, "limit": _PAGE_SIZE, "values": str(self._values).lower()}
        if self._after:
            query["after"] = self._after
        path = "/kv?" + urlencode(query, quote_via=quote)
        request = Request(session.transport, self._timeout, path=path)
        await session.admit(lambda: session.send([request]))
        page = request.result
        assert page is not None
        if isinstance(page, KvorumError):
            raise page
        if request.is_partial and not self._readable_only:
            scope = f' with the prefix "{self._prefix}"' if self._prefix else ""
            raise RejectedError(
                f"The account can read only some of the keys{scope}. Use a prefix that it can read "
                "in full, or set readable_only=True to list only the readable keys",
                {"code": "forbidden", "status": 403, "requestId": request.request_id},
            )
        if not page["keys"] and not self._after and str(self._prefix).endswith("*"):
            _logger.warning(
                "No key begins with %r. A prefix is not a pattern, so leave out the *", self._prefix
            )
        self._after = page.get("next")
        self.has_more = bool(self._after)
        return list(map(decode_entry if self._values else itemgetter("key"), page["keys"]))
