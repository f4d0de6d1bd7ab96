"""Renews the locks that can get no thread of their own.

Python 3.12.0 to 3.12.2 start no thread once the main thread has ended, although others may run on
for days. So there a blocking client starts one in advance.
"""

import sys
from collections.abc import Awaitable, Callable

from ._runtime import Condition
from ._transport import Transport

_IS_NEEDED = (3, 12) <= sys.version_info < (3, 12, 3)
_CHECK_INTERVAL = 0.05

# Renews a lease if that is due, and returns whether it is still held.
Step = Callable[[], Awaitable[bool]]


class SpareRenewer:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._steps: set[Step] = set()
        self._changed = Condition(transport.runtime)
        self._is_running = False

    def start_if_needed(self) -> None:
        if _IS_NEEDED:
            self._transport.stop_listeners.add(self._changed.notify_all)
            self._is_running = self._transport.runtime.spawn(self._run, name="kvorum-spare")

    def add(self, step: Step) -> bool:
        """Returns False if there is no spare thread."""
        if self._is_running:
            self._steps.add(step)
            self._changed.notify_all()
        return self._is_running

    async def _run(self) -> None:
        while True:
            await self._changed.wait_for(lambda: self._steps or self._transport.is_stopped)
            if not self._steps:
                return
            self._steps -= {step for step in self._steps.copy() if not await step()}
            await self._transport.runtime.sleep(_CHECK_INTERVAL)
