"""The memory of a node under 1,000 idempotency keys a second, each with a condition and a ttl, minute by minute."""

from typing import Any

from sessions import memory_by_minute
from subjects import Kvorum3


def run(context: Any) -> None:
    with context.started(Kvorum3) as subject:
        memory_by_minute(context, subject, "CREATE_EXPIRING", "node1, with all members up")
