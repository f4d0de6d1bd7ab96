"""The queues in which a client's calls wait for each other."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager


class Turn:
    """A place in a queue, for one member or for several that may run together."""

    def __init__(self, shared: bool) -> None:
        self.shared = shared
        self.members: set[object] = set()
        self.ready: asyncio.Future[None] = asyncio.get_running_loop().create_future()


class Queues:
    """A queue for each key, in which the first `width` turns run."""

    def __init__(self, width: int = 1) -> None:
        self._width = width
        self._queues: dict[str, list[Turn]] = {}

    def join(self, key: str, member: object, shared: bool = False) -> Turn:
        queue = self._queues.setdefault(key, [])
        if not (shared and queue and queue[-1].shared):
            queue.append(Turn(shared))
            if len(queue) <= self._width:
                queue[-1].ready.set_result(None)
        queue[-1].members.add(member)
        return queue[-1]

    def leave(self, key: str, member: object, turn: Turn) -> None:
        if member not in turn.members:
            return
        turn.members.remove(member)
        if not turn.members:
            queue = self._queues[key]
            queue.remove(turn)
            if not queue:
                del self._queues[key]
            elif len(queue) >= self._width and not queue[self._width - 1].ready.done():
                queue[self._width - 1].ready.set_result(None)

    @asynccontextmanager
    async def turn(self, key: str, patience: float, longest: float | None = None) -> AsyncIterator[bool]:
        """Waits for a turn, and says whether it came in time. After `longest` seconds, the next turn begins although this one goes on."""
        turn = self.join(key, member := object())
        try:
            if not turn.ready.done():
                await asyncio.wait([turn.ready], timeout=patience)
            if longest:
                asyncio.get_running_loop().call_later(longest, self.leave, key, member, turn)
            yield turn.ready.done()
        finally:
            self.leave(key, member, turn)
