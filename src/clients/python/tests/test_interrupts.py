"""Signal handlers and finalizers, at each point of a call where the interpreter can run them."""

import ast
import dis
import gc
import itertools
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from inspect import CO_GENERATOR
from pathlib import Path
from types import CodeType, FrameType
from typing import Any, TypeGuard

import pytest
from conftest import LONG, Mock, run_program, until

import kvorum
from kvorum import Kvorum, RejectedError

# An interrupt can fall between the creation of a coroutine or a socket and its use.
pytestmark = pytest.mark.filterwarnings(
    "ignore:coroutine .* was never awaited", "ignore::ResourceWarning"
)
PACKAGE = Path(kvorum.__file__).parent


class Interrupt(BaseException):
    pass


def interrupt() -> None:
    raise Interrupt


def at_each_point(
    call: Callable[[str], object], handler: Callable[[str], object]
) -> Iterator[tuple[str, str]]:
    """Repeats the call with new keys, and runs the handler at one new point each time.

    The points are the starts of functions and the returns of built-in ones. Yields the key and the
    point after each run.
    """
    seen: set[object] = set()
    points: list[str] = []

    def profile(frame: FrameType, event: str, _: object) -> None:
        code = frame.f_code
        if event not in ("call", "c_return") or not frame.f_globals["__name__"].startswith(
            "kvorum"
        ):
            return
        # The interpreter would swallow an exception while it destroys an object or a generator.
        if code.co_name == "__del__" or (event == "call" and code.co_flags & CO_GENERATOR):
            return
        if (code, frame.f_lasti) not in seen:
            seen.add((code, frame.f_lasti))
            points.append(f"{event} {code.co_name}")
            sys.setprofile(None)
            handler(key)

    # The finalizer of an earlier test's client would swallow the interrupt too.
    gc.collect()
    for number in itertools.count():
        key = str(number)
        sys.setprofile(profile)
        try:
            with suppress(Interrupt):
                call(key)
        finally:
            sys.setprofile(None)
        if not points:
            assert number > 100
            return
        yield key, points.pop()


@pytest.mark.parametrize("method", ["put", "update"])
def test_an_interrupted_write_holds_up_no_later_one(mock: Mock, method: str) -> None:
    argument = 1 if method == "put" else lambda _: 1
    with Kvorum(mock("store").url, timeout=LONG, connections=1, wait_queue=0) as kv:
        runs = at_each_point(lambda key: getattr(kv, method)(key, argument), lambda _: interrupt())
        for key, point in list(runs):
            assert kv.update(key, lambda _: 2) == 2, point


def test_an_interrupted_lock_is_released_or_at_least_not_renewed(
    mock: Mock, caplog: pytest.LogCaptureFixture
) -> None:
    def work(name: str) -> None:
        with kv.lock(name):
            pass

    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        points = dict(at_each_point(work, lambda _: interrupt()))
        until(lambda: len(node.stored) == caplog.text.count("garbage-collected"))
    # No code can catch an exception at the very start of these methods.
    assert {points[key.removeprefix("lock:")] for key in node.stored} == {
        "call __enter__",
        "call __exit__",
    }


def test_an_interrupted_once_frees_its_key_or_stores_its_result(mock: Mock) -> None:
    def work(key: str) -> None:
        kv.once(key, lambda: charged.add(key))

    charged: set[str] = set()
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        list(at_each_point(work, lambda _: interrupt()))
    states = {key: entry["value"]["once"] for key, entry in node.stored.items()}
    assert states == dict.fromkeys(charged, "done")


def test_a_finalizer_can_write_the_key_of_the_call_that_it_interrupts(mock: Mock) -> None:
    node = mock("store")
    with Kvorum(node.url, timeout=LONG) as kv:
        for key, point in at_each_point(lambda key: kv.put(key, 1), kv.delete):
            assert {item["op"] for item in node.items if item["key"] == key} == {"put", "delete"}, (
                point
            )


def test_an_interrupt_does_not_turn_into_the_error_that_is_being_handled(mock: Mock) -> None:
    def get_after_a_miss(key: str) -> None:
        try:
            raise KeyError(key)
        except KeyError:
            kv.get(key)

    with Kvorum(mock().url, timeout=LONG) as kv:
        assert list(at_each_point(get_after_a_miss, lambda _: interrupt()))


def test_closing_in_a_signal_handler_lets_all_calls_finish(mock: Mock) -> None:
    def close(*_: object) -> None:
        closing.set()
        kv.close()

    def send_signal() -> None:
        until(lambda: len(node.items) == 4)
        signal.raise_signal(signal.SIGINT)

    closing = threading.Event()
    node = mock(lambda: closing.wait() and "ok")
    kv = Kvorum(node.url, timeout=LONG, retry_writes=False)
    previous = signal.signal(signal.SIGINT, close)
    try:
        with ThreadPoolExecutor(4) as threads:
            others = threads.map(kv.add, "abc")
            threads.submit(send_signal)
            assert [kv.add("own"), *others] == [1] * 4
    finally:
        signal.signal(signal.SIGINT, previous)
    pytest.raises(RejectedError, kv.get, "k").match("closed")


def unprotected_jumps(code: CodeType) -> Iterator[tuple[int, int]]:
    """For each backward jump without an exception handler: its function's line, and its own."""
    # Python 3.10, for which the types are checked, has neither these entries nor positions.
    bytecode: Any = dis.Bytecode(code)
    for step in bytecode:
        is_protected = any(
            each.start <= step.offset < each.end for each in bytecode.exception_entries
        )
        if step.opname == "JUMP_BACKWARD" and step.positions.lineno and not is_protected:
            yield code.co_firstlineno, step.positions.lineno
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield from unprotected_jumps(inner)


def cleans_up(node: ast.AST) -> TypeGuard[ast.Try | ast.With]:
    if isinstance(node, ast.Try):
        caught = [ast.unparse(each.type) for each in node.handlers if each.type]
        return bool(node.finalbody) or "BaseException" in caught
    return isinstance(node, ast.With) and not ast.unparse(node.items[0]).startswith("suppress(")


@pytest.mark.skipif(sys.version_info < (3, 13), reason="it runs handlers at a jump's target")
def test_no_signal_in_a_loop_can_skip_a_cleanup() -> None:
    """Move such a loop into a function. The module `_mutex` explains why."""
    gaps = []
    # The event loop's own code is not safe from a handler's exception either.
    for file in set(PACKAGE.rglob("*.py")) - {PACKAGE / "_io" / "event_loop.py"}:
        tree = ast.parse(file.read_text(encoding="utf-8"))
        blocks = [node.body for node in ast.walk(tree) if cleans_up(node)]
        for start, line in unprotected_jumps(compile(tree, file, "exec")):
            if any(start < body[0].lineno <= line <= (body[-1].end_lineno or 0) for body in blocks):
                gaps.append(f"{file.name}:{line}")
    assert gaps == []


def test_a_real_signal_never_leaves_the_mutex_locked(mock: Mock) -> None:
    # A profiler cannot reach the point between `__enter__` and its block.
    code = """
import signal
signal.signal(signal.SIGALRM, signal.default_int_handler)
mutex = kv._session().transport.mutex
for _ in range(300):
    try:
        signal.setitimer(signal.ITIMER_REAL, 0.0001)
        while True:
            with mutex:
                os.getpid()
    except KeyboardInterrupt:
        pass
reader = threading.Thread(target=lambda: print(kv.get("k")), daemon=True)
reader.start()
reader.join(30)
"""
    assert run_program(code, mock()) == ("1\n", "")
