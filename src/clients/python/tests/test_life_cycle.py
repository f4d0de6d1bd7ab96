"""Closing, garbage collection and fork, against mock nodes."""

import asyncio
import gc
import shutil
import subprocess
import sys
import threading
import weakref
from pathlib import Path

import certifi
import pytest
from conftest import LONG, Mock, event, until

from kvorum import AsyncKvorum, Kvorum, Operation, RejectedError


def test_closing_lets_running_updates_and_batches_finish_but_takes_no_new_calls(mock: Mock) -> None:
    async def main() -> None:
        kv = AsyncKvorum(mock().url, timeout=LONG)
        calls = (
            kv.update("a", lambda old: old + 1),
            kv.batch([Operation.add("b")] * 3),
            kv.close(),
            kv.get("c"),
        )
        updated, outcomes, _, late = await asyncio.gather(*calls, return_exceptions=True)
        assert (
            updated == 2
            and isinstance(outcomes, list)
            and all(outcome.succeeded for outcome in outcomes)
        )
        assert isinstance(late, RejectedError)

    asyncio.run(main())


def test_an_update_that_outlasts_the_closing_writes_nothing(mock: Mock) -> None:
    async def main() -> None:
        async def change(old: int) -> int:
            await kv.close()
            return old + 1

        kv = AsyncKvorum(node.url, timeout=0.05)
        with pytest.raises(RejectedError, match="closed"):
            await kv.update("k", change, timeout=LONG)

    node = mock()
    asyncio.run(main())
    assert {item["op"] for item in node.items} == {"get"}


@pytest.mark.parametrize("kind", ["lock", "watch", "mirror"])
def test_an_unclosed_client_lives_as_long_as_what_it_has_opened(mock: Mock, kind: str) -> None:
    def has_ended() -> bool:
        gc.collect()
        thread.join(0.2)
        return not thread.is_alive()

    node = mock()
    node.script = [node.free_lock]
    node.send(event("synced", id="1"))
    kv, others = Kvorum(node.url, timeout=LONG), set(threading.enumerate())
    opened, client = getattr(kv, kind)("k"), weakref.ref(kv)
    (thread,) = (each for each in set(threading.enumerate()) - others if each.name == "kvorum")
    del kv
    gc.collect()
    assert client()
    opened.close()
    del opened
    until(lambda: has_ended() and not client())


def test_a_forked_child_has_its_parents_endpoints_and_files(mock: Mock, tmp_path: Path) -> None:
    code = """
import os, sys, kvorum
os.chdir(sys.argv[1])
kv = kvorum.Kvorum(iter(sys.argv[2:]), token_file="token", authorities="ca.pem", timeout=30)
os.chdir("/")
if os.fork():
    os.wait()
else:
    print(kv.get("k"))
"""
    node = mock()
    (tmp_path / "token").write_text("mine")
    shutil.copy(certifi.where(), tmp_path / "ca.pem")
    child = subprocess.run(
        [sys.executable, "-c", code, tmp_path, "http://" + node.url],
        capture_output=True,
        text=True,
        timeout=LONG,
    )
    assert (child.stdout, child.stderr) == ("1\n", "") and node.items[0][
        "authorization"
    ] == "Bearer mine"
