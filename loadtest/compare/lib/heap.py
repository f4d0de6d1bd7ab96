"""The heap that a key takes, beside that of other builds of Kvorum."""

from pathlib import Path
from typing import Any

from builds import SETTINGS, jars_of
from fill import fill
from growth import live_heap_bytes
from report import table
from subjects import Kvorum1


def run(context: Any) -> None:
    options = context.options
    jars = jars_of(options)
    found = [bytes_a_key(context, jar) for jar in jars]
    context.save({"jars": [str(jar) for jar in jars], "bytes_a_key": found})
    rows = [[jar.name, found[0], other, f"{found[0] / other:.3f}"] for jar, other in zip(jars[1:], found[1:], strict=True)]
    table(f"Heap a key after a full collection, of {options.keys:,} keys", ["beside", "bytes", "other's", "ratio"], rows)


def bytes_a_key(context: Any, jar: Path) -> float:
    """The first keys are left out: with them a node also loads classes and makes its buffers."""
    options = context.options
    with context.started(Kvorum1, jar=jar, settings=SETTINGS) as subject:
        held = []
        for first in (1, options.keys + 1):
            fill(subject, first + options.keys - 1, options.value_bytes, 256, first=first)
            held.append(live_heap_bytes(subject.servers[0]))
    return float((held[1] - held[0]) / options.keys)
