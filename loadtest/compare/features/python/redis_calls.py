"""What a user of redis-py would write for each feature, blocking or for asyncio."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from row import LEASE_SECONDS, ONCE_SECONDS, RATE, RATE_SECONDS, Row, done, expect, next_version

PAGE_KEYS = 1000
MESSAGE_SECONDS = 5


class RedisCalls(Row):
    def __init__(self, redis: Any, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.redis = redis

    async def call_put(self) -> None:
        await done(self.redis.set(self.key, self.encode(self.value)))

    async def call_get(self) -> None:
        self.decode(await done(self.redis.get(self.key)))

    call_mirror_read = call_get

    async def call_update(self) -> None:
        transaction = self.redis.pipeline()
        await done(transaction.watch(self.key))
        changed = next_version(self.decode(await done(transaction.get(self.key))))
        transaction.multi()
        await done(transaction.set(self.key, self.encode(changed)).execute())

    async def call_put_concurrently(self) -> None:
        await asyncio.gather(*(self.redis.set(key, self.encode(self.value)) for key in self.keys))

    before_get_concurrently = call_put_concurrently

    async def call_get_concurrently(self) -> None:
        expect(all(map(self.decode, await asyncio.gather(*map(self.redis.get, self.keys)))), True)

    async def call_take(self) -> None:
        await self.call_put()
        expect(self.decode(await done(self.redis.getdel(self.key))), self.value)

    async def call_once(self) -> None:
        key = self.new_key()
        expect(await done(self.redis.set(key, "running", nx=True, ex=LEASE_SECONDS)), True)
        await done(self.redis.set(key, self.encode(self.value), ex=ONCE_SECONDS))

    async def before_watch_event(self) -> None:
        self.subscription = await self.subscribed()
        self.close_later(self.subscription.reset)

    async def call_watch_event(self) -> None:
        data = self.encode(self.value)
        await done(self.redis.pipeline(transaction=False).set(self.key, data).publish(self.key, data).execute())
        self.decode((await done(self.subscription.get_message(timeout=MESSAGE_SECONDS)))["data"])

    async def call_add(self) -> None:
        await done(self.redis.incr(self.key))

    async def call_rate_limit(self) -> None:
        expect(await done(self.redis.fcall("rate_limit", 1, self.key, RATE, RATE_SECONDS)), 1)

    async def call_lock(self) -> None:
        await self.hold("first")

    async def call_lock_detach(self) -> None:
        await self.hold("first", "secret", "second")

    async def call_put_many(self) -> None:
        pipeline = self.redis.pipeline(transaction=False)
        for key in self.keys:
            pipeline.set(key, self.value)
        await done(pipeline.execute())

    async def call_get_many(self) -> None:
        await self.values(self.keys)

    async def call_add_many(self) -> None:
        pipeline = self.redis.pipeline(transaction=False)
        for key in self.counters:
            pipeline.incr(key)
        await done(pipeline.execute())

    async def call_keys(self) -> None:
        expect(len([key.decode() async for page in self.pages() for key in page]), self.count)

    call_count = call_keys

    async def call_entries(self) -> None:
        pages = [zip(page, await self.values(page), strict=True) async for page in self.pages()]
        expect(len({key.decode(): value for page in pages for key, value in page}), self.count)

    call_mirror = call_entries

    async def call_delete_prefix(self) -> None:
        expect(sum([await done(self.redis.unlink(*page)) async for page in self.pages()]), self.count)

    async def call_watch(self) -> None:
        subscription = await self.subscribed()
        await done(subscription.reset())

    async def subscribed(self) -> Any:
        subscription = self.redis.pubsub()
        await done(subscription.psubscribe(f"{self.key}*"))
        await done(subscription.get_message(timeout=MESSAGE_SECONDS))
        return subscription

    async def hold(self, *holders: str) -> None:
        """The first takes the lock, each passes it to the next, and the last releases it."""
        expect(await done(self.redis.set(self.key, holders[0], nx=True, ex=LEASE_SECONDS)), True)
        for turn in range(len(holders)):
            await done(self.redis.fcall("replace_holder", 1, self.key, *holders[turn : turn + 2]))

    async def values(self, keys: list[Any]) -> list[Any]:
        return list(map(self.decode, await done(self.redis.mget(keys))))

    async def pages(self) -> AsyncIterator[list[bytes]]:
        cursor = None
        while cursor != 0:
            cursor, page = await done(self.redis.scan(cursor or 0, f"{self.key}*", PAGE_KEYS))
            if page:
                yield page
