"""What the mode features measures: each feature, the interfaces that have it, and the rows of the main table."""

import dataclasses
import enum
import fnmatch
from typing import Any

CLIENTS = ("python", "asyncio", "javascript", "java", "vertx", "bus")
WITH_HTTP = (*CLIENTS, "http")
EVERYWHERE = (*WITH_HTTP, "cli")
FRAMEWORKS = ("express", "django")
INTERFACES = (*EVERYWHERE, "java-jar", *FRAMEWORKS)
MAIN = "main"
# Bytes of each value in the rows whose size is a number of keys.
SMALL_BYTES = 100


class Size(enum.Enum):
    """What the size of a row counts."""

    NOTHING = ""
    BYTES = "bytes"
    KEYS = "keys"
    ITEMS = "items"


class Needs(enum.Enum):
    """What a store must hold before a call."""

    NOTHING = enum.auto()
    VALUE = enum.auto()
    KEYS = enum.auto()
    KEYS_TO_DELETE = enum.auto()
    UNWATCHED_KEYS = enum.auto()
    # The keys of the next first watch, for a call that does not watch them.
    SAME_KEYS = enum.auto()
    DELETED_KEYS = enum.auto()

    def is_used_up(self) -> bool:
        """Whether a call cannot be repeated, so that a round has only one."""
        return self in (Needs.KEYS_TO_DELETE, Needs.UNWATCHED_KEYS)


class Beside(enum.Enum):
    """What a feature is compared with."""

    # Valkey, but etcd for the command line, whose own is closer to Kvorum's.
    USUAL = enum.auto()
    VALKEY = enum.auto()
    # The processor time that the same nodes take to list the values.
    OWN_LIST = enum.auto()
    # Only whether it succeeds, and so it is tried once.
    NOTHING = enum.auto()


@dataclasses.dataclass(frozen=True)
class Feature:
    """`call` is its name in the callers, where that differs. `kind` is one of features_values.KINDS."""

    name: str
    interfaces: tuple[str, ...]
    size: Size = Size.NOTHING
    needs: Needs = Needs.NOTHING
    call: str = ""
    kind: str = "text"
    beside: Beside = Beside.USUAL


def of_kinds(call: str, interfaces: tuple[str, ...], needs: Needs, *kinds: str) -> list[Feature]:
    return [Feature(f"{call}-{kind}", interfaces, Size.BYTES, needs, call, kind) for kind in kinds]


FEATURES = {
    feature.name: feature
    for feature in (
        *of_kinds("put", EVERYWHERE, Needs.NOTHING, "text"),
        *of_kinds("put", WITH_HTTP, Needs.NOTHING, "utf8", "json", "floats", "bytes"),
        *of_kinds("get", (*EVERYWHERE, "java-jar"), Needs.VALUE, "text"),
        *of_kinds("get", WITH_HTTP, Needs.VALUE, "utf8", "json", "floats", "bytes"),
        *of_kinds("update", CLIENTS, Needs.VALUE, "json", "prices", "floats"),
        Feature("put-concurrently", ("asyncio", "javascript"), Size.BYTES),
        Feature("get-concurrently", ("asyncio", "javascript"), Size.BYTES),
        Feature("take", CLIENTS, Size.BYTES),
        Feature("once", CLIENTS, Size.BYTES, kind="json"),
        Feature("watch-event", CLIENTS, Size.BYTES, kind="json"),
        Feature("mirror-read", CLIENTS, Size.BYTES, Needs.VALUE, kind="json"),
        Feature("add", EVERYWHERE, beside=Beside.VALKEY),
        Feature("rate-limit", EVERYWHERE, beside=Beside.VALKEY),
        Feature("lock", (*CLIENTS, "cli")),
        Feature("lock-detach", CLIENTS),
        Feature("session-read", FRAMEWORKS, Size.BYTES, kind="json"),
        Feature("session-change", FRAMEWORKS, Size.BYTES, kind="json"),
        Feature("cache-get", ("django",), Size.BYTES, kind="json"),
        Feature("cache-set", ("django",), Size.BYTES, kind="json"),
        Feature("cache-incr", ("django",)),
        Feature("limit-request", ("express",)),
        Feature("put-many", WITH_HTTP, Size.ITEMS),
        Feature("get-many", WITH_HTTP, Size.ITEMS, Needs.KEYS),
        Feature("add-many", WITH_HTTP, Size.ITEMS),
        Feature("keys", EVERYWHERE, Size.KEYS, Needs.KEYS),
        Feature("keys-after-deletes", WITH_HTTP, Size.KEYS, Needs.DELETED_KEYS, "keys"),
        Feature("entries", EVERYWHERE, Size.KEYS, Needs.KEYS),
        Feature("count", ("java", "vertx", "bus", "http", "cli"), Size.KEYS, Needs.KEYS),
        Feature("delete-prefix", (*CLIENTS, "cli"), Size.KEYS, Needs.KEYS_TO_DELETE),
        Feature("mirror", CLIENTS, Size.KEYS, Needs.KEYS),
        Feature("first-mirror", CLIENTS, Size.KEYS, Needs.UNWATCHED_KEYS, "mirror"),
        Feature("first-watch", WITH_HTTP, Size.KEYS, Needs.UNWATCHED_KEYS, "watch"),
        Feature("first-watch-cpu", ("http",), Size.KEYS, Needs.UNWATCHED_KEYS, "watch-a-while", beside=Beside.OWN_LIST),
        Feature("first-watch-opens", EVERYWHERE, Size.KEYS, Needs.UNWATCHED_KEYS, "watch", beside=Beside.NOTHING),
        Feature("export", ("cli",), Size.KEYS, Needs.KEYS),
        Feature("backup", ("cli",), Size.KEYS, Needs.KEYS),
        Feature("import", ("cli",), Size.KEYS, Needs.KEYS, beside=Beside.VALKEY),
        Feature("restore", ("cli",), Size.KEYS, Needs.KEYS, beside=Beside.VALKEY),
    )
}


