"""Exit, fork and gevent, each in a process of its own."""

import pytest
from conftest import Mock, event, run_program

GEVENT = "from gevent import monkey; monkey.patch_all()"


def test_exit_handlers_generators_and_finalizers_can_call_at_exit(mock: Mock) -> None:
    code = """
import atexit
def rows():
    with kv.lock("export"):
        yield
class Session:
    def __init__(self):
        self.kv = kvorum.Kvorum(sys.argv[1].replace("127.0.0.1", "localhost"), timeout=30)
    def __del__(self):
        self.kv.put("finalizer", 1)
        self.kv.close()
session, export = Session(), rows()
next(export)
atexit.register(session.kv.put, "handler", 1)
"""
    node = mock("store")
    assert run_program(code, node)[1] == ""
    assert set(node.stored) == {"handler", "finalizer"}


def test_a_child_can_call_although_other_threads_were_calling_at_the_fork(mock: Mock) -> None:
    code = """
done = threading.Event()
def write():
    while not done.is_set():
        kv.put("k", 1)
for _ in range(4):
    threading.Thread(target=write).start()
for _ in range(10):
    if not os.fork():
        os._exit(kv.put("k", 1).value)
    print(os.waitstatus_to_exitcode(os.wait()[1]), end="")
done.set()
"""
    assert run_program(code, mock()) == ("1" * 10, "")


def test_greenlets_share_clients_without_an_event_loop(mock: Mock) -> None:
    code = """
import asyncio, gevent
other = kvorum.Kvorum(sys.argv[1], timeout=30)
with kv.lock("report"):
    puts = [gevent.spawn(kv.put, str(number), number) for number in range(200)]
    print(sum(put.get().value for put in puts), other.get("7"), asyncio._get_running_loop())
"""
    node = mock("store")
    assert run_program(code, node, prelude=GEVENT) == ("19900 7 None\n", "")
    assert len(node.batches) < 100


@pytest.mark.parametrize("prelude", ["", GEVENT])
def test_a_mirror_catches_up_in_a_forked_child(mock: Mock, prelude: str) -> None:
    code = """
import queue
flags = kv.mirror(on_change=lambda key, entry: changed.put(key))
if not os.fork():
    changed = queue.Queue()
    print(dict(flags), flags.is_current(), changed.get(), changed.get(), flush=True)
    os._exit(0)
os.wait()
"""

    def state(**values: int) -> bytes:
        puts = [event("put", {"key": key, "value": value}) for key, value in values.items()]
        return b"".join([event("resync", id="1"), *puts, event("synced", id="2")])

    node = mock()
    node.greetings = [state(a=1, b=1, c=1), state(a=1, b=2)]
    printed, logged = run_program(code, node, prelude=prelude)
    assert printed == "{'a': 1, 'b': 2} True b c\n"
    assert logged.startswith("The listeners of the mirror") and logged.count("\n") == 1
