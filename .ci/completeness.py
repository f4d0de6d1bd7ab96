#!/usr/bin/env python3
"""Fails if a Java test is in no report of a whole run, because no step selects its tags, its name or its module.

It reads the sources rather than asking JUnit, so it needs no build. Tests tagged `full` are required only with CI_DEPTH=full.
Each guarantee of the README and of Concepts must also have a row in the table of src/test/README.md, whose tests run at every depth.
"""

import os
import re
import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
MODULES = [ROOT, *ROOT.glob("src/modules/*")]
IS_FULL = os.environ.get("CI_DEPTH") == "full"
FULL_TAG = '@Tag("full")'
# JUnit 4 has no tags, so .ci/cluster-manager selects this class by its name.
FULL_CLASSES = {"ComplexHaIT"}

# The formatter puts each annotation on a line of its own, and the declaration at the same indentation.
TEST_METHOD = re.compile(
    r"^(?: +@Tag[^\n]*\n)*(?P<indent> +)@(?:Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\b"
    r".*?^(?P=indent)\w[^(]*?(?P<name>\w+)\(",
    re.MULTILINE | re.DOTALL,
)
CONCRETE_CLASS = re.compile(r"^(public |final )*class ", re.MULTILINE)


def reported_methods() -> dict[str, set[str]]:
    """Returns the methods that ran, by top-level class."""
    methods: dict[str, set[str]] = defaultdict(set)
    for module in MODULES:
        for report in module.glob("target/*-reports/TEST-*.xml"):
            for case in ElementTree.parse(report).iter("testcase"):
                if case.find("skipped") is None:
                    methods[re.split(r"[$(]", case.attrib["classname"])[0]].add(re.split(r"\W", case.attrib["name"])[0])
    return methods


def missing_tests(name: str, source: str, reported: dict[str, set[str]]) -> Iterator[str]:
    if not IS_FULL and (f"\n{FULL_TAG}" in source or name.rpartition(".")[2] in FULL_CLASSES):
        return
    if CONCRETE_CLASS.search(source):
        ran = reported.get(name, set())
        if not ran and name.endswith(("Test", "IT")):
            yield name
            return
    else:
        # The tests of a contract are reported under its subclasses.
        ran = {method for methods in reported.values() for method in methods}
    for test in TEST_METHOD.finditer(source):
        if test["name"] not in ran and (IS_FULL or FULL_TAG not in test[0]):
            yield f"{name}#{test['name']}"


def section(page: str, heading: str) -> str:
    return (ROOT / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]


def unchecked_guarantees(reported: dict[str, set[str]]) -> Iterator[str]:
    """A row quotes words of its guarantees, and names tests as `Class` or `Class.method`."""
    table = section("src/test/README.md", "Guarantees and their tests")
    rows = [line.split("|")[1:3] for line in table.splitlines() if line.startswith("|")][2:]
    quotes = [quote for guarantee, _ in rows for quote in re.findall(r'"(.+?)"', guarantee)]
    for page in ("README.md", "src/docs/start/concepts.md"):
        for item in section(page, "Guarantees").split("\n- ")[1:]:
            text = " ".join(item.split())
            if not any(quote in text for quote in quotes):
                yield f"No row quotes this guarantee of {page}: {text}"
    ran = {(name.rpartition(".")[2], method) for name, methods in reported.items() for method in ("", *methods)}
    for guarantee, cell in rows:
        tests = re.findall(r"`(\w+)\.?(\w*)`", cell)
        if not tests or not ran.issuperset(tests):
            yield f"Not all tests of {guarantee.strip()} have run: {cell.strip()}"


def main() -> None:
    reported = reported_methods()
    missing: list[str] = []
    for sources in (module / "src/test/java" for module in MODULES):
        for file in sorted(sources.rglob("*.java")):
            name = ".".join(file.relative_to(sources).with_suffix("").parts)
            missing += missing_tests(name, file.read_text(encoding="utf-8"), reported)
    if missing:
        sys.exit("\n".join([*missing, f"No step has run these {len(missing)} tests. Compare their names and tags with .ci/tests."]))
    if unchecked := list(unchecked_guarantees(reported)):
        sys.exit("\n".join([*unchecked, "Each guarantee needs a test in every run, and a row in the table of src/test/README.md."]))
    print(f"All {sum(map(len, reported.values()))} test methods of {len(reported)} classes have run.")


if __name__ == "__main__":
    main()
