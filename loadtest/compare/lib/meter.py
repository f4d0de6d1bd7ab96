"""The processor time of an operation, up to the end of the background work that it causes."""

import contextlib
import dataclasses
import http.client
import resource
import time
import types
from collections.abc import Callable, Hashable
from typing import Any

import builds
from machine import Failure, Server

POLL_SECONDS = 0.25
WINDOW_SECONDS = 2
# Longer than the ten seconds that a node waits before anti-entropy and cleanup.
QUIET_SECONDS = 15
PROGRESS_SECONDS = 30
# The time of a compiler thread that has ended could not be told from that of the work.
KEEP_COMPILERS = "-XX:-UseDynamicNumberOfCompilerThreads"


@dataclasses.dataclass(frozen=True)
class Reading:
    """Seconds since a meter began. `compilers` is the part of `nodes` and `command` that went to JIT compilers."""

    wall: float
    nodes: float
    command: float
    compilers: float

    def minus(self, earlier: "Reading") -> "Reading":
        return Reading(*(now - then for now, then in zip(dataclasses.astuple(self), dataclasses.astuple(earlier), strict=True)))

    def figures(self, done_seconds: float) -> dict[str, Any]:
        return {
            "cpu_seconds": self.nodes + self.command,
            "command_cpu_seconds": self.command,
            "compiler_cpu_seconds": self.compilers,
            "done_seconds": done_seconds,
            "rest_seconds": self.wall,
        }


def children_seconds() -> float:
    """Of the children that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def usage_of(server: Server) -> tuple[float, float]:
    """All its processor seconds, and those of its compilers."""
    one = types.SimpleNamespace(servers=[server])
    return builds.all_seconds(one), builds.compiling_seconds(one)


class Meter:
    """
    Measures from its creation on. A server that the subject starts later counts with all its time.

    A wait has no deadline. It fails when `progress` has returned nothing new for `patience` seconds.
    """

    def __init__(self, subject: Any, progress: Callable[[], Hashable], patience: float) -> None:
        self.subject = subject
        self.progress = progress
        self.patience = patience
        self.first = {server: usage_of(server) for server in subject.servers}
        self.last = dict(self.first)
        self.command_seconds = self.command_compilers = 0.0
        self.seen: set[Hashable] = set()
        self.began = self.looked = self.advanced = time.monotonic()

    def read(self) -> Reading:
        """Call this before stopping a server, whose time could not be read afterwards."""
        self.last.update({server: usage_of(server) for server in self.subject.servers})
        nodes, compilers = (sum(used[i] for used in self.last.values()) - sum(used[i] for used in self.first.values()) for i in (0, 1))
        return Reading(time.monotonic() - self.began, nodes, self.command_seconds, compilers + self.command_compilers)

    def pause(self, seconds: float, what: str) -> None:
        time.sleep(seconds)
        if not all(server.running() for server in self.subject.servers):
            raise Failure(f"a node ended during the wait for {what}")
        now = time.monotonic()
        if now - self.looked < PROGRESS_SECONDS:
            return
        self.looked = now
        with contextlib.suppress(OSError, http.client.HTTPException):
            state = self.progress()
            if state not in self.seen:
                self.seen.add(state)
                self.advanced = now
        if now - self.advanced > self.patience:
            raise Failure(f"{self.subject.name} made no progress for {self.patience:.0f} s during the wait for {what}")

    def until(self, what: str, done: Callable[[], bool]) -> float:
        """Returns the seconds since the meter began. A node that does not answer is not done."""
        while True:
            with contextlib.suppress(OSError, http.client.HTTPException):
                if done():
                    return time.monotonic() - self.began
            self.pause(POLL_SECONDS, what)

    def run(self, command: Server) -> float:
        """Runs a command to its end, and returns the seconds since the meter began."""
        before, compilers = children_seconds(), 0.0
        self.subject.stage.start(command)
        while command.running():
            with contextlib.suppress(OSError):
                compilers = max(compilers, usage_of(command)[1])
            self.pause(POLL_SECONDS, command.name)
        status = command.stop()
        if status != 0:
            raise Failure(f"{command.name} ended with status {status}:\n{command.end_of_log()}")
        self.command_seconds += children_seconds() - before
        self.command_compilers += compilers
        return time.monotonic() - self.began

    def until_rest(self, pending: Callable[[], str], idle_cores: float) -> Reading:
        """
        Waits until no server has used more than `idle_cores` for a while, and `pending` names no work. Returns the reading at the start
        of that while. Only idle servers are asked, because the answer costs them time too.
        """
        end, work = self.read(), ""
        while True:
            opened, before = self.read(), dict(self.last)
            self.pause(WINDOW_SECONDS, work or "the nodes to rest")
            now = self.read()
            used = (self.last[server][0] - self.last[server][1] - (total - compilers) for server, (total, compilers) in before.items())
            if max(used) > idle_cores * (now.wall - opened.wall):
                end = now
                continue
            earlier, work = work, pending()
            if earlier or work:
                end = now
            elif now.wall - end.wall >= QUIET_SECONDS:
                return end
