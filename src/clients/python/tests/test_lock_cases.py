"""The cases of lock-cases.json, which the Java and JavaScript clients run too."""

import json
from pathlib import Path

import pytest
from conftest import Json

from kvorum._acquisition_plan import AcquisitionPlan, Step

TABLE = json.loads((Path(__file__).parents[2] / "lock-cases.json").read_text(encoding="utf-8"))
CASES = {
    name: case for name, case in TABLE["cases"].items() if "python" in case.get("only", ["python"])
}


def describe(step: Step) -> Json:
    described: Json = {"do": step.do}
    if step.wait:
        described["wait"] = round(step.wait * 1000)
    if step.ttl:
        described |= {"ttl": round(step.ttl * 1000), "if": "match" if step.replaces else "absent"}
    return described


@pytest.mark.parametrize("name", CASES)
def test_an_acquisition_takes_the_steps_of_the_table(name: str) -> None:
    options = TABLE["options"] | CASES[name].get("options", {})
    circumstances = TABLE["circumstances"]
    plan = AcquisitionPlan(
        lease=options["lease"] / 1000,
        margin=options["margin"] / 1000,
        at_least=options["atLeast"] / 1000,
        reads_first=options["readFirst"],
        retry_writes=options["retryWrites"],
    )
    for row in CASES[name]["rows"]:
        if isinstance(row, dict):
            circumstances = circumstances | row
            continue
        step = plan.next(
            circumstances["left"] / 1000,
            circumstances["connections"],
            is_held_here=circumstances["heldHere"],
        )
        assert [plan.state.name, describe(step)] == row[:2]
        if len(row) > 2:
            plan.record(step, row[2])
