"""The time of each feature through each interface, beside Valkey or etcd, and beside other builds with their own clients."""

import dataclasses
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import features_rows
from features_callers import CALLERS, Build, Callers, Embedded, Workshop
from features_rows import FEATURES, INTERFACES, MAIN, Beside, Needs, Row
from features_stores import EtcdStore, KvorumStore, Store, ValkeyStore
from features_tables import failures, show_all, show_row
from features_turns import Side, in_turns
from machine import Failure
from report import progress
from subjects import Etcd1, Etcd3, Kvorum, Redis, Valkey

ROOT = Path(__file__).resolve().parents[3]
DEFAULTS = {
    "only": [MAIN],
    "interfaces": list(INTERFACES),
    "sizes": [100, 100_000],
    "counts": [10_000],
    "items": [1000],
    "nodes": 1,
    "engines": ["memory"],
    "rounds": 5,
    "round_ms": 150,
    "warmup_ms": 1500,
}
QUICK = {"only": ["*"], "sizes": [1000], "counts": [20], "items": [20], "round_ms": 1, "warmup_ms": 1}
# With less, limits.watchBytes would be cut below its default.
JAVA_OPTS = ["-Xmx4g"]


@dataclasses.dataclass(frozen=True)
class Cluster:
    """The rows of one shape of cluster share a start of the stores."""

    nodes: int
    engine: str
    is_embedded: bool


@dataclasses.dataclass(frozen=True)
class Contest:
    """For each build its side of a row, and the side that it is compared with."""

    row: Row
    pairs: list[tuple[Side, Side | None]]

    def sides(self) -> list[Side]:
        return list(dict.fromkeys(side for pair in self.pairs for side in pair if side))


def checkout_of(jar: Path) -> Path:
    return jar.parent.parent


def run(context: Any) -> None:
    options = context.options
    baselines = [Build(f"baseline-{number}", jar, checkout_of(jar)) for number, jar in enumerate(options.baseline or [], 1)]
    builds = [Build("kvorum", options.jar, ROOT), *baselines]
    clusters: dict[Cluster, list[Row]] = {}
    for engine in options.engines:
        for row in features_rows.chosen(options):
            clusters.setdefault(Cluster(row.nodes, engine, row.interface == "bus"), []).append(row)
    results: list[dict[str, Any]] = []
    with tempfile.TemporaryDirectory(prefix="callers-", dir=options.data) as directory:
        workshop = Workshop(Path(directory), options.features, builds)
        for cluster, rows in clusters.items():
            for result in measure(context, workshop, cluster, rows):
                results.append(result)
                context.save({"rows": results})
                show_row(result)
    show_all(results)
    if any(store not in [baseline.name for baseline in baselines] for result in results for store in failures(result)):
        raise Failure("some calls failed, as the lines below the tables say")


def measure(context: Any, workshop: Workshop, cluster: Cluster, rows: list[Row]) -> Iterator[dict[str, Any]]:
    options = context.options
    valkey = Valkey if shutil.which("valkey-server") else Redis
    etcd = [Etcd3 if cluster.nodes == 3 else Etcd1] if any(row.is_beside_etcd() for row in rows) else []
    kinds = [*(kind_of(build, cluster, workshop) for build in workshop.builds), valkey, *etcd]
    with context.started_together(kinds, java_opts=JAVA_OPTS) as subjects:
        stores = [store_of(subject) for subject in subjects]
        subjects[len(workshop.builds)].cli("FUNCTION", "LOAD", (CALLERS / "functions.lua").read_text())
        callers = Callers(context.stage, workshop)
        contests = [contest_of(row, stores, callers) for row in rows]
        # All rows warm up before any is measured: a later one would make the compilers discard what they had compiled.
        for contest in contests:
            warm_up(contest, options)
        for contest in contests:
            row = contest.row
            in_turns(contest.sides(), 1 if row.feature.beside is Beside.NOTHING else options.rounds, options.round_ms / 1000)
            yield {
                "row": row.name,
                "interface": row.interface,
                "nodes": cluster.nodes,
                "engine": cluster.engine,
                "figure": "nodes_ms" if row.feature.beside is Beside.OWN_LIST else "ms",
                "builds": [{**ours.result(), "other": other and other.result()} for ours, other in contest.pairs],
            }


def kind_of(build: Build, cluster: Cluster, workshop: Workshop) -> type:
    node = {"name": build.name, "prefix": f"{build.name}-", "jar": build.jar, "nodes": cluster.nodes}
    engine = {"engine": cluster.engine, "settings": [f"storage.engine={cluster.engine}"]}
    return type("Measured", (Embedded if cluster.is_embedded else Kvorum,), {**node, **engine, "source": build, "workshop": workshop})


def store_of(subject: Any) -> Store:
    return (KvorumStore if isinstance(subject, Kvorum) else ValkeyStore if isinstance(subject, Redis) else EtcdStore)(subject)


def contest_of(row: Row, stores: list[Store], callers: Callers) -> Contest:
    def side(store: Store, of: Row = row) -> Side:
        return Side(of, store, callers.of(store, row.interface), callers.workshop.value_file(row))

    ours = [side(store) for store in stores if isinstance(store, KvorumStore)]
    if row.feature.beside is Beside.NOTHING:
        return Contest(row, [(each, None) for each in ours])
    if row.feature.beside is Beside.OWN_LIST:
        listing = dataclasses.replace(row, feature=dataclasses.replace(FEATURES["entries"], needs=Needs.SAME_KEYS))
        return Contest(row, [(each, side(each.store, listing)) for each in ours])
    other = side(next(store for store in stores if isinstance(store, EtcdStore if row.is_beside_etcd() else ValkeyStore)))
    return Contest(row, [(each, other) for each in ours])


def warm_up(contest: Contest, options: Any) -> None:
    row = contest.row
    if row.feature.beside is Beside.NOTHING:
        return
    progress(f"warming up with {row.name} through {row.interface}")
    for side in contest.sides():
        has_compiler = isinstance(side.store, KvorumStore) or row.interface in ("javascript", "express", "java", "vertx", "bus")
        side.warm_up(options.warmup_ms / 1000 if has_compiler else 0)
