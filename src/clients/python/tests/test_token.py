"""The refresh of tokens, against mock nodes."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from conftest import LONG, Mock, problem, run_program, until

from kvorum import AsyncKvorum, Kvorum, RejectedError


def test_a_stalled_refresh_holds_up_no_call_and_is_repeated(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = mock()
    steps = iter([lambda: "old", node.hang])
    with Kvorum(node.url, token=lambda: next(steps, lambda: "new")(), timeout=LONG) as kv:
        kv.get("k")
        monkeypatch.setattr("kvorum._token._REFRESH_INTERVAL", 0)
        kv.get("k")
        assert node.items[-1]["authorization"] == "Bearer old"
        monkeypatch.setattr("kvorum._token._REFRESH_TIMEOUT", 0)
        until(lambda: kv.get("k") and node.items[-1]["authorization"] == "Bearer new")
        node.ended.set()


def test_a_rejected_token_is_replaced_once(mock: Mock) -> None:
    rejection = (problem(401, "unauthenticated"),)
    node = mock(rejection, "ok")
    with Kvorum(node.url, token=lambda: f"t{len(node.items)}", timeout=LONG) as kv:
        assert kv.add("k") == 1
        node.script = [rejection]
        assert pytest.raises(RejectedError, kv.add, "k").value.code == "unauthenticated"
    assert [item["authorization"] for item in node.items[:2]] == ["Bearer t0", "Bearer t1"]


def test_tokens_and_host_names_do_not_need_the_loops_executor(mock: Mock) -> None:
    async def main() -> None:
        executor = ThreadPoolExecutor()
        executor.shutdown()
        asyncio.get_running_loop().set_default_executor(executor)
        async with AsyncKvorum(
            f"localhost:{mock().server_port}", token=lambda: "t", timeout=LONG
        ) as kv:
            assert await kv.get("k") == 1

    asyncio.run(main())


def test_only_the_asyncio_client_takes_a_coroutine_function(mock: Mock) -> None:
    async def fetch_token() -> str:
        return "awaited"

    async def main() -> None:
        async with AsyncKvorum(node.url, token=fetch_token, timeout=LONG) as kv:
            await kv.get("k")

    node = mock()
    asyncio.run(main())
    assert node.items[0]["authorization"] == "Bearer awaited"
    untyped: Any = fetch_token
    pytest.raises(TypeError, Kvorum, node.url, token=untyped).match("AsyncKvorum")


def test_a_forked_child_sends_the_token_that_is_in_the_file_now(mock: Mock, tmp_path: Path) -> None:
    code = f"""
import pathlib
kvorum._token._GRACE = 30
file = pathlib.Path({str(tmp_path / "token")!r})
file.write_text("revoked")
kv = kvorum.Kvorum(sys.argv[1], token_file=file, timeout=30)
file.write_text("valid")
read = pathlib.Path.read_text
pathlib.Path.read_text = lambda *arguments: threading.Event().wait(0.01) or read(*arguments)
os.wait() if os.fork() else kv.get("k")
"""
    node = mock()
    assert run_program(code, node) == ("", "")
    assert {item["authorization"] for item in node.items} == {"Bearer valid"}


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "cp1252"])
def test_a_token_file_that_is_not_utf_8_is_named_with_the_remedy(
    tmp_path: Path, encoding: str
) -> None:
    file = tmp_path / "token"
    file.write_text("secret\u00a0" if encoding == "cp1252" else "secret", encoding)
    message = str(pytest.raises(ValueError, Kvorum, token_file=file).value)
    assert str(file) in message and "save it as UTF-8" in message and "secret" not in message


def test_a_token_file_may_have_a_byte_order_mark_and_a_line_end(mock: Mock, tmp_path: Path) -> None:
    node = mock()
    (tmp_path / "token").write_bytes(b"\xef\xbb\xbfsecret\r\n")
    with Kvorum(node.url, token_file=tmp_path / "token", timeout=LONG) as kv:
        kv.get("k")
    assert node.items[0]["authorization"] == "Bearer secret"
