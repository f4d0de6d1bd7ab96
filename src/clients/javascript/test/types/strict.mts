// What strict TypeScript must accept and refuse. This file is compiled, and never run.

import { DELETE, Kvorum } from 'kvorum';

interface User {
  name: string;
}

await using kv = new Kvorum();

(await kv.get<User>('k'))?.name satisfies string | undefined;
// @ts-expect-error The key may have no value.
(await kv.get<User>('k')).name;
// @ts-expect-error A user has no age.
(await kv.getEntry<User>('k'))?.value.age;
// @ts-expect-error An expiry is an option.
await kv.expire('k', new Date());

(10 - (await kv.add('k'))) satisfies number;
await kv.update<User>('k', (user) => user ?? DELETE);
await kv.update('k', (items = []) => [...items, 'tea']);
await kv.update('k', (count: number) => count + 1);
// @ts-expect-error The new value is not a user.
await kv.update<User>('k', () => 1);

for await (const event of kv.watch<User>('user:')) {
  // @ts-expect-error Not every event has a key.
  event.key satisfies string;
  if (event.type === 'put') [event.key, event.value.name, event.entry.key] satisfies string[];
  if (event.type === 'delete') event.key satisfies string;
  if (event.type === 'stale') event.problem.code satisfies string;
}

await using mirror = await kv.mirror<User>('user:');
[...mirror.keys()] satisfies string[];
new Map(mirror) satisfies Map<string, User>;

(await kv.once('k', async () => ({ name: 'Ada' }), { ttl: 1000 })) satisfies User;
