"""What the exception of a function says about how that ended."""

import asyncio
import sys
from collections.abc import Callable, Iterator, Sequence
from traceback import walk_tb

from ._errors import LockLostError

_Links = Callable[[BaseException], Sequence[BaseException | None]]


def reports_lost_lock(error: BaseException, *, ignored: BaseException | None) -> bool:
    """`ignored` is what the caller was handling already, and so the context of any new error."""

    def links(each: BaseException) -> Sequence[BaseException | None]:
        is_hidden = each.__suppress_context__ or each.__context__ is ignored
        return [each.__cause__, None if is_hidden else each.__context__, *_members(each)]

    return any(isinstance(each, LockLostError) for each in _walk(error, links))


def follows_cancellation(error: BaseException) -> bool:
    """Whether it arose from a cancellation that no timeout or task group of the function made.

    A task's count of cancellations cannot tell alone. Before Python 3.13, a task group leaves it
    raised after a child has failed.
    """

    def links(each: BaseException) -> Sequence[BaseException | None]:
        # A group's first failure cancels the other children, so only that one shows the reason.
        members = _members(each) if sys.version_info >= (3, 13) else _members(each)[:1]
        context = each.__context__
        if isinstance(context, asyncio.CancelledError) and _is_timeout_of(context, each):
            context = context.__context__
        return [context, *members]

    return any(isinstance(each, asyncio.CancelledError) for each in _walk(error, links))


def _is_timeout_of(cancellation: BaseException, error: BaseException) -> bool:
    """A timeout of asyncio has its cancellation as the cause, but one of anyio has no cause."""
    if not isinstance(error, TimeoutError):
        return False
    modules = [frame.f_globals.get("__name__", "") for frame, _ in walk_tb(error.__traceback__)]
    is_from_anyio = any(name.startswith("anyio.") for name in modules[-1:])
    return cancellation is error.__cause__ or is_from_anyio


def _members(error: BaseException) -> Sequence[BaseException]:
    """By their attribute, because Python 3.10 has exception groups only from a library."""
    members = getattr(error, "exceptions", ())
    is_group = isinstance(members, (tuple, list))
    return [each for each in members if isinstance(each, BaseException)] if is_group else ()


def _walk(error: BaseException, links: _Links) -> Iterator[BaseException]:
    """A member that is raised again has its own group as context, so the links can form a cycle."""
    seen: set[int] = set()
    pending: list[BaseException | None] = [error]
    while pending:
        each = pending.pop()
        if each is not None and id(each) not in seen:
            seen.add(id(each))
            yield each
            pending.extend(links(each))
