// Takes the pictures of the manual, from five real nodes under a little load.
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { launch, shows, visit } from './browser.mjs';
import { Cluster } from './nodes.mjs';

const PICTURES = fileURLToPath(new URL('../../docs/operate/console/', import.meta.url));
const WINDOW = { viewport: { width: 1200, height: 800 } };
const JSON_TYPE = { type: 'application/json' };

const cluster = new Cluster('pictures');
const browser = await launch();
let loading = true;

async function load() {
  for (let round = 0; loading; round++) {
    const key = `session/${round % 3000}`;
    await cluster.put(key, 'user/ada', { query: '&ttl=30m' });
    await Promise.all([1, 2, 3].map(() => cluster.get(key).catch(() => null)));
    await pause(12 + 8 * Math.sin(round / 150));
  }
}

async function take(name, route, prepare, options) {
  await visit(browser, `${cluster.url()}/console/#/${route}`, async (page) => {
    await prepare(page);
    await page.screenshot({ path: `${PICTURES}${name}.png`, animations: 'disabled' });
  }, { ...WINDOW, ...options });
}

async function keyWithReplica(id) {
  for (let number = 1; number < 100; number++) {
    const { owners } = JSON.parse(await cluster.send('GET', `/cluster/owners/cart%2F${number}`));
    if (owners[2].id === id) return { key: `cart/${number}`, id: owners[0].id };
  }
  throw new Error(`No key has ${id} as its third replica`);
}

try {
  await cluster.found(['east', 'east', 'north', 'west', 'west'], ['quorum.peerTimeoutMs=20000'], ['node3']);
  await cluster.settled();
  await cluster.put('config/shop/checkout', '{"currency":"EUR","freeShippingFrom":49.90,"providers":["card","invoice"],"newFlow":true}', JSON_TYPE);
  await cluster.put('config/shop/banner', 'Free shipping until Sunday', { query: '&ttl=3d' });
  await cluster.put('config/shop/theme', 'winter');
  await cluster.put('config/search/boost', '1.5');
  await cluster.put('user/ada', '{"name":"Ada"}', JSON_TYPE);
  await cluster.put('lock:nightly-report', '{"holder":"shop-2","id":"7"}', { ...JSON_TYPE, query: '&ttl=5m' });

  const { key, id } = await keyWithReplica('node3');
  await cluster.put(key, '["apple"]', { ...JSON_TYPE, id, query: '&w=all' });
  const release = cluster.hold('/internal/replicate', ['node3']);
  await cluster.put(key, '["apple","pear"]', { ...JSON_TYPE, id });
  await take('explain', `explain?key=${key}`, (page) => Promise.all([shows(page, 'latest:'), shows(page, 'no replica')]), { viewport: { width: 1200, height: 1060 } });
  release();

  const loaded = load();
  await take('keys', 'keys?key=config/shop/checkout', (page) => Promise.all(['EUR', 'theme', 'shop-2', /^live/].map((text) => shows(page, text))),
    { colorScheme: 'dark', viewport: { width: 1200, height: 680 } });
  await take('cluster', 'cluster', async (page) => {
    await pause(25_000);
    await cluster.kill('node5');
    await pause(15_000);
    await shows(page, 'node5 is down');
  }, { viewport: { width: 1200, height: 1080 } });
  loading = false;
  await loaded;
} finally {
  loading = false;
  await browser.close();
  await cluster.close();
}
