"""The tables of the mode features. A ratio is Kvorum's time over the other side's, so above 1 Kvorum is slower."""

import statistics
from typing import Any

from report import figure, progress, table

Json = dict[str, Any]
ROW_HEADERS = ["row", "interface", "cluster"]


def precise(number: float | None) -> str:
    """Local reads take microseconds, which two decimals would show as zero."""
    return figure(number) if number is None or number == 0 or number >= 0.1 else f"{number:.2g}"


def ranked(ours: Json, other: Json | None, name: str) -> list[tuple[float, int]]:
    """The ratio and the number of each round, the lowest ratio first. A side that failed has no rounds."""
    pairs = zip(ours["rounds"], other["rounds"] if other else [], strict=False)
    return sorted((mine[name] / theirs[name], number) for number, (mine, theirs) in enumerate(pairs))


def median_ratio(ratios: list[tuple[float, int]]) -> tuple[float, int]:
    """Of two middle rounds the worse one counts."""
    return statistics.median_high(ratios) if ratios else (0, 0)


def ratio_text(ratios: list[tuple[float, int]]) -> str:
    return f"{precise(median_ratio(ratios)[0])} ({precise(ratios[0][0])} to {precise(ratios[-1][0])})" if ratios else "-"


class Cell:
    """One build in one row. Its figures are those of the round with the median ratio, so that they divide."""

    def __init__(self, result: Json, build: int) -> None:
        ours = result["builds"][build]
        other = ours["other"]
        self.ratios = ranked(ours, other, result["figure"])
        self.ratio, number = median_ratio(self.ratios)
        self.round: Json = ours["rounds"][number] if ours["rounds"] else {}
        self.time = "no figure" if ours["failure"] else precise(self.round[result["figure"]])
        self.requests = precise(ours["rounds"][0].get("requests") if ours["rounds"] else None)
        self.other = "-"
        if other and other["rounds"]:
            name = "list" if other["store"] == ours["store"] else other["store"]
            self.other = f"{name} {precise(other['rounds'][number][result['figure']])}"


def row_of(result: Json) -> list[str]:
    return [result["row"], result["interface"], f"{result['nodes']}, {result['engine']}"]


def failures(result: Json) -> dict[str, str]:
    """By the name of the store."""
    return {side["store"]: side["failure"] for build in result["builds"] for side in (build, build["other"]) if side and side["failure"]}


def show_row(result: Json) -> None:
    cells = {build["store"]: Cell(result, number) for number, build in enumerate(result["builds"])}
    told = "; ".join(f"{name}: ms {cell.time}, ratio {ratio_text(cell.ratios)}" for name, cell in cells.items())
    progress(f"{result['row']} through {result['interface']}: {told}")


def show_all(results: list[Json]) -> None:
    names = [build["store"] for build in results[0]["builds"]]
    for build, name in enumerate(names):
        show_build(results, build, name)
    for baseline, name in enumerate(names[1:], 1):
        show_change(results, baseline, name)
    for result in results:
        for store, failure in failures(result).items():
            print(f"\n{store} failed in {result['row']} through {result['interface']}: {failure}")


def show_build(results: list[Json], build: int, name: str) -> None:
    lines = []
    for result in sorted(results, key=lambda result: -Cell(result, build).ratio):
        cell = Cell(result, build)
        costs = [precise(cell.round.get(cost)) for cost in ("caller_ms", "nodes_ms", "compiling_percent")]
        lines.append([*row_of(result), cell.time, cell.other, ratio_text(cell.ratios), cell.requests, *costs])
    headers = [*ROW_HEADERS, "ms", "other's", "ratio", "requests", "caller's CPU ms", "nodes' CPU ms", "compiling %"]
    table(f"{name}, the worst row first: the round with the median ratio, and the range of all", headers, lines)


def show_change(results: list[Json], baseline: int, name: str) -> None:
    lines = []
    for result in results:
        before, after = Cell(result, baseline), Cell(result, 0)
        change = ranked(result["builds"][0], result["builds"][baseline], result["figure"])
        ratios = map(ratio_text, (before.ratios, after.ratios, change))
        lines.append([*row_of(result), before.time, after.time, *ratios, before.requests, after.requests])
    headers = [*ROW_HEADERS, "ms before", "after", "ratio before", "after", "after / before", "requests before", "after"]
    table(f"Before and after: {name} and this build", headers, lines)