@dataclasses.dataclass(frozen=True)
class Row:
    feature: Feature
    size: int
    interface: str
    nodes: int

    @property
    def name(self) -> str:
        return f"{self.feature.name}, {self.size:,} {self.feature.size.value}" if self.size else self.feature.name

    @property
    def value_bytes(self) -> int:
        return self.size if self.feature.size is Size.BYTES else SMALL_BYTES

    @property
    def count(self) -> int:
        return self.size if self.feature.size in (Size.KEYS, Size.ITEMS) else 0

    def is_beside_etcd(self) -> bool:
        return self.feature.beside is Beside.USUAL and self.interface in ("cli", "java-jar")


def through(name: str, size: int, *interfaces: str, nodes: int = 1) -> list[Row]:
    return [Row(FEATURES[name], size, interface, nodes) for interface in interfaces]


MAIN_ROWS = (
    *through("add-many", 1000, "python", "javascript", "java"),
    *through("update-json", 100_000, "python", "javascript"),
    *through("update-prices", 100_000, "python", "javascript"),
    *through("get-bytes", 1_000_000, "python", "javascript"),
    *through("get-floats", 100_000, "javascript"),
    *through("mirror-read", 100_000, "python"),
    *through("get-many", 1000, "python", "javascript", "java", "bus"),
    *through("delete-prefix", 10_000, "python", "javascript", "java", "cli"),
    *through("session-read", 1000, *FRAMEWORKS),
    *through("session-change", 1000, *FRAMEWORKS),
    *through("cache-get", 1000, "django"),
    *through("cache-set", 1000, "django"),
    *through("cache-incr", 0, "django"),
    *through("limit-request", 0, "express"),
    *through("first-watch-cpu", 100_000, "http", nodes=3),
    *through("first-watch-opens", 200_000, "python", "asyncio", "javascript", "java", "vertx", "bus", "cli", nodes=3),
)


def chosen(options: Any) -> list[Row]:
    sizes = {Size.NOTHING: [0], Size.BYTES: options.sizes, Size.KEYS: options.counts, Size.ITEMS: options.items}
    named = [
        Row(feature, size, interface, options.nodes)
        for name, feature in FEATURES.items()
        if any(fnmatch.fnmatch(name, pattern) for pattern in options.only)
        for size in sizes[feature.size]
        for interface in feature.interfaces
    ]
    rows = dict.fromkeys([*(MAIN_ROWS if MAIN in options.only else ()), *named])
    return [row for row in rows if row.interface in options.interfaces]
