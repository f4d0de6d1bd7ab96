"""Daemon threads, and name lookups on them.

A shared executor would not do: the application can fill it, and it delays the process's exit.
"""

# The socket and ssl modules load this codec lazily, which can hang after a fork and fails at exit.
import encodings.idna  # noqa: F401
import ipaddress
import socket
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from typing import Any, TypeVar

from .._endpoints import Endpoint
from .._mutex import WITH_CAN_LEAK_LOCKS

T = TypeVar("T")

Address = tuple[socket.AddressFamily, tuple[Any, ...]]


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


def resolve(endpoint: Endpoint) -> Future[list[Address]]:
    def look_up() -> list[Address]:
        found = socket.getaddrinfo(endpoint.host.encode(), endpoint.port, type=socket.SOCK_STREAM)
        ranks = {address: rank for rank, address in enumerate(endpoint.failed_addresses)}
        found = sorted(found, key=lambda each: ranks.get(str(each[-1][0]), -1))
        return [(family, address) for family, _, _, _, address in found]

    try:
        version = ipaddress.ip_address(endpoint.host).version
    except ValueError:
        return call_in_thread(look_up, name="kvorum-resolver")
    family = socket.AF_INET if version == 4 else socket.AF_INET6
    literal: Future[list[Address]] = Future()
    literal.set_result([(family, (endpoint.host, endpoint.port))])
    return literal
