// The console of three nodes that require accounts and keep siblings. The tests share the cluster, and the last one kills a node.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { FOREIGN_HOST, assertAccessible, click, holdUp, launch, shows, visit } from './browser.mjs';
import { Cluster, eventually, kvorum } from './nodes.mjs';

const cluster = new Cluster('accounts');
const accounts = `${cluster.directory}/accounts.json`;
const secret = `${cluster.directory}/cluster.secret`;
let browser;
let shop;

const at = (route, use) => visit(browser, `${cluster.url()}/console/#/${route}`, use);

async function signIn(page, token) {
  await page.getByLabel('Token', { exact: true }).fill(token);
  await page.keyboard.press('Enter');
}

/** A new token that may read and write below secret/, once the node knows it. */
async function guestToken(name) {
  const token = kvorum('token', 'create', name, '--read', 'secret/', '--write', 'secret/', '--file', accounts);
  await eventually(async () => assert.ok((await fetch(`${cluster.url()}/kv/secret%2Fplan`, { headers: { Authorization: `Bearer ${token}` } })).ok));
  return token;
}

describe('the console of a cluster with accounts', () => {
  before(async () => {
    browser = await launch();
    cluster.token = kvorum('token', 'create', 'admin', '--all', '--file', accounts);
    shop = kvorum('token', 'create', 'shop', '--read', 'shop/', '--write', 'shop/cart', '--file', accounts);
    writeFileSync(secret, randomBytes(32).toString('hex'), { mode: 0o600 });
    await cluster.found(['east', 'north', 'west'],
      [`access.accountsFile=${accounts}`, `access.clusterSecretFile=${secret}`, 'conflicts=siblings', 'quorum.timeoutMs=10000']);
    await cluster.settled();
    await cluster.put('shop/price', '3');
    await cluster.put('secret/plan', 'hidden');
  });
  after(() => Promise.all([browser?.close(), cluster.close()]));

  it('asks for a token, and says what is wrong with one', () => at('cluster', async (page) => {
    await signIn(page, 'not a tökén');
    await shows(page, 'This is no token');
    await signIn(page, 'guessed');
    await shows(page, 'The node refused this token');
    await assertAccessible(page);
    await signIn(page, ` Bearer ${cluster.token} `);
    await shows(page, 'All 3 nodes are up');
  }));

  it('keeps the token out of addresses, storage and logs, and forgets it', () => at('keys?key=secret/plan', async (page) => {
    const addresses = [];
    page.on('request', (request) => addresses.push(request.url()));
    await signIn(page, cluster.token);
    await shows(page, 'hidden');
    await shows(page, /^live$/);
    const stored = await page.context().storageState({ indexedDB: true });
    assert.deepEqual([stored.cookies, stored.origins, await page.evaluate('sessionStorage.length')], [[], [], 0]);
    const traces = [page.url(), await page.content(), ...addresses, readFileSync(`${cluster.directory}/node1.log`, 'utf8')];
    assert.deepEqual(traces.filter((trace) => trace.includes(cluster.token)), []);
    await click(page, 'Forget the token');
    await shows(page, 'This needs a token');
    assert.doesNotMatch(await page.content(), /hidden/);
  }));

  it('goes by the rights of the token', () => at('cluster', async (page) => {
    await signIn(page, shop);
    await shows(page.getByRole('alert'), /monitor/);
    await page.getByRole('link', { name: 'Or look at the keys' }).click();
    await click(page, 'shop/');
    await shows(page, 'live in shop/');
    assert.doesNotMatch(await page.content(), /secret/);
    await page.getByRole('link', { name: 'price' }).click();
    await shows(page, /^read-only$/);
    await page.getByRole('button', { name: 'Download' }).waitFor();
    assert.deepEqual(await page.locator('.key-view button').allTextContents(), ['Download']);
    await page.getByLabel('Prefix').fill('shop/cart');
    await click(page, 'List');
    await click(page, 'New key');
    await page.getByRole('textbox', { name: 'Name' }).fill('shop/discount');
    await click(page, 'Save');
    await shows(page.getByRole('alert'), /write/);
    await click(page, 'Cancel');
    await page.goto(`${cluster.url()}/console/#/keys?prefix=shop/`);
    await page.getByRole('link', { name: 'price' }).click();
    await page.getByRole('link', { name: 'Explain this key' }).click();
    await shows(page, 'replica 3');
    await page.getByRole('textbox', { name: 'Key' }).fill('secret/plan');
    await click(page, 'Explain');
    await shows(page, 'Use a token that has this right');
  }));

  it('offers no write before it knows that the token may make it', () => at('keys?prefix=shop/&key=shop/price', async (page) => {
    const writes = page.getByRole('button', { name: /^(New key|Edit|Delete|Save)$/ });
    const letPass = await holdUp(page, /cluster\/explain/);
    await signIn(page, shop);
    await page.getByRole('button', { name: 'Download' }).waitFor();
    assert.deepEqual(await writes.allTextContents(), []);
    letPass();
    await shows(page, /^read-only$/);
    await page.goto(`${cluster.url()}/console/#/keys?prefix=shop/&key=`);
    await shows(page, 'This token may not write every key of this prefix');
    assert.deepEqual(await writes.allTextContents(), []);
  }));

  it('hides what a revoked token has shown, and keeps an edit', async () => {
    const token = await guestToken('guest');
    await at('keys?prefix=secret/&key=secret/plan', async (page) => {
      await signIn(page, token);
      await click(page, 'Edit');
      await page.getByRole('textbox', { name: 'Value' }).fill('unsaved');
      kvorum('token', 'revoke', 'guest', '--file', accounts);
      await shows(page, 'The node refused this token');
      await eventually(async () => assert.equal(await page.locator('pre.value, .tree a').count(), 0));
      assert.equal(await page.getByRole('textbox', { name: 'Value' }).inputValue(), 'unsaved');
    });
  });

  for (const [name, route] of Object.entries({ usage: 'usage?prefix=secret/', editor: 'keys?key=secret/plan' })) {
    it(`hides the ${name} that a revoked token has only looked at`, async () => {
      const token = await guestToken(name);
      await at(route, async (page) => {
        await signIn(page, token);
        if (name === 'editor') await click(page, 'Edit');
        const data = page.locator('.bars a, textarea');
        await data.first().waitFor();
        kvorum('token', 'revoke', name, '--file', accounts);
        await shows(page, 'The node refused this token');
        await eventually(async () => assert.equal(await data.count(), 0));
      });
    });
  }

  it('gives a foreign name nothing', () => visit(browser, `http://${FOREIGN_HOST}:${cluster.nodes.node1.port}/console/#/keys?key=secret/plan`, async (page) => {
    await shows(page, 'This connection has no TLS');
    await shows(page.locator('.key-view'), 'This needs a token');
  }));

  it('shows siblings side by side, and merges those that the user saw while a node is dead', () => at('keys?key=shop/cart', async (page) => {
    const siblings = (texts) => eventually(async () => assert.deepEqual((await page.locator('.siblings pre').allTextContents()).sort(), texts));
    await cluster.put('shop/cart', 'apple');
    await cluster.put('shop/cart', '[1]', { id: 'node2', type: 'application/json' });
    await cluster.kill('node3');
    await signIn(page, shop);
    await siblings(['[\n  1\n]', 'apple']);
    const [left, right] = await Promise.all((await page.locator('.siblings pre').all()).map((sibling) => sibling.boundingBox()));
    assert.ok(left.y === right.y && left.x + left.width < right.x);
    await click(page.locator('.version', { hasText: 'apple' }), 'Edit');
    await page.getByRole('textbox', { name: 'Value' }).fill('merged');
    await cluster.put('shop/cart', 'unseen');
    await click(page, 'Save');
    await siblings(['merged', 'unseen']);
    await click(page, 'Delete all');
    await click(page, 'Delete it');
    await click(page, 'Create it');
    await page.getByRole('textbox', { name: 'Value' }).fill('fresh');
    await click(page, 'Save');
    await shows(page, 'Saved.');
    await page.getByRole('link', { name: 'Explain this key' }).click();
    await shows(page.getByRole('region', { name: 'Replica node1' }), 'fresh');
    await shows(page.getByRole('region', { name: 'Replica node3' }), 'unknown');
  }));
});
