"""Limits the memory or the processor time of servers, as a container does."""

import contextlib
import itertools
import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from machine import Failure

CGROUPS = Path("/sys/fs/cgroup")
NUMBERS = itertools.count(1)
# The default of Docker and Kubernetes.
PERIOD_MICROS = 100_000


class Cgroup:
    """A cgroup of version 1 or 2."""

    def __init__(self, controller: str) -> None:
        own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
        hierarchy = next((names for names in own if controller in names.split(",")), "")
        self.is_v1 = bool(hierarchy)
        self.own = CGROUPS / hierarchy / own.get(hierarchy, "").lstrip("/")
        # In version 2 a cgroup that holds processes, as ours does, can give no limits to its children.
        parent = self.own if self.is_v1 or self.own == CGROUPS else self.own.parent
        self.path = parent / f"kvorum-compare-{os.getpid()}-{next(NUMBERS)}"

    def around(self, command: list[Any]) -> list[Any]:
        """The same command, started inside this cgroup."""
        return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', self.path / "cgroup.procs", *command]

    def limit_memory(self, size: int) -> None:
        """Also forbids swap."""
        limit, swap = ("limit_in_bytes", "swappiness") if self.is_v1 else ("max", "swap.max")
        (self.path / f"memory.{limit}").write_text(str(size))
        if (self.path / f"memory.{swap}").exists():
            (self.path / f"memory.{swap}").write_text("0")

    def limit_cpu(self, percent: int) -> None:
        quota = PERIOD_MICROS * percent // 100
        files = {"cfs_period_us": PERIOD_MICROS, "cfs_quota_us": quota} if self.is_v1 else {"max": f"{quota} {PERIOD_MICROS}"}
        for name, value in files.items():
            (self.path / f"cpu.{name}").write_text(str(value))

    def kills(self) -> int:
        """Processes that the kernel ended because the limit was reached."""
        events = self.path / ("memory.oom_control" if self.is_v1 else "memory.events")
        return int(dict(line.split() for line in events.read_text().splitlines()).get("oom_kill", 0))


@contextlib.contextmanager
def created(controller: str, limit: Callable[[Cgroup], None]) -> Iterator[Cgroup]:
    cgroup = Cgroup(controller)
    with contextlib.ExitStack() as made:
        try:
            cgroup.path.mkdir()
            made.callback(cgroup.path.rmdir)
            limit(cgroup)
        except OSError as cause:
            raise Failure(
                f"this mode needs a cgroup with a {controller} limit, and cannot make one ({cause}): "
                "run it as root outside a container, or by systemd-run --user --scope"
            ) from cause
        yield cgroup


def limited(mib: int) -> contextlib.AbstractContextManager[Cgroup]:
    return created("memory", lambda cgroup: cgroup.limit_memory(mib << 20))


@contextlib.contextmanager
def throttled(pid: int, percent: int) -> Iterator[None]:
    """Gives a running process this share of one processor. It runs on after the block, unless it has ended."""
    with created("cpu", lambda cgroup: cgroup.limit_cpu(percent)) as cgroup:
        (cgroup.path / "cgroup.procs").write_text(str(pid))
        try:
            yield
        finally:
            with contextlib.suppress(ProcessLookupError):
                (cgroup.own / "cgroup.procs").write_text(str(pid))
