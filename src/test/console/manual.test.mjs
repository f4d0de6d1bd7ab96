// The manual's EventSource example, on a page of another origin and behind deploy/nginx.conf.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, before, describe, it } from 'node:test';
import { launch } from './browser.mjs';
import { behindDeployedNginx } from './nginx.mjs';
import { Cluster, PATIENCE_MS, TARGET, eventually, listening } from './nodes.mjs';

const EXAMPLE = readFileSync(`${TARGET}../src/examples/browser/watch.js`, 'utf8');

const cluster = new Cluster('manual');
const site = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end('<!doctype html>'));
let origin;
let browser;

const holds = (page, entries) => eventually(async () => assert.deepEqual(Object.fromEntries(await page.evaluate('[...settings]')), entries));
const logs = (page, text) => page.waitForEvent('console', (message) => message.text().includes(text));

/** Runs `use` with a page whose clock it can advance, and with a function that starts the example there. */
function onPage(use) {
  return behindDeployedNginx(cluster.nodes.node1.port, async (url) => {
    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    await page.clock.install();
    await page.goto(origin);
    await use(page, () => page.addScriptTag({ content: EXAMPLE.replace('http://localhost:8080', url) })).finally(() => page.close());
  });
}

describe("the manual's browser example", () => {
  before(async () => {
    origin = `http://127.0.0.1:${await listening(site)}`;
    browser = await launch();
    await cluster.found(['east'], [`http.origins=${origin}`]);
  });
  after(() => Promise.all([browser?.close(), cluster.close(), site.close()]));

  it('goes on after a 502 and after silence', () => onPage(async (page, start) => {
    await cluster.put('app/colour', 'Grüße\u2028');
    await cluster.put('app/gone', 'soon');
    await Promise.all([logs(page, 'Map(2)'), start()]);
    await holds(page, { 'app/colour': 'Grüße\u2028', 'app/gone': 'soon' });

    // The browser hides a response without CORS headers, such as nginx's 502, and says only that.
    await Promise.all([logs(page, 'blocked by CORS policy'), cluster.kill('node1')]);
    await cluster.start('node1');
    await cluster.put('app/colour', 'red');
    await cluster.send('DELETE', '/kv/app%2Fgone');
    await holds(page, { 'app/colour': 'red' });

    cluster.nodes.node1.process.kill('SIGSTOP');
    const resumed = page.waitForRequest(/&since=./);
    await page.clock.runFor(30_000);
    await resumed;
    cluster.nodes.node1.process.kill('SIGCONT');
    await cluster.put('app/colour', 'blue');
    await holds(page, { 'app/colour': 'blue' });
  }));

  it("stops at the node's error event, and says why", () => onPage(async (page, start) => {
    const body = 'event: error\ndata: {"detail":"The prefix has grown"}\n\n';
    await page.route(/watch=true/, (route) => route.fulfill({ body, contentType: 'text/event-stream', headers: { 'Access-Control-Allow-Origin': origin } }));
    await Promise.all([logs(page, 'The prefix has grown'), start()]);

    await page.evaluate('var reopened = 0; EventSource = class extends EventTarget { count = reopened++; close() {} }; null');
    await page.clock.runFor(60_000);
    assert.equal(await page.evaluate('reopened'), 0);
  }));
});
