"""Daemon threads.

A shared executor would not do: the application can fill it, and it delays the process's exit.
"""

import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from typing import TypeVar

from .._mutex import WITH_CAN_LEAK_LOCKS

T = TypeVar("T")


def start_thread(function: Callable[[], object], *, name: str) -> threading.Thread | None:
    """Returns None if the interpreter is exiting, or has too many threads."""
    if sys.is_finalizing():
        return None
    thread = threading.Thread(target=function, name=name, daemon=True)
    try:
        thread.start()
    except RuntimeError as error:
        if "new thread" not in str(error):
            raise
        return None
    except BaseException:
        if WITH_CAN_LEAK_LOCKS:
            # Thread.start() takes this reentrant lock, without which no thread can start or end.
            with suppress(RuntimeError, KeyError):
                vars(threading)["_active_limbo_lock"].release()
        raise
    return thread


def call_in_thread(function: Callable[[], T], *, name: str) -> Future[T]:
    """Falls back to the calling thread if no other can be started."""

    def run() -> None:
        try:
            future.set_result(function())
        except Exception as error:
            future.set_exception(error)

    future: Future[T] = Future()
    future.set_running_or_notify_cancel()
    if not start_thread(run, name=name):
        run()
    return future
