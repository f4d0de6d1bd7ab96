"""Keeps the Python programs complete when the API gains a route."""

import re
from pathlib import Path
from typing import Any


def assert_all_called(paths: dict[str, Any], program: str) -> None:
    """Both generators name a call after its operation. The programs have no branches, so each call that they contain has run."""
    source = Path(program).read_text(encoding="utf-8")
    for path in paths.values():
        for operation in path.values():
            name = re.sub("([A-Z])", r"_\1", operation["operationId"]).lower()
            assert re.search(rf"\b{name}(\.sync(_detailed)?|_without_preload_content)?\(", source), f"{program} does not call {name}"
