"""What AsyncKvorum returns for a lock, watch or mirror that has yet to be opened."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Generator
from typing import Any, Generic, TypeVar

from ._events import WatchEvent
from ._lock import AsyncFencedLock
from ._mirror import Mirror
from ._watch import AsyncWatch

R = TypeVar("R", AsyncFencedLock, AsyncWatch, Mirror)


class Opening(Generic[R]):
    """Each `await` or `async with` opens a resource of its own, so tasks can share this object."""

    def __init__(self, open_resource: Callable[[], Awaitable[R]]) -> None:
        self._open: Callable[[], Awaitable[R]] = open_resource
        self._entered: list[tuple[object, R]] = []

    def __await__(self) -> Generator[Any, None, R]:
        return self._open().__await__()

    async def __aenter__(self) -> R:
        resource = await self._open()
        await resource.__aenter__()
        self._entered.append((asyncio.current_task(), resource))
        return resource

    async def __aexit__(self, *exc_info: object) -> None:
        current = asyncio.current_task()
        own = [index for index, (task, _) in enumerate(self._entered) if task is current]
        # Another task may finish a generator. It gets the oldest, which is nobody's successor.
        _, resource = self._entered.pop(own[-1] if own else 0)
        await resource.__aexit__(*exc_info)


class OpeningWatch(Opening[AsyncWatch]):
    async def __aiter__(self) -> AsyncIterator[WatchEvent]:
        async with await self as watch:
            while event := await anext(watch, None):
                yield event
