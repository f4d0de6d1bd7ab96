"""Runs the reservation and the FastAPI and Express endpoints of develop/idempotency.md as they stand: endpoints.py NODE_MODULES

It also runs the rate limits of develop/counters.md.
.ci/languages runs this from the repository's root. The Spring endpoint is in the Spring Boot example, whose ShopTest makes the same calls.
"""

import asyncio
import os
import re
import runpy
import subprocess
import sys
import tempfile
import uuid
from contextlib import suppress
from pathlib import Path
from typing import Any

import httpx

from kvorum import AsyncKvorum, Kvorum

PAGE = Path("src/docs/develop/idempotency.md").read_text()
RATE_LIMITS = Path("src/docs/develop/counters.md").read_text().partition("## Limit a rate")[2].partition("\n## ")[0]
PATIENCE_SECONDS = 60
TEA = {"item": "tea", "count": 2}

# What the page leaves to the application. The header X-User stands in for a login, and the file "payments" for a database, whose session
# belongs to a task or a request. A "slow" charge tells when it has begun, and waits until it is told to go on.
PYTHON_SHOP = """
import asyncio, collections, datetime, os, pathlib, uuid
from fastapi import FastAPI, Header
from kvorum import AsyncKvorum
from pydantic import AliasGenerator, BaseModel, ConfigDict
from pydantic.alias_generators import to_camel

class Order(BaseModel):
    item: str
    count: int

class Receipt(BaseModel):
    model_config = ConfigDict(alias_generator=AliasGenerator(serialization_alias=to_camel))
    id: uuid.UUID
    reference: str
    amount_paid: int = 0
    paid_at: datetime.datetime

sessions = collections.defaultdict(list)

def commit():
    with pathlib.Path(__file__).with_name("payments").open("a") as database:
        database.writelines(sessions.pop(asyncio.current_task()))

class bank:
    @staticmethod
    async def charge(key, order):
        sessions[asyncio.current_task()].append(key + "\\n")
        if order.item == "slow":
            await kv.put("begun:" + key, True)
            async for _ in kv.watch("continue:" + key, state=True):
                break
        commit()
        reference = key * 50_000 if order.item == "large" else key
        return Receipt(id=uuid.uuid4(), reference=reference, amount_paid=1250, paid_at=datetime.datetime.now())

async def current_user(x_user: str = Header()):
    return x_user

app, kv = FastAPI(), AsyncKvorum(os.environ["TEST_NODES"], timeout=30)
"""
JAVASCRIPT_SHOP = """
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import express from 'express';
import { Kvorum } from 'kvorum';

export const [app, kv] = [express(), new Kvorum(process.env.TEST_NODES, { timeout: 30_000 })];
const sessions = new AsyncLocalStorage();
export const bank = {
  async charge(key, order) {
    sessions.getStore().push(`${key}\\n`);
    if (order.item === 'slow') {
      await kv.put(`begun:${key}`, true);
      for await (const _ of await kv.watch(`continue:${key}`, { state: true })) break;
    }
    appendFileSync(new URL('payments', import.meta.url), sessions.getStore().join(''));
    const reference = order.item === 'large' ? key.repeat(50_000) : key;
    return { id: randomUUID(), reference, amount: 1250, toJSON() { return { id: this.id, reference, amountPaid: this.amount }; } };
  },
};
app.use((req, res, next) => {
  req.user = { id: req.get('X-User') };
  sessions.run([], next);
});
const server = app.listen(0, '127.0.0.1', () => console.log(server.address().port));
"""


def sample(language: str, page: str = PAGE) -> str:
    (code,) = re.findall(rf"(?s)```{language}\n(.*?)```", page)
    return str(code)


async def check(shop: httpx.AsyncClient, kv: AsyncKvorum, work: Path) -> None:
    async def pay(user: str, key: str | None, order: object = TEA) -> httpx.Response:
        return await shop.post("/payments", json=order, headers={"X-User": user} | ({} if key is None else {"Idempotency-Key": key}))

    for bad in (None, "", "a:b", "x" * 101):
        assert (await pay("ada", bad)).status_code == 400, f"the key {bad!r} was not refused"
    key = str(uuid.uuid4())
    first, replay, other = await pay("ada", key), await pay("ada", key, dict(reversed(TEA.items()))), await pay("bob", key)
    marks = [(each.status_code, each.headers.get("Idempotent-Replayed")) for each in (first, replay, other)]
    assert marks == [(200, "false"), (200, "true"), (200, "false")], marks
    assert first.json() == replay.json() != other.json() and first.json()["reference"] == f"payment:ada:{key}"
    assert (await pay("ada", key, TEA | {"count": 3})).status_code == 422, "another order got the first receipt"
    await kv.put(f"payment:eve:{key}", {"once": "pending", "holder": "web-2", "id": "other", "renewed": False}, ttl=600)
    assert (await pay("eve", key)).status_code == 409, "a running payment was not reported"
    assert first.json()["amountPaid"] == 1250, f"the receipt has lost a field that has an alias: {first.json()}"

    large = [await pay("cyd", key, TEA | {"item": "large"}) for _ in range(2)]
    assert [each.status_code for each in large] == [200, 410] and large[0].json()["amountPaid"] == 1250, large

    slow = TEA | {"item": "slow"}
    hanging_up = asyncio.create_task(pay("dan", key, slow))
    async with kv.watch(f"begun:payment:dan:{key}", state=True) as begun:
        await anext(begun)
    hanging_up.cancel()
    await asyncio.wait([hanging_up])
    await kv.put(f"continue:payment:dan:{key}", True)
    while (retry := await pay("dan", key, slow)).status_code == 409:
        pass
    assert (retry.status_code, retry.headers.get("Idempotent-Replayed")) == (200, "true"), f"after a hang-up, the retry got {retry}"
    saved = (work / "payments").read_text().split()
    assert saved == [f"payment:{user}:{key}" for user in ("ada", "bob", "cyd", "dan")], f"the database has {saved}"


