"""Explicit batches and lists."""

import logging
from collections import defaultdict
from collections.abc import Iterable, Iterator
from operator import itemgetter
from typing import Any
from urllib.parse import quote, urlencode

from ._admission import Ticket
from ._errors import KvorumError, RejectedError, UnavailableError, UnknownOutcomeError
from ._operations import Operation, Outcome, outcome_of
from ._request import Request, create_part, deadlines_of
from ._session import Session
from ._values import decode_entry

_logger = logging.getLogger("kvorum")

# A node runs this many items at once, and the size passes nginx's default limit.
_MAX_PART_ITEMS = 256
_MAX_PART_BYTES = 512 << 10
_PAGE_SIZE = 1000


async def run_batch(
    session: Session, operations: list[Operation], timeout: float, *, keeps_order: bool
) -> list[Outcome]:
    """With `keeps_order`, later calls wait even for the parts that have not been sent yet.

    Tasks start in the order of the program, while calls of different threads have no order.
    """

    def requests_of(part: list[int]) -> dict[int, Request]:
        requests = create_part(session.transport, timeout, [operations[index] for index in part])
        return dict(zip(part, requests, strict=True))

    async def run() -> list[Outcome]:
        unsent = map(requests_of, _split(operations))
        if not keeps_order:
            return await _run_parts(session, ticket, operations, unsent)
        parts = list(unsent)
        with session.reserve_turns([request for part in parts for request in part.values()]):
            return await _run_parts(session, ticket, operations, parts)

    if not all(isinstance(operation, Operation) for operation in operations):
        raise TypeError("A batch takes operations such as Operation.get(key)")
    ticket = Ticket({operation.key for operation in operations})
    return await session.admit(run, ticket)


async def _run_parts(
    session: Session,
    ticket: Ticket,
    operations: list[Operation],
    parts: Iterable[dict[int, Request]],
) -> list[Outcome]:
    outcomes: dict[int, Outcome] = {}
    not_sent = None
    for part in parts:
        requests = list(part.values())
        # Each part has the whole timeout.
        for deadline in deadlines_of(requests):
            deadline.restart()
        await session.send(requests, ticket)
        for index, request in part.items():
            assert request.result is not None
            outcomes[index] = outcome_of(operations[index], request.result)
        if all(map(_stops_batch, requests)):
            not_sent = UnavailableError(
                "The operation was not sent, because earlier ones in its batch failed: "
                f"{requests[0].result}"
            )
            break
    return [
        outcomes.get(index) or Outcome(operation.key, not_sent, None)
        for index, operation in enumerate(operations)
    ]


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
