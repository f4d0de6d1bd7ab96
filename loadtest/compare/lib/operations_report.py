"""The figures of the mode `operations`, and its tables. They include the figures that earlier runs left in the results."""

from typing import Any

from machine import Failure
from report import figure, table

KVORUM = "kvorum-disk-3"
BASELINE = "baseline"
CASSANDRA = "cassandra-3"
HEADERS = ["processor s", "of the command", "of compilers", "done after s", "at rest after s", "received per kept"]

Row = dict[str, Any]


def cells(row: Row) -> list[Any]:
    seconds = [row[name] for name in ("cpu_seconds", "command_cpu_seconds", "compiler_cpu_seconds", "done_seconds", "rest_seconds")]
    return [*seconds, row["received"] / row["kept"] if "kept" in row else None]


def without_compilers(row: Row) -> float:
    return float(row["cpu_seconds"] - row["compiler_cpu_seconds"])


def ratios(row: Row, other: Row) -> list[float]:
    """Per GiB, of the processor time, of that without the compilers, and of the time until the operation is done."""
    pairs = [(each["cpu_seconds"], without_compilers(each), each["done_seconds"]) for each in (row, other)]
    return [ours / theirs * other["data_mib"] / row["data_mib"] for ours, theirs in zip(*pairs, strict=True)]


class Figures:
    def __init__(self, context: Any, order: list[str]) -> None:
        self.context = context
        self.options = context.options
        self.order = order
        self.rows: list[Row] = []

    def note(self, subject: str, name: str, figures: Row) -> None:
        run = self.context.results.run
        row = {"subject": subject, "version": run["versions"][subject], "row": name, "started": run["started"], **figures}
        row |= {"data_mib": self.options.data_mib, "memory_mib": self.options.memory_mib, "application": self.options.application}
        self.rows.append(row)
        if "calls" in row:
            text = f"{row['failed_calls']} of {row['calls']} calls failed, the longest took {row['longest_call_ms']:.0f} ms"
        else:
            text = ", ".join(f"{header} {figure(cell)}" for header, cell in zip(HEADERS, cells(row), strict=True) if cell is not None)
        print(f"{subject} {row['version']}, {name}: {text}", flush=True)

    def save(self) -> None:
        self.context.save({"rows": self.rows})

    def latest(self, subject: str, data_mib: int, application: bool = False) -> dict[str, Row]:
        """The newest figures of each row."""
        wanted = {"subject": subject, "data_mib": data_mib, "memory_mib": self.options.memory_mib, "application": application}
        found = {row["row"]: row for row in self.saved() if wanted.items() <= row.items()}
        return {name: found[name] for name in self.order if name in found}

    def saved(self) -> list[Row]:
        return [row for run in self.context.results.runs if run["mode"] == "operations" for row in run.get("result", {}).get("rows", [])]

    def show(self) -> None:
        mib = self.options.data_mib
        subjects = {subject: self.latest(subject, mib) for subject in (KVORUM, BASELINE, CASSANDRA)}
        for subject, rows in subjects.items():
            lines = [[name, *cells(row), row["version"], row["started"][:16]] for name, row in rows.items()]
            show(f"{subject}, {mib:,} MiB of documents a node", ["row", *HEADERS, "version", "measured"], lines)
        ours, headers = subjects[KVORUM], ["row", "processor time", "without compilers", "time until done"]
        lines = [[name, *ratios(row, ours[name])] for name, row in subjects[BASELINE].items() if name in ours and name != "copy"]
        show(f"The baseline's figures divided by those of {KVORUM}", headers, lines)
        others = {"a plain copy": ours.get("copy"), "Cassandra's replacement": subjects[CASSANDRA].get("rebuild")}
        lines = [[name, *ratios(ours["rebuild"], row)] for name, row in others.items() if row and "rebuild" in ours]
        show(f"The rebuild of {KVORUM} divided by", headers, lines)
        if {"salvage", "rebuild"} <= ours.keys():
            show(f"The salvage of {KVORUM} divided by", headers, [["its rebuild", *ratios(ours["salvage"], ours["rebuild"])]])
        for size in sorted({row["data_mib"] for row in self.saved()} - {mib}):
            small, large = (self.latest(KVORUM, each) for each in sorted((size, mib)))
            lines = [[name, *ratios(row, small[name])] for name, row in large.items() if name in small]
            show(f"Per GiB, the figures at {max(size, mib):,} MiB divided by those at {min(size, mib):,} MiB", headers, lines)
        for subject in (KVORUM, BASELINE):
            columns = ("calls", "failed_calls", "longest_call_ms")
            rows = self.latest(subject, mib, application=True)
            lines = [[name, *(row[column] for column in columns), row["started"][:16]] for name, row in rows.items() if "calls" in row]
            show(f"An application beside {subject}", ["row", "calls", "failed", "longest ms", "measured"], lines)

    def require_no_failed_calls(self) -> None:
        failed = [row for row in self.rows if row["subject"] == KVORUM and row.get("failed_calls")]
        if failed:
            raise Failure("calls of the application failed:\n" + "\n".join(f"{row['row']}: {row['first_failure']}" for row in failed))


def show(title: str, headers: list[str], lines: list[list[Any]]) -> None:
    if lines:
        table(title, headers, lines)