def check_reservation() -> None:
    class SoldOut(Exception):
        pass

    def reserve(key: str, count: int) -> None:
        exec(sample("py").replace("stock:tea", stock), {"kv": kv, "key": key, "count": count, "SoldOut": SoldOut})

    stock = f"stock:{uuid.uuid4()}"
    with Kvorum(os.environ["TEST_NODES"], timeout=30) as kv:
        kv.put(stock, {"free": 3, "reserved": {}})
        reserve("first", 2)
        reserve("first", 2)
        with suppress(SoldOut):
            reserve("second", 2)
        assert kv.get(stock) == {"free": 1, "reserved": {"first": 2}}


async def check_fastapi(work: Path, kv: AsyncKvorum) -> None:
    (work / "shop.py").write_text(PYTHON_SHOP)
    (work / "payments.py").write_text(sample("python"))
    sys.path.append(str(work))
    names = runpy.run_module("payments")
    async with names["kv"], httpx.AsyncClient(transport=httpx.ASGITransport(names["app"]), base_url="http://localhost") as shop:
        await check(shop, kv, work)


async def check_express(work: Path, kv: AsyncKvorum) -> None:
    (work / "package.json").write_text('{"type": "module"}')
    (work / "shop.js").write_text(JAVASCRIPT_SHOP)
    (work / "payments.js").write_text(sample("js"))
    (work / "node_modules").mkdir()
    (work / "node_modules/express").symlink_to(Path(sys.argv[1], "express").resolve())
    (work / "node_modules/kvorum").symlink_to(Path("src/clients/javascript").resolve())
    server = await asyncio.create_subprocess_exec("node", work / "payments.js", stdout=asyncio.subprocess.PIPE)
    try:
        assert server.stdout
        url = f"http://127.0.0.1:{int(await server.stdout.readline())}"
        async with httpx.AsyncClient(base_url=url, timeout=PATIENCE_SECONDS, trust_env=False) as shop:
            await check(shop, kv, work)
    finally:
        if server.returncode is None:
            server.kill()
        await server.wait()


def check_rate_limit_commands() -> None:
    """Each command prints what its comment shows, where an ellipsis stands for anything."""
    commands = re.findall(r"(?m)^(curl .*?) +# (.*)$", RATE_LIMITS)
    assert len(commands) == RATE_LIMITS.count("curl ") > 0
    node, user = os.environ["TEST_NODES"].split()[0], uuid.uuid4().hex
    for command, shown in commands:
        script = command.replace("localhost:8080", node).replace("ada", user)
        printed = subprocess.check_output(["bash", "-c", script], text=True).replace(user, "ada")
        assert re.fullmatch(".*".join(map(re.escape, shown.split("…"))), printed.strip()), f"{command} printed {printed}"


async def check_rate_limit_endpoint(kv: AsyncKvorum) -> None:
    user = uuid.uuid4().hex
    names: dict[str, Any] = {"kv": kv, "current_user": lambda: user}
    exec("import math\nfrom fastapi import Depends, FastAPI, HTTPException\napp = FastAPI()\n" + sample("python", RATE_LIMITS), names)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(names["app"]), base_url="http://localhost") as shop:
        assert (await shop.get("/search")).json() == {"remaining": 9}
        while (response := await shop.get("/search")).status_code == 200:
            pass
        assert response.status_code == 429 and 1 <= int(response.headers["Retry-After"]) <= 6, response


async def main(python: Path, javascript: Path) -> None:
    async with AsyncKvorum(os.environ["TEST_NODES"], timeout=30) as kv:
        await asyncio.wait_for(asyncio.gather(check_fastapi(python, kv), check_express(javascript, kv)), PATIENCE_SECONDS)
        await asyncio.wait_for(check_rate_limit_endpoint(kv), PATIENCE_SECONDS)


if __name__ == "__main__":
    check_reservation()
    check_rate_limit_commands()
    with tempfile.TemporaryDirectory() as python, tempfile.TemporaryDirectory() as javascript:
        asyncio.run(main(Path(python), Path(javascript)))
