// The console of three nodes that let anybody in. The tests share the cluster and run in order: the last ones kill nodes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, before, describe, it } from 'node:test';
import { FOREIGN_HOST, PHONE, assertAccessible, click, holdUp, launch, shows, visit } from './browser.mjs';
import { behindNginx } from './nginx.mjs';
import { Cluster, eventually, listening } from './nodes.mjs';

const NODES = ['node1', 'node2', 'node3'];
const LAPTOP = { viewport: { width: 1366, height: 650 } };
const SMALL_DESK = { viewport: { width: 1280, height: 800 } };
const CLIPBOARD = { permissions: ['clipboard-read', 'clipboard-write'] };
const JSON_TYPE = { type: 'application/json' };
const MARKUP = '<img src=x onerror="document.title=1"><script>document.title=1</script>&amp;\'"';

const cluster = new Cluster('open');
let browser;

const at = (route, parameters, use, options) => visit(browser, `${cluster.url()}/console/#/${route}?${new URLSearchParams(parameters)}`, use, options);
const value = (page) => page.locator('.key-view pre.value').textContent();
const showsValue = (page, text) => eventually(async () => assert.equal(await value(page), text));
const valueField = (page) => page.getByRole('textbox', { name: 'Value' });

async function save(page, text) {
  await click(page, 'Edit');
  await valueField(page).fill(text);
  await click(page, 'Save');
  await shows(page, 'Saved.');
}

async function paste(page, text) {
  await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  await valueField(page).press('ControlOrMeta+V');
}

async function assertOnScreen(locator) {
  const { y, height } = await locator.boundingBox();
  assert.ok(y >= 0 && y + height <= locator.page().viewportSize().height, `${locator} is at ${y}`);
}

/** The value and its type, without what changes with each write. */
async function storedAs(key) {
  const { value, valueBase64, contentType } = JSON.parse(await cluster.send('GET', `/kv/${key}`));
  return [value ?? Buffer.from(valueBase64, 'base64'), contentType];
}

