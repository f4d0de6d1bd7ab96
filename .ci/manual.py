#!/usr/bin/env python3
"""Fails if a page of an unpacked tarball has a dead link, or if its manual differs from the source's in more than links.

    .ci/manual.py INSTALLATION SOURCE
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

CODE_BLOCK = re.compile(r"(?ms)^ *```.*?^ *```$")
LINK = re.compile(r"\[([^\[\]]*)]\(([^)]*)\)")
FORMER_LINK = re.compile(r" \(`[^`]+` in the source\)")


def prose(page: Path) -> str:
    return CODE_BLOCK.sub("", page.read_text(encoding="utf-8"))


def anchors(page: Path) -> list[str]:
    return [re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in re.findall(r"(?m)^#+ (.*)$", prose(page))]


def dead_links(installation: Path) -> Iterator[str]:
    for page in [installation / "README.md", *sorted(installation.glob("src/docs/**/*.md"))]:
        for _, link in LINK.findall(prose(page)):
            path, _, anchor = link.partition("#")
            target = page.parent / path if path else page
            if not link.startswith("https://") and (not target.exists() or (anchor and anchor not in anchors(target))):
                yield f"{page.relative_to(installation)} has a dead link to {link}"


def without_links(file: Path) -> str:
    # This charset also decodes the pictures.
    return FORMER_LINK.sub("", LINK.sub(r"\1", file.read_text(encoding="latin-1")))


def manual(root: Path) -> set[tuple[Path, str]]:
    return {(file.relative_to(root), without_links(file)) for file in root.glob("src/docs/**/*") if file.is_file()}


def main() -> None:
    installation, source = map(Path, sys.argv[1:])
    differences = {f"{file} differs from the source" for file, _ in manual(installation) ^ manual(source)}
    if faults := [*dead_links(installation), *sorted(differences)]:
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    main()
