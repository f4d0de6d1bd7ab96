// Names with IPv4 and IPv6 addresses.

import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { connect, mock, MockNode } from './support.js';

const IPV4 = { address: '127.0.0.1', family: 4 };
const IPV6 = { address: '::1', family: 6 };

for (const addresses of [[IPV4, IPV6], [IPV6, IPV4], [IPV6]]) {
  for (const { address } of addresses) {
    test(`a node at ${address} is found by a name for ${addresses.map((each) => each.address).join(' and ')}`, async (t) => {
      const node = new MockNode(['ok']);
      await once(node.server.listen(0, address), 'listening');
      t.after(() => node.end());
      const { port } = /** @type {import('node:net').AddressInfo} */ (node.server.address());
      t.mock.method(dns, 'lookup', (/** @type {any[]} */ ...args) => process.nextTick(args.at(-1), null, addresses));

      assert.equal(await connect(t, `kv.test:${port}`).add('k'), 1);
    });
  }
}

test('an address that accepts and hangs up is left', async (t) => {
  const port = Number((await mock(t)).url.split(':')[1]);
  const forwarder = createServer((socket) => socket.once('data', () => socket.destroy()));
  await once(forwarder.listen(port, IPV6.address), 'listening');
  t.after(() => forwarder.close());
  t.mock.method(dns, 'lookup', (/** @type {any[]} */ ...args) => process.nextTick(args.at(-1), null, [IPV6, IPV4]));
  const kv = connect(t, `kv.test:${port}`);

  await assert.rejects(kv.add('k'), { code: 'unavailable' });

  assert.equal(await kv.add('k'), 1);
});