describe('the console of an open cluster', () => {
  before(async () => {
    browser = await launch();
    // Calls that a test holds up must not run out of time.
    await cluster.found(['east', 'north', 'west'], ['quorum.peerTimeoutMs=30000', 'quorum.timeoutMs=10000', 'storage.quotas=du:=1MiB'], NODES);
    await cluster.settled();
  });
  after(() => Promise.all([browser?.close(), cluster.close()]));

  it('says what to do while there are no keys, and shows the first one as it is written', () => at('keys', {}, async (page) => {
    await shows(page, 'There are no keys yet');
    await shows(page, /^live$/);
    await cluster.put('app/colour', 'green');
    await click(page, 'app/');
    await page.getByRole('link', { name: 'colour' }).click();
    await showsValue(page, 'green');
    await cluster.put('app/colour', 'blue');
    await showsValue(page, 'blue');
    await cluster.send('DELETE', '/kv/app%2Fcolour');
    await shows(page, 'This key has no value');
    await shows(page, 'There are no keys yet');
  }));

  it('is where a browser lands, with the ring, the zones, the members and their traffic', () => visit(browser, cluster.url(), async (page) => {
    assert.equal(page.url(), `${cluster.url()}/console/`);
    await shows(page, 'All 3 nodes are up');
    const ring = page.getByRole('img', { name: 'The ring of 3 nodes' });
    await eventually(async () => assert.equal(await ring.locator('.ranges').count(), 3));
    assert.deepEqual(await ring.locator('.zone text').allTextContents(), ['east', 'north', 'west']);
    assert.match(await page.getByRole('row', { name: /^node2/ }).innerText(), /north\s+up\s.*\d+%\s.*B of .*MiB\s.*B of /s);
    await shows(page, `--join ${cluster.nodes.node1.address}`);
    await eventually(async () => {
      await cluster.put('traffic', 'through another node', { id: 'node2' });
      assert.match((await page.locator('.legend').allInnerTexts()).join(), /writes (?!0\s)[\d.]+.*write p99 [\d.]+/s);
    });
    assert.equal(await page.locator('canvas').count(), 2);
  }));

  it('shows a backup that another node hears of, and its stall', () => visit(browser, cluster.url(), async (page) => {
    const report = (more) => cluster.send('POST', '/cluster/tasks', { id: 'node2', body: JSON.stringify({ id: 1, kind: 'backup', ...more }) });
    const showsRow = (more, row) => eventually(async () => {
      await report(more);
      assert.match((await page.locator('.tasks tbody tr').allInnerTexts()).join(), row);
    });
    await showsRow({ done: 0.999, bytesPerSecond: 2048, secondsLeft: 600 }, /backup\s+from .*99%\s+running\s+2 KiB\/s\s+10 min/s);
    await showsRow({ done: 0.5, idleSeconds: 420 }, /stalled for 7 min/);
    await assertAccessible(page);
    await report({ ended: true });
    await page.locator('.tasks').waitFor({ state: 'detached' });
  }, PHONE));

  it('shows every held lock when some go as another comes', () => at('keys', {}, async (page) => {
    const take = (name) => cluster.put(`lock:${name}`, '{"holder":"cron"}', JSON_TYPE);
    const release = (name) => cluster.send('DELETE', `/kv/lock:${name}`);
    const showsLocks = (names) => eventually(async () => assert.deepEqual(await page.locator('.locks a').allTextContents(), names));
    await Promise.all(['a', 'b', 'c'].map(take));
    await showsLocks(['a', 'b', 'c']);
    const letPass = await holdUp(page, /prefix=lock/);
    await Promise.all([release('a'), release('b'), take('d')]);
    letPass();
    await showsLocks(['c', 'd']);
    await Promise.all(['c', 'd'].map(release));
  }));

  it('draws every change of a list, whichever rows it loses and gains', () => at('api', {}, async (page) => {
    const wrong = await page.evaluate(async () => {
      const { h, render } = await import('/console/ui/preact.js');
      const lists = Array.from({ length: 64 }, (_, bits) => [...'abcdef'].filter((_, index) => bits & (1 << index)));
      return lists.flatMap((from) => lists.filter((to) => {
        const list = globalThis.document.createElement('ul');
        for (const rows of [from, to]) render(rows.map((key) => h('li', { key }, key)), list);
        return list.textContent !== to.join('');
      }).map((to) => `${from} to ${to}`));
    });
    assert.deepEqual(wrong, []);
  }));

  it('keeps a key and a value full of markup as text', async () => {
    const key = `${MARKUP}/../${MARKUP}?#%`;
    await cluster.put(key, MARKUP, { type: 'text/html' });
    await cluster.put(`lock:${MARKUP}`, JSON.stringify({ holder: MARKUP }), JSON_TYPE);
    await at('keys', { key }, async (page) => {
      const assertNoElements = async () => assert.equal(await page.locator('main img, main script').count(), 0);
      await showsValue(page, MARKUP);
      await shows(page.locator('.tree'), '&amp;\'"?#%');
      await shows(page, `held by ${MARKUP}`);
      assert.equal(await page.locator('.key-view h2').textContent(), key);
      await assertNoElements();
      await page.getByRole('link', { name: 'Explain this key' }).click();
      assert.equal(await page.getByRole('region', { name: 'Replica node1' }).locator('pre').textContent(), MARKUP);
      await assertNoElements();
    });
  });

  it('shows a picture, bytes, an expiry and a lock as what they are', async () => {
    await cluster.put('picture', '<svg xmlns="http://www.w3.org/2000/svg" width="7" height="5"><script>document.title=1</script></svg>', { type: 'image/svg+xml' });
    await cluster.put('bytes', Uint8Array.of(0xff, 0, 0x41), { type: 'application/octet-stream', query: '&ttl=7d' });
    await cluster.put('lock:report', '{"holder":"shop-2","id":"7"}', { ...JSON_TYPE, query: '&ttl=1h' });
    await at('keys', { key: 'picture' }, async (page) => {
      const picture = page.getByRole('img', { name: 'The stored picture' });
      await eventually(async () => assert.equal(await picture.evaluate((image) => image.naturalWidth), 7));
      await page.getByRole('link', { name: 'bytes expires in 7 days' }).click();
      await shows(page, /0000 +ff 00 41 +··A/);
      const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Download')]);
      assert.deepEqual([...readFileSync(await download.path())], [0xff, 0, 0x41]);
      await page.getByRole('link', { name: 'report', exact: true }).click();
      await shows(page, /This is a lock, held by shop-2, free in \d+ min/);
    });
  });

  it('says of a rate limit when it is full again', async () => {
    await cluster.send('PATCH', '/kv/rate:ada?rate=10&per=10d&cost=3');
    await at('keys', { key: 'rate:ada' }, (page) => shows(page, 'This is a rate limit, whose bucket is full again in 3 days.'));
  });

  it('does not pass off the timestamp of a reserved key as the time of its write', () => at('keys', { key: 'stamped' }, async (page) => {
    await click(page, 'Create it');
    await click(page, 'Save');
    await shows(page.locator('.facts'), 'of the last write, or of a later read');
    assert.deepEqual(await page.locator('dt').allTextContents(), ['Type', 'Timestamp', 'Expires', 'ETag']);
    await page.getByRole('link', { name: 'Explain this key' }).click();
    await shows(page.getByRole('region', { name: 'Replica node1' }), 'Timestamp');
  }));

  it('shows whole names below a prefix that ends within them', async () => {
    await Promise.all(['user/u4320', 'user/u4321/cart'].map((key) => cluster.put(key, '')));
    for (const [delimiter, names] of [['/', ['u4321/', 'u4320']], ['', ['user/u4320', 'user/u4321/cart']]]) {
      await at('keys', { prefix: 'user/u432', delimiter }, async (page) => {
        await shows(page.locator('.tree'), '0 B');
        assert.deepEqual(await page.locator('.tree .key-name').allTextContents(), names);
      });
    }
  });

  it('brings the whole editor onto the screen, also with a refusal', async () => {
    await cluster.put('tall', JSON.stringify(Array.from({ length: 60 }, (_, index) => index)), JSON_TYPE);
    await at('keys', { key: 'tall' }, async (page) => {
      await click(page, 'Edit');
      await assertOnScreen(page.locator('.editor'));
      await page.getByLabel('Expires after').fill('soon');
      await page.keyboard.press('Enter');
      await page.getByRole('alert').waitFor();
      await assertOnScreen(page.locator('.editor'));
    }, SMALL_DESK);
  });

  it('edits a document without changing its digits, order or expiry', async () => {
    await cluster.put('exact', '{"b":12345678901234567890,"1":1.0,"value":[]}', { ...JSON_TYPE, query: '&expires=2090-01-01T00:00:00Z' });
    await at('keys', { key: 'exact' }, async (page) => {
      await showsValue(page, '{\n  "b": 12345678901234567890,\n  "1": 1.0,\n  "value": []\n}');
      await click(page, 'Edit');
      const field = page.getByRole('textbox', { name: 'Value' });
      const stored = await field.inputValue();
      await field.fill('{"half":');
      await click(page, 'Save');
      await shows(page.getByRole('alert'), /JSON/);
      await field.fill(stored.replace('[]', '[2]'));
      await click(page, 'Save');
      await shows(page, 'Saved.');
    });
    assert.equal(await cluster.get('exact'), '{"b":12345678901234567890,"1":1.0,"value":[2]}');
    assert.match(await cluster.send('GET', '/kv/exact'), /"expires":"2090-01-01T00:00:00/);
  });

  it('overwrites and deletes nothing that the user has not seen', () => at('keys', { key: 'contested' }, async (page) => {
    await click(page, 'Create it');
    await page.getByRole('textbox', { name: 'Value' }).fill('mine');
    for (const theirs of ['created by them', 'changed by them']) {
      await cluster.put('contested', theirs);
      await showsValue(page, theirs);
      await click(page, 'Save');
      await shows(page, 'Nothing was overwritten');
      assert.equal(await cluster.get('contested'), theirs);
      await click(page, 'I have seen it, replace that instead');
    }
    await click(page, 'Save');
    await showsValue(page, 'mine');
    await click(page, 'Delete');
    await cluster.put('contested', 'still needed');
    await click(page, 'Delete it');
    await shows(page, 'Nothing was overwritten');
    assert.equal(await cluster.get('contested'), 'still needed');
  }));

  it('takes over the expiry that somebody else has set, unless the user has changed that field', () => at('keys', { key: 'expiring' }, async (page) => {
    async function expiryAfterConflict(theirs, query, typed) {
      await click(page, 'Edit');
      await valueField(page).fill('mine');
      if (typed !== undefined) await page.getByLabel('Expires after').fill(typed);
      await cluster.put('expiring', theirs, { query });
      await showsValue(page, theirs);
      await click(page, 'I have seen it, replace that instead');
      await click(page, 'Save');
      await showsValue(page, 'mine');
      return JSON.parse(await cluster.send('GET', '/kv/expiring')).expires?.slice(0, 4);
    }
    await cluster.put('expiring', 'lasting');
    assert.equal(await expiryAfterConflict('set', '&expires=2090-01-01T00:00:00Z'), '2090');
    assert.equal(await expiryAfterConflict('removed', ''), undefined);
    assert.equal(await expiryAfterConflict('set again', '&expires=2091-01-01T00:00:00Z'), '2091');
    assert.equal(await expiryAfterConflict('prolonged', '&expires=2092-01-01T00:00:00Z', ''), undefined);
  }));

  it('says that pasted line ends would change, and keeps them if asked', () => at('keys', { key: 'pasted' }, async (page) => {
    await click(page, 'Create it');
    await paste(page, 'a\r\nb\r\n');
    await shows(page, 'The pasted CRLF line ends will be saved as LF');
    await click(page, 'Save all as CRLF');
    await page.getByText('The pasted').waitFor({ state: 'detached' });
    await click(page, 'Save');
    await shows(page, 'Saved.');
    assert.equal(await cluster.get('pasted'), 'a\r\nb\r\n');
    await click(page, 'Edit');
    await paste(page, 'c\r\nd\n');
    await shows(page, 'The pasted LF line ends will be saved as CRLF');
    await click(page, 'Save all as LF');
    await shows(page, 'The pasted CRLF line ends will be saved as LF');
  }, CLIPBOARD));

  const edits = [
    ['text/csv', 'a\r\nb\n', 'text', 'c,d'],
    ['application/x-protobuf', Uint8Array.of(0xff), 'file', 'new'],
    ['application/ld+json', '{"@id":1}', 'json', '{"@id":2}'],
  ];
  for (const [type, stored, format, edited] of edits) {
    it(`keeps and shows the type ${type} of a value that is saved as ${format}`, async () => {
      const key = `typed-${format}`;
      await cluster.put(key, stored, { type });
      await at('keys', { key }, async (page) => {
        await click(page, 'Edit');
        await page.getByLabel('Store as').selectOption(format);
        if (format === 'file') await page.locator('[type=file]').setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from(edited) });
        else await valueField(page).fill(edited);
        await click(page, 'Save');
        await shows(page, 'Saved.');
        assert.deepEqual(await storedAs(key), [edited, type]);
        await click(page, 'Edit');
        assert.equal(await page.getByLabel('Content type').inputValue(), type);
      });
    });
  }

  it('checks JSON that has a content type, and stores a document once the type is taken out', async () => {
    await cluster.put('retyped', '1');
    await at('keys', { key: 'retyped' }, async (page) => {
      await click(page, 'Edit');
      await page.getByLabel('Store as').selectOption('json');
      await valueField(page).fill('[1');
      await click(page, 'Save');
      await shows(page.getByRole('alert'), /JSON/);
      await valueField(page).fill('[1]');
      await page.getByLabel('Content type').fill('');
      await click(page, 'Save');
      await shows(page, 'Saved.');
    });
    assert.deepEqual(await storedAs('retyped'), [[1], undefined]);
  });

  it('shows and edits JSON indented and in colour, also when it is stored as text, and keeps its bytes', async () => {
    const stored = `{"a": 1.50, "b": [true, "${'long \\u00fc '.repeat(400)}"]}\n`;
    await cluster.put('coloured', stored);
    await at('keys', { key: 'coloured' }, async (page) => {
      await click(page, 'Edit');
      const typed = await valueField(page).inputValue();
      assert.match(typed, /^{\n {2}"a": 1.50,\n/);
      for (const pre of [page.locator('pre.value'), page.locator('.editor pre')]) {
        assert.equal((await pre.textContent()).trim(), typed);
        assert.equal(await pre.locator('span').evaluateAll((spans) => new Set(spans.map((span) => globalThis.getComputedStyle(span).color)).size), 4);
      }
      assert.equal(await valueField(page).evaluate((field) => field.scrollHeight - field.clientHeight), 0, 'the text would scroll away from its colours');
      await click(page, 'Save');
      await shows(page, 'Saved.');
    });
    assert.equal(await cluster.get('coloured'), stored);
  });

  it('stores a JSON file byte for byte', () => at('keys', { key: 'upload' }, async (page) => {
    await cluster.send('PUT', '/kv/upload', { body: '{"value":"old"}' });
    await showsValue(page, 'old');
    for (const text of ['\ufeff{"a": "ü"}\n', '"hi"', '{"half":']) {
      await click(page, 'Edit');
      await page.getByLabel('Store as').selectOption('file');
      await page.locator('[type=file]').setInputFiles({ name: 'a.json', mimeType: 'application/json', buffer: Buffer.from(text) });
      await click(page, 'Save');
      await shows(page, 'Saved.');
      assert.deepEqual(await storedAs('upload'), [text, 'application/json']);
      await shows(page, `application/json, ${Buffer.byteLength(text)} B`);
    }
  }));

  it('keeps the bytes and the type of a value that a text area cannot hold, and does not empty it', async () => {
    const envelopes = ['{"value":"a\\r\\nb\\n"}', '{"value":"a\\rb","contentType":"text/CSV"}', '{"value":[1,\r\n2,\n3]}', '{"valueBase64":"/wBB"}'];
    await at('keys', {}, async (page) => {
      for (const [index, body] of envelopes.entries()) {
        const key = `uneditable${index}`;
        await cluster.send('PUT', `/kv/${key}`, { body });
        const before = [await storedAs(key), await cluster.get(key)];
        await page.getByRole('link', { name: key }).click();
        await page.getByRole('heading', { name: key }).waitFor();
        await click(page, 'Edit');
        await page.getByLabel('Store as').selectOption('text');
        await click(page, 'Save');
        await shows(page, 'No text is entered');
        await page.getByLabel('Store as').selectOption('file');
        await click(page, 'Save');
        await shows(page, 'Saved.');
        assert.deepEqual([await storedAs(key), await cluster.get(key)], before);
      }
    });
  });

  it('does not store a key for ever that has expired during its edit', async () => {
    await cluster.put('fleeting', 'old', { query: '&ttl=1h' });
    await at('keys', { key: 'fleeting' }, async (page) => {
      await click(page, 'Edit');
      await cluster.send('PATCH', '/kv/fleeting?ttl=1ms');
      await shows(page, 'This key has no value');
      await click(page, 'I have seen it, replace that instead');
      await click(page, 'Save');
      await shows(page, 'There is no expiry to keep');
      await assert.rejects(cluster.get('fleeting'), /not_found/);
      await page.getByLabel('Expires after').fill('1h');
      await click(page, 'Save');
      await shows(page, 'Saved.');
    });
    assert.match(await cluster.send('GET', '/kv/fleeting'), /"expires"/);
  });

  it('never stores its own indentation, and stores the layout that the user asks for', async () => {
    await cluster.put('template', '{"a":1}');
    await at('keys', { key: 'template' }, async (page) => {
      await click(page, 'Edit');
      const indented = await valueField(page).inputValue();
      await valueField(page).fill(indented.replace('1', '$a'));
      await click(page, 'Save');
      await shows(page, 'The text is no longer JSON');
      await valueField(page).fill(indented);
      await click(page, 'Edit as stored');
      assert.equal(await valueField(page).inputValue(), '{"a":1}');
      await valueField(page).fill('{\n\t"a": 2\n}');
      await click(page, 'Save');
      await shows(page, 'Saved.');
    });
    assert.equal(await cluster.get('template'), '{\n\t"a": 2\n}');
  });

  it('says before the first change of a key that it will need a majority', async () => {
    await cluster.put('unreserved', 'plain');
    await at('keys', { key: 'unreserved' }, async (page) => {
      const warning = page.getByText('needs a majority');
      await click(page, 'Delete');
      await warning.waitFor();
      await click(page, 'Keep it');
      await click(page, 'Edit');
      await warning.waitFor();
      await click(page, 'Save');
      await click(page, 'Edit');
      await valueField(page).waitFor();
      await warning.waitFor({ state: 'detached' });
    });
  });

  it('confirms a change only beside its own result', () => at('keys', { key: 'unreserved' }, async (page) => {
    const assertNoConfirmation = async (theirs) => {
      await cluster.put('unreserved', theirs);
      await showsValue(page, theirs);
      assert.equal(await page.locator('.notice.good').count(), 0);
    };
    await save(page, 'mine');
    await assertNoConfirmation('changed by them');
    await click(page, 'Delete');
    await click(page, 'Delete it');
    await shows(page, 'Deleted.');
    await assertNoConfirmation('created by them');
  }));

  it('creates a new key below the prefix, and replaces none', () => at('keys', { prefix: 'new/' }, async (page) => {
    await cluster.put('new/taken', 'theirs');
    await click(page, 'New key');
    await click(page, 'Cancel');
    await shows(page, 'No key is open');
    await click(page, 'New key');
    await shows(page, 'needs a majority');
    await page.keyboard.type('taken');
    await valueField(page).fill('mine');
    await click(page, 'Save');
    await shows(page, 'a key of this name already exists');
    await page.getByRole('textbox', { name: 'Name' }).fill('new/free');
    await click(page, 'Save');
    await showsValue(page, 'mine');
    assert.deepEqual([await cluster.get('new/taken'), await cluster.get('new/free')], ['theirs', 'mine']);
  }));

  it('asks before an unsaved edit is lost, by whichever way', () => at('keys', { prefix: 'new/' }, async (page) => {
    const follow = (name) => page.getByRole('link', { name }).click();
    const answer = (action, choice) => Promise.all([page.waitForEvent('dialog').then((dialog) => dialog[choice]()), action()]);
    await follow('free');
    await click(page, 'Edit');
    await valueField(page).fill('unsaved');
    const ways = [
      () => page.evaluate('history.back()'), () => follow('taken'), () => follow('Explain this key'), () => click(page, 'New key'),
      () => click(page, 'Cancel'), () => page.evaluate('location.reload()'),
    ];
    for (const leave of ways) {
      await answer(leave, 'dismiss');
      assert.equal(await valueField(page).inputValue(), 'unsaved');
      assert.match(await page.evaluate('location.hash'), /^#\/keys.*free$/);
    }
    await page.getByLabel('Prefix').fill('new/t');
    await click(page, 'List');
    await page.getByRole('heading', { name: 'new/t' }).waitFor();
    assert.equal(await valueField(page).inputValue(), 'unsaved');
    await answer(() => follow('taken'), 'accept');
    await showsValue(page, 'theirs');
  }));

  it('works in ten windows at once, of which the one in use watches', () => at('keys', { prefix: 'new/', key: 'new/free' }, async (first) => {
    const isLive = (page) => Promise.all(['.key-view', '.stack'].map((part) => shows(page.locator(part), /^live$/)));
    const windows = [first];
    await isLive(first);
    while (windows.length < 10) {
      const page = await first.context().newPage();
      await page.goto(first.url());
      await isLive(page);
      windows.push(page);
    }
    await save(first, 'seen by all');
    await isLive(first);
    for (const page of windows) await showsValue(page, 'seen by all');
    await shows(windows.at(-1), 'read every 3 s');
  }));

  it('names what a default nginx lacks, and works with just that', async () => {
    const through = (directives, use) =>
      behindNginx(cluster.nodes.node1.port, directives, (url) => visit(browser, `${url}/console/#/keys?key=new/free`, use));
    const remedy = 'proxy_set_header Host $host';
    await through('', (page) => shows(page, remedy));
    await through(`${remedy};`, async (page) => {
      await shows(page.locator('.key-view'), /^live$/);
      await save(page, 'proxied');
      await showsValue(page, 'proxied');
      await click(page, 'Edit');
      await page.getByLabel('Store as').selectOption('file');
      await page.locator('[type=file]').setInputFiles({ name: 'large', mimeType: 'image/png', buffer: Buffer.alloc(2 ** 20 + 1) });
      await click(page, 'Save');
      await shows(page, 'client_max_body_size');
    });
  });

  it('pages through many keys, and watches only a directory of few', async () => {
    const items = Array.from({ length: 2100 }, (_, index) => ({ key: `many/${String(index).padStart(4, '0')}`, value: '' }));
    await eventually(async () => assert.ok(JSON.parse(await cluster.send('POST', '/kv', { body: JSON.stringify(items) })).every(({ status }) => status === 200)));
    await cluster.put('few/one', '1');
    await at('keys', {}, async (page) => {
      await click(page, 'many/');
      await shows(page, '0099');
      await click(page, 'Next 100');
      await shows(page, '0199');
      assert.equal(await page.locator('.below a').count(), 100);
      await assertOnScreen(page.getByRole('link', { name: '0100' }));
      await click(page, 'few/');
      await shows(page, 'live in few/');
      await cluster.put('few/two', '2');
      await page.getByRole('link', { name: 'two' }).waitFor();
      await cluster.put('polled', '3');
      await page.getByRole('link', { name: 'polled' }).waitFor();
    });
  });

  it('shows held locks first and on a laptop\'s screen, keeps the focus in the prefix, and leaves an emptied page', async () => {
    const released = Array.from({ length: 10 }, (_, index) => ({ key: `lock:done${index}`, value: { holder: 'cron', released: true } }));
    const paged = Array.from({ length: 101 }, (_, index) => ({ key: `paged/${1000 + index}`, value: '' }));
    await cluster.send('POST', '/kv', { body: JSON.stringify([...released, ...paged]) });
    await at('keys', {}, async (page) => {
      await page.getByLabel('Prefix').fill('paged/');
      await page.keyboard.press('Enter');
      await shows(page, '1099');
      assert.equal(await page.evaluate('document.activeElement.id'), 'prefix');
      await assertOnScreen(page.getByText('held by shop-2'));
      await click(page, 'Next 100');
      await page.getByRole('link', { name: '1100' }).waitFor();
      await cluster.send('DELETE', '/kv/paged%2F1100');
      await shows(page, '1099');
    }, LAPTOP);
  });

  it('works by the keyboard alone', () => at('cluster', {}, async (page) => {
    const { keyboard } = page;
    async function reach(name, key = 'Tab') {
      for (let presses = 0; presses < 40; presses++) {
        await keyboard.press(key);
        if ((await page.evaluate('document.activeElement.innerText')).startsWith(name)) return;
      }
      assert.fail(`${key} does not reach ${name}`);
    }
    await shows(page, 'All 3 nodes are up');
    await reach('Keys');
    await keyboard.press('Enter');
    await shows(page, 'few/');
    await reach('few/');
    await keyboard.press('ArrowRight');
    await page.getByRole('link', { name: 'two' }).waitFor();
    await reach('two', 'ArrowDown');
    await keyboard.press('Enter');
    await page.locator('h2:focus').waitFor();
    await showsValue(page, '2');
    // The value does not wait for the answer about the right to write, but the button does.
    await page.getByRole('button', { name: 'Edit' }).waitFor();
    await reach('Edit');
    await keyboard.press('Enter');
    await page.locator('textarea:focus').waitFor();
    await keyboard.press('End');
    await keyboard.type('2');
    await reach('Save');
    await keyboard.press('Enter');
    await showsValue(page, '22');
    await page.locator('h2:focus').waitFor();
    await keyboard.press('Escape');
    await shows(page.locator('a:focus'), 'two');
  }));

  for (const [name, options] of Object.entries({ 'a desk in the light': {}, 'a phone in the dark': { ...PHONE, colorScheme: 'dark' } })) {
    it(`is accessible and fits at ${name}`, () => at('cluster', {}, async (page) => {
      await shows(page, 'All 3 nodes are up');
      await assertAccessible(page);
      await page.goto(`${cluster.url()}/console/#/keys?key=exact`);
      await click(page, 'Edit');
      await shows(page, 'shop-2');
      await assertAccessible(page);
      await page.getByRole('link', { name: 'Explain this key' }).click();
      await shows(page, 'replica 3');
      await assertAccessible(page);
      await page.getByRole('link', { name: 'API' }).click();
      await page.getByText('Write a value').click();
      await shows(page, 'time to live');
      await assertAccessible(page);
    }, options));
  }

  it('shows every route of the OpenAPI document', () => at('api', {}, async (page) => {
    const operations = Object.values(JSON.parse(await cluster.send('GET', '/openapi.json')).paths).flatMap(Object.values);
    await page.getByText('Write a value').waitFor();
    await page.evaluate('document.querySelectorAll("details").forEach((route) => { route.open = true; })');
    await eventually(async () => assert.equal(await page.getByRole('heading', { name: 'Responses' }).count(), operations.length));
    await page.getByText('Explanation', { exact: true }).click();
    await shows(page, 'hintsUnknown');
  }));

  it('lets no page of another origin write, nor frame the console', async (test) => {
    const foreign = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end('<iframe></iframe>'));
    const port = await listening(foreign);
    const page = await browser.newPage();
    test.after(() => Promise.all([page.close(), foreign.close()]));
    await page.goto(`http://localhost:${port}`);
    await page.evaluate((node) => Promise.allSettled([
      fetch(`${node}/kv/foreign`, { method: 'PUT', body: 'x' }),
      fetch(`${node}/kv`, { method: 'POST', mode: 'no-cors', body: new Blob(['[{"key":"foreign","value":"x"}]']) }),
    ]), cluster.url());
    await assert.rejects(cluster.get('foreign'), /not_found/);
    const refusal = page.waitForEvent('console', (message) => message.text().includes('frame-ancestors'));
    await page.locator('iframe').evaluate((frame, node) => { frame.src = `${node}/console/`; }, cluster.url());
    await refusal;
  });

  it('is not served under a foreign name, whose pages cannot change the members either', () => {
    return visit(browser, `http://${FOREIGN_HOST}:${cluster.nodes.node1.port}/console/`, async (page) => {
      await shows(page, 'foreign_host');
      const code = await page.evaluate(async () => (await (await fetch('/cluster/leave', { method: 'POST', body: '{"id":"node2"}' })).json()).code);
      assert.equal(code, 'foreign_host');
    });
  });

  it('shows what takes the space as bars that lead into directories', async () => {
    const name = MARKUP.replace('/', '');
    await cluster.put('du:shop:a/1', 'x'.repeat(3061), { query: '&ttl=1h' });
    await cluster.put(`du:shop:b/${name}`, 'x'.repeat(1014 - name.length));
    await at('usage', { prefix: 'du' }, async (page) => {
      const directories = page.locator('.card', { hasText: 'Largest directories' });
      await shows(directories, '4 KiB in 2 keys, 25% without a TTL');
      await shows(page, /of 1 MiB$/);
      await shows(page, `du:shop:b/${name}`);
      await assertAccessible(page);
      await directories.getByRole('link', { name: 'du:shop:', exact: true }).click();
      await eventually(async () => assert.deepEqual(await directories.getByRole('link').allTextContents(), ['du:shop:a/', 'du:shop:b/']));
    });
  });

  it('warns of a quota for as long as it rejects writes', async () => {
    const half = 'x'.repeat(600_000);
    await cluster.put('du:half', half);
    await assert.rejects(cluster.send('PUT', '/kv/du:more?raw', { body: half, type: 'text/plain' }), /quota_exceeded/);
    await at('usage', { prefix: 'du' }, (page) => shows(page.locator('li.bad'), /of 1 MiB, used up$/));
    await visit(browser, cluster.url(), async (page) => {
      await shows(page.locator('.notice.warn'), 'The quota for prefix "du:" is used up on node1');
      await shows(page.locator('.members'), 'quota used up');
      await assertAccessible(page);
      await cluster.send('DELETE', '/kv/du:half');
      await shows(page.locator('.notice.good'), 'All 3 nodes are up.');
    });
  });

  it('shows a stale replica, and sees it catch up', () => at('explain', { key: 'lagging' }, async (page) => {
    const replica = page.getByRole('region', { name: 'Replica node3' });
    await shows(replica, 'It holds nothing');
    const release = cluster.hold('/internal/replicate', ['node3']);
    // Anti-entropy may mend the replica before the page has asked, so the key is written until the page has seen it stale.
    await eventually(async () => {
      await cluster.put('lagging', 'ripe');
      assert.equal(await page.locator('.ring .member.warn .name').allTextContents().then(String), 'node3');
      const reads = page.waitForResponse(/\/kv\/lagging\?r=3$/, { timeout: 5000 });
      await Promise.all([reads, page.getByRole('status').getByRole('button', { name: 'Read it, and watch the repair' }).click({ timeout: 5000 })]);
    });
    release();
    await shows(page.getByRole('log'), 'node3 caught up');
    await shows(replica, 'ripe');
  }));

  it('keeps the newest events in its log while the oldest give way', async () => {
    await cluster.put('busy', 'value', { query: '&w=all' });
    const explanation = JSON.parse(await cluster.send('GET', '/cluster/explain/busy'));
    await at('explain', {}, async (page) => {
      await page.route(/cluster\/explain/, (route) => route.fulfill({ json: explanation }));
      await page.goto(`${page.url()}key=busy`);
      await shows(page, 'Nothing has changed yet');
      const events = [];
      for (const count of [7, 3, 2]) {
        const replicas = Array.from({ length: count }, (_, index) => `new${events.length + index}`);
        explanation.hints = replicas.map((replica) => ({ keeper: 'node1', replica }));
        events.push(...replicas);
        await shows(page.getByRole('log'), replicas[0]);
        assert.deepEqual((await page.getByRole('log').innerText()).match(/new\d+/g), events.slice(-8));
      }
    });
  });

  it('says who cannot reach whom', () => at('cluster', {}, async (page) => {
    cluster.admit = async ({ headers }, id) => assert.notDeepEqual([headers['x-kvorum-node'], id], ['node2', 'node3']);
    await shows(page, 'node2 cannot reach node3');
    assert.equal(await page.locator('.ring .link.broken').count(), 1);
    cluster.admit = async () => {};
    await shows(page, 'All 3 nodes are up');
  }));

  it('goes on while a node is dead, and shows the hint that waits for it', () => at('cluster', {}, async (page) => {
    await cluster.kill('node3');
    await shows(page, 'node3 is down. Every key still has a quorum');
    await shows(page, 'kvorum cluster leave node3 --wait');
    await page.goto(`${cluster.url()}/console/#/keys?key=lagging`);
    await click(page, 'Edit');
    await page.getByRole('textbox', { name: 'Value' }).fill('missed');
    await click(page, 'Save');
    await shows(page, 'Saved.');
    await page.getByRole('link', { name: 'Explain this key' }).click();
    const replica = page.getByRole('region', { name: 'Replica node3' });
    await shows(replica, 'A hint waits for it');
    await cluster.start('node3');
    await shows(replica, 'missed');
  }));

  it('shows a move, and what it waits for', () => at('cluster', {}, async (page) => {
    await cluster.settled();
    const release = cluster.hold('/internal/transfer', NODES);
    await eventually(() => cluster.send('POST', '/cluster/layout', { body: '{"w":3}' }));
    await shows(page, 'The layout is changing');
    await shows(page, 'to n=3,w=3,r=2: 0%, waiting for node');
    await shows(page, 'kvorum cluster set --cancel');
    await assertAccessible(page);
    release();
    await shows(page, 'W = 3');
  }));

  it('leads to the other members when its own node dies', () => at('cluster', {}, async (page) => {
    await shows(page, 'N = 3');
    await cluster.kill('node1');
    await shows(page, 'The node does not answer');
    assert.equal(await page.getByRole('link', { name: 'node2' }).getAttribute('href'), `http://${cluster.nodes.node2.address}/console/`);
    await assertAccessible(page);
  }));
});
