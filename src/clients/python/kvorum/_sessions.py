"""Chooses the session for a blocking call.

Usually a client has one. A call gets another where that one's state could never move on:

- in a forked child, which has neither the parent's threads nor the right to its connections;
- while the interpreter shuts down, which stops daemon threads wherever they are;
- in a finalizer or signal handler that has interrupted a call on its own thread.
"""

import os
import sys
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, NamedTuple, ParamSpec, TypeVar

from ._io.blocking import BlockingRuntime, run_blocking
from ._session import Session
from ._settings import Settings

P = ParamSpec("P")
T = TypeVar("T")


class _Context(NamedTuple):
    process: int
    is_finalizing: bool
    depth: int


class Sessions:
    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._sessions: dict[_Context, tuple[Session, BlockingRuntime]] = {}
        self._closed_in_process: int | None = None

    def current(self) -> Session:
        session, _ = self._choose()
        return session

    def run(
        self,
        work: Callable[Concatenate[Session, P], Coroutine[Any, Any, T]],
        /,
        *args: P.args,
        **kwargs: P.kwargs,
    ) -> T:
        """Runs the work to its end on the calling thread."""
        session, runtime = self._choose()
        return runtime.run(lambda: work(session, *args, **kwargs))

    def close(self) -> None:
        self._closed_in_process = os.getpid()
        for context in self._own_contexts():
            session, runtime = self._sessions[context]
            if runtime.is_entered():
                run_blocking(session.close_from_handler())
            else:
                runtime.run(session.close)

    def discard(self) -> None:
        """Frees everything. A finalizer that is collected with the client can still make calls."""
        for context in self._own_contexts():
            session, _ = self._sessions.pop(context)
            session.stop()

    def _own_contexts(self) -> list[_Context]:
        return [
            context
            for context in self._sessions.copy()
            if context.process == os.getpid() and context.is_finalizing == sys.is_finalizing()
        ]

    def _choose(self) -> tuple[Session, BlockingRuntime]:
        context = _Context(os.getpid(), sys.is_finalizing(), depth=0)
        while True:
            session, runtime = self._sessions.get(context) or self._create(context)
            if not runtime.is_entered():
                return session, runtime
            context = context._replace(depth=context.depth + 1)

    def _create(self, context: _Context) -> tuple[Session, BlockingRuntime]:
        runtime = BlockingRuntime(self._settings)
        created = (Session(self._settings, runtime), runtime)
        session, runtime = self._sessions.setdefault(context, created)
        if self._closed_in_process == context.process:
            session.stop()
        elif session is created[0]:
            session.spare_renewer.start_if_needed()
        return session, runtime
