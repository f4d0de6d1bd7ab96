// The console's pure functions. They run in the browser that they are written for, without a node.
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { launch } from './browser.mjs';

const SOURCES = fileURLToPath(new URL('../../main/resources/io/kvorum', import.meta.url));

let browser;
let page;

function call(file, name, ...args) {
  return page.evaluate(async ([file, name, args]) => (await import(`/console/${file}`))[name](...args), [file, name, args]);
}

/** What is sent when a stored text is opened in the editor and saved, untouched or with one replacement. */
function resaved(text, from = '', to = '') {
  return page.evaluate(async ([text, from, to]) => {
    const { contentOf, draftOf } = await import('/console/keys/draft.js');
    const draft = draftOf({ kind: 'text', text, bytes: new TextEncoder().encode(text) });
    const { value, valueBase64 } = JSON.parse((await contentOf({ ...draft, text: draft.text.replace(from, to) })).body);
    return value ?? atob(valueBase64);
  }, [text, from, to]);
}

/** The status of 48 nodes, of which every third is in the same zone. */
function largeStatus(isDown) {
  const numbers = Array.from({ length: 48 }, (_, index) => index + 1);
  const unreachable = numbers.filter(isDown).map((number) => `node${number}`);
  const nodes = numbers.map((number) => ({
    id: `node${number}`,
    zone: `z${number % 3}`,
    ...(isDown(number) ? { state: 'down', epoch: null, detail: `node${number} refuses` } : { state: 'up', epoch: 1, unreachable }),
  }));
  return { nodes, joining: [], withoutQuorum: { read: 0, write: 0 }, warnings: [] };
}

