"""Each feature through Kvorum's Python client, blocking or for asyncio."""

import asyncio
from collections.abc import Iterable
from typing import Any

from kvorum import AsyncKvorum, Kvorum, Operation
from row import LEASE_SECONDS, ONCE_SECONDS, RATE, RATE_SECONDS, Row, collected, done, expect, next_version


class KvorumCalls(Row):
    def __init__(self, kv: Kvorum | AsyncKvorum, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.kv = kv

    async def call_put(self) -> None:
        await done(self.kv.put(self.key, self.value))

    async def before_get(self) -> None:
        expect(await done(self.kv.get(self.key)), self.value)

    async def call_get(self) -> None:
        await done(self.kv.get(self.key))

    async def call_update(self) -> None:
        await done(self.kv.update(self.key, next_version))

    async def call_put_concurrently(self) -> None:
        await asyncio.gather(*(done(self.kv.put(key, self.value)) for key in self.keys))

    before_get_concurrently = call_put_concurrently

    async def call_get_concurrently(self) -> None:
        expect(all(await asyncio.gather(*(done(self.kv.get(key)) for key in self.keys))), True)

    async def call_take(self) -> None:
        await self.call_put()
        expect(await done(self.kv.take(self.key)), self.value)

    async def call_once(self) -> None:
        await done(self.kv.once(self.new_key(), lambda: self.value, ttl=ONCE_SECONDS))

    async def before_watch_event(self) -> None:
        watch = await done(self.kv.watch(self.key))
        self.close_later(watch.close)
        self.next_event = aiter(watch).__anext__ if isinstance(self.kv, AsyncKvorum) else iter(watch).__next__

    async def call_watch_event(self) -> None:
        await self.call_put()
        expect((await done(self.next_event())).value["version"], self.value["version"])

    async def before_mirror_read(self) -> None:
        self.mirror = await done(self.kv.mirror(self.key))
        self.close_later(self.mirror.close)
        expect(self.mirror[self.key], self.value)

    async def call_mirror_read(self) -> None:
        self.mirror.get(self.key)

    async def call_add(self) -> None:
        await done(self.kv.add(self.key))

    async def call_rate_limit(self) -> None:
        expect((await done(self.kv.rate_limit(self.key, RATE, RATE_SECONDS))).allowed, True)

    async def call_lock(self) -> None:
        lock = await done(self.kv.lock(self.key))
        await done(lock.close())

    async def call_lock_detach(self) -> None:
        first = await done(self.kv.lock(self.key))
        second = await done(self.kv.attach_lock(self.key, await done(first.detach(LEASE_SECONDS))))
        await done(second.close())

    async def call_put_many(self) -> None:
        await self.batch(Operation.put(key, self.value) for key in self.keys)

    async def call_get_many(self) -> None:
        outcomes = await self.batch(map(Operation.get, self.keys))
        expect(all(outcome.entry.value for outcome in outcomes), True)

    async def call_add_many(self) -> None:
        await self.batch(map(Operation.add, self.counters))

    async def call_keys(self) -> None:
        expect(len(await collected(self.kv.keys(self.key))), self.count)

    async def call_entries(self) -> None:
        expect(len([entry.value for entry in await collected(self.kv.entries(self.key))]), self.count)

    async def call_delete_prefix(self) -> None:
        await self.batch(map(Operation.delete, await collected(self.kv.keys(self.key))))

    async def call_mirror(self) -> None:
        mirror = await done(self.kv.mirror(self.key))
        size = len(mirror)
        await done(mirror.close())
        expect(size, self.count)

    async def call_watch(self) -> None:
        watch = await done(self.kv.watch(self.key))
        await done(watch.close())

    async def batch(self, operations: Iterable[Operation]) -> Any:
        outcomes = await done(self.kv.batch(operations))
        expect(sum(outcome.succeeded for outcome in outcomes), self.count)
        return outcomes
