"""A reentrant lock that a signal handler's exception cannot leave locked.

Python 3.14 can run a handler between a built-in `__enter__` and its `with` block, and then never
calls `__exit__` (CPython's bug 148874). It runs none after an `__enter__` written in Python.

From 3.13 on, some jumps back to a loop's start fall outside the enclosing `with` or `try`, and
handlers run there. That concerns loops and comprehensions that end in an `if`, and on 3.13 `while`
with a condition. None may stand directly in a block that cleans up, which a test checks.
"""

import _thread
import sys
import threading
from contextlib import AbstractContextManager
from typing import Any

_NativeLock: Any = _thread.RLock
WITH_CAN_LEAK_LOCKS = sys.version_info >= (3, 14) and hasattr(_NativeLock, "_recursion_count")


class _GuardedLock(_NativeLock):  # type: ignore[misc]
    def __enter__(self) -> None:
        depth = self._recursion_count()
        try:
            self.acquire()
        except BaseException:
            if self._recursion_count() > depth:
                self.release()
            raise


def create_mutex() -> AbstractContextManager[object, None]:
    lock = threading.RLock()
    # gevent substitutes a lock for greenlets, which must stay.
    return _GuardedLock() if WITH_CAN_LEAK_LOCKS and type(lock) is _NativeLock else lock