describe('the logic of the console', () => {
  before(async () => {
    browser = await launch();
    page = await browser.newPage();
    await page.route('**/*', (route) => route.fulfill({ path: SOURCES + new URL(route.request().url()).pathname }));
    await page.goto('http://localhost/console/ui/style.css');
  });
  after(() => browser?.close());

  it('finds the values of a read, whatever they and the key contain', async () => {
    const answer = '{"key":"value","siblings":[{"value":{"value": 1.0,"s":"\\"}"}},{"tombstone":true},{"value":"\\"value\\":"},{"value":null}]}';
    assert.deepEqual(await call('keys/json.js', 'valueSources', answer), ['{"value": 1.0,"s":"\\"}"}', '"\\"value\\":"', 'null']);
  });

  it('cuts a document that indentation would blow up', async () => {
    const { length } = await call('keys/json.js', 'indented', `${'['.repeat(500)}${'1,'.repeat(100_000)}1${']'.repeat(500)}`, 10_000);
    assert.ok(length > 10_000 && length < 12_000, `${length} characters`);
  });

  it('keeps the line ends of an edited text', async () => {
    for (const text of ['a\nb\n', 'a\r\nb\r\n', 'a\r\nb\nc', 'a\rb', '']) assert.equal(await resaved(text), text);
  });

  it('keeps every byte of a document that is saved untouched', async () => {
    const documents = ['{"a":1.0,"a":1e400}', ' { "a" :[ ],\t"b": "\\" ,\\\\\u2028" }\r\n', '{\n\t"a":1}', '[ ]', `[${'1,'.repeat(30_000)}1]`];
    for (const text of documents) assert.equal(await resaved(text), text);
  });

  it('changes only the edited part of a document, in the style of the rest', async () => {
    assert.equal(await resaved('{"a" : 1,"b":  2, "c":3}', /1(.*)3/s, '7$19'), '{"a" : 7,"b":  2, "c":9}');
    assert.equal(await resaved('{"a": 1, "b": 2}\n', '1', '[\n3,4]'), '{"a": [3, 4], "b": 2}\n');
    assert.equal(await resaved('{"a":1,"b":2}', '"a": 1,', ''), '{"b":2}');
    assert.equal(await resaved('[1]', /.*/s, '[2,  3]'), '[2,  3]');
  });

  it('does not turn a typo into another valid document', async () => {
    await assert.rejects(resaved('[1,2]', ',', ''), /Correct it/);
  });

  it('says that nodes are missing, without naming Paxos', async () => {
    const title = await page.evaluate(async () => {
      const { Problem } = await import('/console/node/request.js');
      return new Problem({ title: 'Too few Paxos voters are available', detail: 'Try again', code: 'voters_unavailable' }).title;
    });
    assert.equal(title, 'Too few nodes are available.');
  });

  it('spells out what cannot be seen in a key', async () => {
    assert.equal(await call('ui/format.js', 'visible', 'a\n\u202eb\u0000ü😀'), 'a\\u000a\\u202eb\\u0000ü😀');
  });

  it('adds up the traffic of the members, without one that restarted or was silent', async () => {
    const reads = (count, quick) => ({ read: { count, failed: 0, buckets: [{ le: 0.001, count: quick }, { le: 0.003, count }] } });
    const sample = (at, ...counts) => ({ at, nodes: counts.map((requests, id) => ({ id, requests })) });
    const traffic = await call('cluster/traffic.js', 'traffic',
      sample(1000, reads(10, 10), reads(0, 0), reads(900, 900), null),
      sample(3000, reads(60, 60), reads(50, 0), reads(5, 5), reads(700, 0)));
    assert.deepEqual([traffic.reads, traffic.readMedian, traffic.readP99.toFixed(2), traffic.writeMedian], [50, 1, '2.96', null]);
  });

  it('counts the items of batches as reads and writes', async () => {
    const counts = (count, failed = 0) => ({ count, failed, buckets: [{ le: 0.002, count }] });
    const sample = (at, n) => ({ at, nodes: [{ id: 'a', requests: {
      read: counts(n), write: counts(0), batch: counts(2 * n), batchRead: counts(10 * n), batchWrite: counts(30 * n, 5 * n) } }] });
    const traffic = await call('cluster/traffic.js', 'traffic', sample(1000, 1), sample(2000, 2));
    assert.deepEqual([traffic.reads, traffic.writes, traffic.batches, traffic.failed, traffic.writeMedian], [11, 30, 2, 5, 1]);
  });

  it('names a sick node', async () => {
    const status = { nodes: [{ id: 'a', state: 'disk-hung' }], joining: [], withoutQuorum: { read: 0, write: 0 } };
    assert.deepEqual(await call('cluster/health.js', 'verdict', status),
      { tone: 'warn', text: 'a has a hung disk. Every key still has a quorum.' });
  });

  it('does not draw full nodes as dead', async () => {
    const full = { id: 'a', state: 'memory-full' };
    assert.deepEqual([await call('cluster/health.js', 'toneOf', full), await call('cluster/health.js', 'markOf', full)], ['warn', '!']);
    assert.deepEqual(await call('cluster/health.js', 'verdict', { nodes: [full], joining: [], withoutQuorum: { read: 0, write: 1 } }),
      { tone: 'bad', text: 'a has no memory left. 100% of the keys cannot take new values. Reads and deletes still work.' });
  });

  it('is green only without warnings, and while the members have the same accounts', async () => {
    const tone = async (warnings, accounts) => (await call('cluster/health.js', 'verdict', {
      nodes: ['0a', accounts].map((digest, id) => ({ id, state: 'up', epoch: 1, accounts: digest })),
      joining: [], withoutQuorum: { read: 0, write: 0 }, warnings,
    })).tone;
    assert.deepEqual([await tone([], '0a'), await tone(['A quota is used up.'], '0a'), await tone([], '0b')], ['good', 'warn', 'warn']);
  });

  it('has one remark for one dead node of 48', async () => {
    assert.deepEqual(await call('cluster/health.js', 'remarks', largeStatus((number) => number === 17)), ['node17 refuses']);
  });

  it('has one line for a dead zone, and still names other dead nodes', async () => {
    const status = largeStatus((number) => number % 3 === 0 || number === 2 || number === 10);
    assert.equal((await call('cluster/health.js', 'verdict', status)).text,
      'Zone z0 is down (16 nodes) and node2 and node10 are down. Every key still has a quorum.');
    assert.deepEqual(await call('cluster/health.js', 'remarks', status), ['node2 refuses (also affected: node3, node6, node9 and 14 more)']);
  });

  it('has one remark for all that cannot reach the same running node', async () => {
    const status = largeStatus(() => false);
    for (const node of status.nodes.slice(2)) node.unreachable = ['node2'];
    assert.deepEqual(await call('cluster/health.js', 'remarks', status), ['node3, node4, node5 and 43 more cannot reach node2']);
  });

  it('shows the tasks that hold up the move of a large cluster, and every task of a rare kind', async () => {
    const { nodes } = largeStatus((number) => number === 1);
    nodes.slice(1).forEach((node, index) => node.tasks = [{ kind: 'move', done: 1 - index / 100, idleSeconds: node.id === 'node5' ? 400 : 0 }]);
    nodes[2].tasks.push({ kind: 'backup', done: null, idleSeconds: 0 });
    const { rows, omitted } = await call('cluster/task-rows.js', 'taskRows', nodes);
    assert.deepEqual(rows.map(({ kind, node }) => `${kind} ${node}`), ['move node5', 'move node48', 'move node47', 'backup node3']);
    assert.equal(omitted, 44);
  });

  it('warns when keys have no quorum', async () => {
    const status = { nodes: [{ id: 'a', state: 'up' }, { id: 'b', state: 'down' }], joining: [], withoutQuorum: { read: 0, write: 0.31 } };
    assert.deepEqual(await call('cluster/health.js', 'verdict', status),
      { tone: 'bad', text: 'b is down. 31% of the keys have no quorum for writes, and 0% none for reads.' });
  });
});
