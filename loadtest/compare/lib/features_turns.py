"""Times one row of the mode features, in which the builds of Kvorum and the other store take turns."""

import dataclasses
import time
from typing import Any

from features_callers import Caller, CallFailed
from features_rows import Row
from features_stores import Store
from meter import usage_of
from settling import await_idle


@dataclasses.dataclass(eq=False)
class Side:
    """A store's part in a row, and its figures so far. After a failure it has no more turns."""

    row: Row
    store: Store
    caller: Caller
    value_file: str
    rounds: list[dict[str, float]] = dataclasses.field(default_factory=list)
    failure: str | None = None

    def warm_up(self, seconds: float) -> None:
        """Makes at least one call."""
        began = time.monotonic()
        self.turn(seconds)
        while self.row.feature.needs.is_used_up() and not self.failure and time.monotonic() - began < seconds:
            self.turn(seconds)

    def measure(self, seconds: float) -> None:
        # Reading a node's metrics takes longer than many calls, and the number of requests hardly varies.
        if figures := self.turn(seconds, counts_requests=not self.rounds):
            self.rounds.append(figures)

    def turn(self, seconds: float, counts_requests: bool = False) -> dict[str, float] | None:
        if self.failure:
            return None
        feature = self.row.feature
        arguments = {"call": feature.call or feature.name, "kind": feature.kind, "file": self.value_file, **self.store.provide(self.row)}
        try:
            self.caller.ask(prepare=arguments)
            requests = self.store.requests() if counts_requests else None
            figures = self.timed(0 if feature.needs.is_used_up() else seconds)
        except CallFailed as failure:
            self.failure = str(failure)
            # The nodes may go on with what their caller has given up.
            await_idle(self.store.subject.servers)
            return None
        if requests is not None:
            figures["requests"] = ((self.store.requests() or 0) - requests) / figures["calls"]
        return figures

    def timed(self, seconds: float) -> dict[str, float]:
        """Processor times are those of one call, without the JIT compilers. A caller that embeds a node counts as that node."""
        nodes = self.store.subject.servers
        before = {process: usage_of(process) for process in (*nodes, self.caller)}
        answer = self.caller.ask(seconds=seconds)
        used = {process: [now - then for now, then in zip(usage_of(process), earlier, strict=True)] for process, earlier in before.items()}
        working = {process: total - compilers for process, (total, compilers) in used.items()}
        of_nodes = sum(working[node] for node in nodes)
        of_caller = sum(working.values()) - of_nodes + answer.get("children_seconds", 0)
        total, compilers = map(sum, zip(*used.values(), strict=True))
        return {
            "calls": answer["calls"],
            "ms": 1000 * answer["median_seconds"],
            "caller_ms": 1000 * of_caller / answer["calls"],
            "nodes_ms": 1000 * of_nodes / answer["calls"],
            "compiling_percent": 100 * compilers / total,
        }

    def result(self) -> dict[str, Any]:
        return {"store": self.store.name, "rounds": [] if self.failure else self.rounds, "failure": self.failure}


def in_turns(sides: list[Side], rounds: int, seconds: float) -> None:
    """The sides also take turns in being the first."""
    for number in range(rounds):
        first = number % len(sides)
        for side in sides[first:] + sides[:first]:
            side.measure(seconds)
