"""The Python worker of scenario.py: worker.py ENDPOINTS DIRECTORY LEASE_SECONDS SLOWNESS [SECRETS]"""

import asyncio
import itertools
import sys
import threading
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from kvorum import AsyncKvorum, Kvorum

directory, lease, slowness = Path(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])
settings: dict[str, Any] = {"timeout": 5 * slowness}
if len(sys.argv) > 5:
    settings = {"authorities": Path(sys.argv[5], "ca.pem"), "token_file": Path(sys.argv[5], "application.token")}
kv, async_kv = Kvorum(sys.argv[1], **settings), AsyncKvorum(sys.argv[1], **settings)
loop = asyncio.new_event_loop()
threading.Thread(target=loop.run_forever, daemon=True).start()
stopping, printing = threading.Event(), threading.Lock()
numbers, retries = itertools.count(1), itertools.count(1)


def say(*words: object) -> None:
    with printing:
        print(*words, flush=True)


def report(kind: str, begun: float, result: object = "") -> None:
    say(kind, round((time.monotonic() - begun) * 1000), result)


def add() -> None:
    report("add", time.monotonic(), kv.add("shared/counter"))


def lock() -> None:
    begun = time.monotonic()
    with kv.lock("shared") as held:
        report("lock", begun)
        (directory / "held").mkdir()
        with (directory / "tokens").open("a") as tokens:
            print(held.token, file=tokens)
        time.sleep(0.005)
        (directory / "held").rmdir()
        assert held.is_held() and own.is_held(), "a lock was lost"
        begun = time.monotonic()
    report("release", begun)


def put() -> None:
    number, begun = next(numbers), time.monotonic()
    kv.put("shared/python", number)
    report("put", begun)
    begun = time.monotonic()
    assert kv.get("shared/python") == number, "a read missed the last put"
    report("get", begun)
    begun = time.monotonic()
    while mirror.get("shared/python") != number:
        time.sleep(0.01)
    report("mirror", begun)


def charge(payment: object) -> str:
    receipt = f"python-{uuid.uuid4()}"
    with (directory / "charges").open("a") as charges:
        print(payment, receipt, file=charges)
    return receipt


def pay() -> None:
    tick, now = round(500 * slowness), time.time_ns() // 1_000_000
    payment = now // tick + 1
    time.sleep((payment * tick - now) / 1000)
    begun = time.monotonic()
    receipt = kv.once(f"payments/{payment}", lambda: charge(payment), ttl=300, fingerprint=f"order {payment}")
    report("once", begun, f"{payment} {receipt}")


async def cancel_and_retry() -> None:
    async def charge_and_hang_up() -> str:
        receipt = charge(payment)
        first.cancel()
        await asyncio.wait([first])
        return receipt

    payment = f"python-{next(retries)}"
    first = asyncio.shield(async_kv.once(f"payments/{payment}", charge_and_hang_up, ttl=300))
    await asyncio.wait([first])
    assert first.cancelled(), f"the first call ended with {first.exception()!r}"
    begun = time.monotonic()
    receipt = await async_kv.once(f"payments/{payment}", lambda: charge(payment), ttl=300)
    report("retry", begun, f"{payment} {receipt}")


def retry() -> None:
    asyncio.run_coroutine_threadsafe(cancel_and_retry(), loop).result()


def repeat(call: Callable[[], None], pause: float) -> None:
    try:
        while not stopping.wait(pause * slowness):
            call()
    except Exception as failure:
        say("failed", repr(failure))


with kv, kv.mirror("shared/") as mirror, kv.lock("python", lease=lease * slowness) as own:
    threads = [threading.Thread(target=repeat, args=pace) for pace in ((add, 0.05), (lock, 0.5), (put, 0.1), (pay, 0.01), (retry, 0.4))]
    for thread in threads:
        thread.start()
    sys.stdin.readline()
    stopping.set()
    for thread in threads:
        thread.join()
    say("stopped")
    for _ in sys.stdin:
        say("copy", *(f"{key}={value}" for key, value in mirror.items()))
