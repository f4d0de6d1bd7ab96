"""The rows of the mode ycsb, in the order in which a pattern runs them. ycsb/Workloads.java takes their arguments."""

import dataclasses
import fnmatch
from typing import Literal

CALLERS = 64
FEW_CALLERS = 8
# A table of YCSB has records of about this size. Larger values get so few keys that they take as much room.
RECORD_BYTES = 1000
FEWEST_KEYS = 8


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    workload: str
    callers: int
    arguments: dict[str, object] = dataclasses.field(default_factory=dict)
    # What the ratio compares: per_second, p50_ms or p99_ms.
    figure: str = "per_second"
    value_bytes: int = RECORD_BYTES
    # Each gets a ratio of its own in the last table.
    further_figures: tuple[str, ...] = ()
    # The member of etcd whose zone the client shares, if any. In Kvorum no node leads, so there it is the first.
    zone: Literal["leader", "follower"] | None = None

    def keys(self, most: int) -> int:
        return max(FEWEST_KEYS, min(most, most * RECORD_BYTES // self.value_bytes))

    def warm_ups(self) -> list["Row"]:
        """One caller would need many minutes to make code hot, so many callers go first."""
        many = dataclasses.replace(self, name=f"{self.name}-many", callers=CALLERS)
        return [many, self] if self.callers == 1 else [self]


def core(name: str, table: str, **properties: object) -> Row:
    """A workload that inserts or compares has a table of its own, because it changes what the others would find."""
    return Row(name, "ycsb", CALLERS, {f"ycsb.{key}": value for key, value in {"table": table, **properties}.items()})


def put_and_get(name: str, kind: str, value_bytes: int, callers: int = CALLERS, figure: str = "per_second") -> list[Row]:
    return [Row(f"{op}-{name}", op, callers, {"kind": kind}, figure, value_bytes) for op in ("put", "get")]


def steady(name: str, large_rate: int) -> Row:
    return Row(name, "steady", CALLERS, {"kind": "ASCII", "rate": 400, "large_rate": large_rate}, "p99_ms", 100)


ROWS = (
    core("a", "usertable", readproportion=0.5, updateproportion=0.5),
    core("b", "usertable", readproportion=0.95, updateproportion=0.05),
    core("c", "usertable", readproportion=1),
    core("d", "latest", readproportion=0.95, insertproportion=0.05, requestdistribution="latest"),
    core("e", "scanned", scanproportion=0.95, insertproportion=0.05),
    core("f", "usertable", readproportion=0.5, readmodifywriteproportion=0.5),
    core("a-cas", "compared", readproportion=0.5, updateproportion=0.5, writeallfields="false"),
    *put_and_get("100b", "ASCII", 100),
    *put_and_get("single", "ASCII", 100, callers=1, figure="p50_ms"),
    Row("cas-single", "cas", 1, {"writes": 4}, "p50_ms"),
    Row("cas-8", "cas", FEW_CALLERS, {"writes": 4}),
    Row("insert-8", "cas", FEW_CALLERS, {"writes": 1}),
    Row("counter-8", "counter", FEW_CALLERS),
    Row("counter-64", "counter", CALLERS),
    Row("rate-8", "rate", FEW_CALLERS),
    Row("rate-64", "rate", CALLERS),
    Row("lock-single", "free-lock", 1, figure="p50_ms"),
    Row("lock-8", "lock", FEW_CALLERS, {"hold_ms": 2, "rest_ms": 20}, further_figures=("p99_ms",)),
    Row("lock-32", "lock", 32, {"hold_ms": 2, "rest_ms": 20}, further_figures=("p99_ms",)),
    Row("lock-8-beside-try", "lock", FEW_CALLERS, {"hold_ms": 2, "rest_ms": 20, "try_rate": 20}),
    Row("watch-single", "watch", 1, figure="p50_ms"),
    steady("steady", large_rate=0),
    steady("steady-beside-1mb", large_rate=5),
    *put_and_get("1kb-json", "JSON", 1000),
    *put_and_get("10kb-binary", "BINARY", 10_000),
    *put_and_get("30kb-text", "SOURCE", 30_000),
    # Many large values at once would only queue for the same processors.
    *put_and_get("100kb-json", "JSON", 100_000, callers=16),
    *put_and_get("1mb-binary", "BINARY", 1_000_000, callers=4),
    # Last, because Kvorum's client remembers the near node for a while.
    Row("zone-follower", "get", FEW_CALLERS, {"kind": "ASCII"}, value_bytes=100, zone="follower"),
    Row("zone-leader", "get", FEW_CALLERS, {"kind": "ASCII"}, value_bytes=100, zone="leader"),
)


def matching(patterns: list[str]) -> list[Row]:
    """In the order of the patterns, so that two rows can take turns."""
    return [row for pattern in patterns for row in ROWS if fnmatch.fnmatchcase(row.name, pattern)]
