"""What the steps of a load generator say, and the tables of the mode overload. A phase is a range of steps, and never the last one."""

import collections
from typing import Any

from overload_generators import Step
from report import table

# A generator has offered its rate if a phase took at most so much longer than planned, and no single step took far longer.
PHASE_SLACK = 1.05
STEP_SLACK = 1.5
NEARLY_ALL = 0.99
# So many steps in a row show that the store has recovered.
GOOD_STEPS = 3
# A capacity below this gives too few calls for percentages.
LEAST_CAPACITY = 10


def total(steps: list[Step], phase: range, *prefixes: str) -> int:
    return int(sum(count for index in phase for name, count in steps[index].items() if name.startswith(prefixes)))


def seconds(steps: list[Step], phase: range) -> float:
    return steps[phase.stop]["began"] - steps[phase.start]["began"]


def successes_per_second(steps: list[Step], phase: range) -> float:
    return total(steps, phase, "completed") / seconds(steps, phase)


def waiting(steps: list[Step], phase: range) -> int:
    return total(steps, phase, "offered") - total(steps, phase, "timely", "late", "failed")


def failures(steps: list[Step], phase: range) -> dict[str, int]:
    counts: collections.Counter[str] = collections.Counter()
    for index in phase:
        counts.update({name.removeprefix("failed "): int(count) for name, count in steps[index].items() if name.startswith("failed ")})
    return dict(counts)


def no_capacity(steps: list[Step], phase: range) -> str | None:
    if total(steps, phase, "failed") > (1 - NEARLY_ALL) * total(steps, phase, "offered"):
        return f"no capacity, because callers that wait for each result failed: {failures(steps, phase)}"
    if successes_per_second(steps, phase) < LEAST_CAPACITY:
        return f"the capacity is below {LEAST_CAPACITY} calls a second: raise --cpu-percent"
    return None


def not_offered(steps: list[Step], phase: range) -> str | None:
    took, longest = seconds(steps, phase), max(seconds(steps, range(index, index + 1)) for index in phase)
    if took <= PHASE_SLACK * len(phase) and longest <= STEP_SLACK:
        return None
    told = f"the calls of {len(phase)} s took it {took:.1f} s, and those of one second up to {longest:.1f} s"
    return f"the generator could not offer the rate: {told}. Lower --cpu-percent, or free the machine"


def recovery_seconds(steps: list[Step], phase: range) -> int | None:
    """Until the first of several steps in a row whose calls nearly all succeeded in time. None if there are none."""
    good = [steps[index].get("timely", 0) >= NEARLY_ALL * steps[index]["offered"] for index in phase]
    needed = min(GOOD_STEPS, len(good))
    return next((first for first in range(len(good) - needed + 1) if all(good[first : first + needed])), None)


def of_overload(steps: list[Step], capacity: float, overload: range, calm: range) -> dict[str, Any]:
    both = range(overload.start, calm.stop)
    unsent = total(steps, overload, "failed NoFreeConnection")
    recovery = recovery_seconds(steps, calm)
    never = f"over {len(calm)}" + ("" if total(steps, calm, "failed") else ", none failed")
    ran = total(steps, both, "ran")
    return {
        "share": successes_per_second(steps, overload[len(overload) // 2 :]) / capacity,
        "first_second": successes_per_second(steps, overload[:1]) / capacity,
        "worst_second": min(successes_per_second(steps, range(index, index + 1)) for index in overload) / capacity,
        "unknown_percent": 100 * total(steps, overload, "failed UnknownOutcome") / (total(steps, overload, "offered") - unsent),
        "not_stored": f"{ran - total(steps, both, 'timely', 'late')} of {ran}" if ran else None,
        "recovery_seconds": never if recovery is None else recovery,
        "unfinished": waiting(steps, both),
        "failures": failures(steps, both),
    }


def of_change(steps: list[Step], phase: range) -> dict[str, Any]:
    if invalid := not_offered(steps, phase):
        return {"invalid": invalid}
    counts = {"calls": total(steps, phase, "offered"), "failed": total(steps, phase, "failed"), "unfinished": waiting(steps, phase)}
    return {**counts, "failures": failures(steps, phase)}


OVERLOAD_COLUMNS = {
    "capacity/s": "capacity",
    "share": "share",
    "first second": "first_second",
    "worst second": "worst_second",
    "unknown %": "unknown_percent",
    "not stored": "not_stored",
    "locks lost": "locks_lost",
    "recovery s": "recovery_seconds",
    "unfinished": "unfinished",
    "cores": "cores",
}
CHANGE_COLUMNS = {"capacity/s": "capacity", **{name: name for name in ("keys", "seconds", "calls", "failed", "unfinished")}}


def show(cells: list[dict[str, Any]]) -> None:
    for title, columns, is_change in (("At four times the capacity", OVERLOAD_COLUMNS, False), ("At half of it", CHANGE_COLUMNS, True)):
        chosen = {f"{cell['cell']}, {cell['subject']}": cell for cell in cells if (cell["cell"] in ("join", "leave")) == is_change}
        if not chosen:
            continue
        table(title, ["cell", *columns], [[name, *map(cell.get, columns.values())] for name, cell in sorted(chosen.items())])
        print()
        for name, cell in sorted(chosen.items()):
            if cell.get("invalid"):
                print(f"{name}: INVALID, {cell['invalid']}", flush=True)
            elif cell["failures"]:
                print(f"{name}: failed with {', '.join(f'{count} {error}' for error, count in cell['failures'].items())}", flush=True)
