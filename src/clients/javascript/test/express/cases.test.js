// The cases of session-cases.json, which the stores for Spring, Vert.x and Django run too.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { KvorumStore } from 'kvorum/express';
import { all, connect, newKey } from '../support.js';

/** @type {{ rule: number, name: string, stored: object, rows: [string, string, ...any[]][] }[]} */
const CASES = JSON.parse(readFileSync('src/clients/session-cases.json', 'utf8')).cases;

/** @param {any} session */
const itemsOf = (session) =>
  session && Object.fromEntries(Object.entries(session).filter(([name, value]) => name !== 'cookie' && value !== null));

for (const { rule, name, stored, rows } of CASES.filter(({ rows }) => rows.every(([, step]) => step !== 'changeId'))) {
  test(`rule ${rule}: ${name}`, async (t) => {
    const [kv, prefix] = [connect(t), newKey()];
    const store = new KvorumStore(kv, { prefix });
    const etags = async () => (await all(kv.entries(prefix))).map(({ etag }) => etag);
    /** @type {Record<string, (session: any, ...args: any[]) => unknown>} */
    const steps = {
      set: (session, item, value) => (session[item] = value),
      assignBack: (session, item) => (session[item] = session[item] || []),
      append: (session, item, element) => session[item].push(element),
      remove: (session, item) => delete session[item],
      save: (session) => promisify(session.save).call(session),
      async saveWithoutWrite(session) {
        const before = await etags();
        await steps.save(session);
        assert.deepEqual(await etags(), before);
      },
      logout: (session) => promisify(session.destroy).call(session),
      expect: async (session, items) => assert.deepEqual(itemsOf(await store.get(session.id)), items),
      expectSessions: async (_, count) => assert.equal(await store.length(), count),
    };

    await store.set('id', { ...stored, cookie: { originalMaxAge: null } });
    const sessions = new Map();
    for (const request of new Set(rows.map(([request]) => request))) sessions.set(request, await promisify(store.load).call(store, 'id'));
    for (const [request, step, ...args] of rows) await steps[step](sessions.get(request), ...args);
  });
}
