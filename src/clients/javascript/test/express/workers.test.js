// Express with Passport and express-rate-limit, in two processes that share nothing but the nodes.

import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { newKey } from '../support.js';

const prefix = newKey();
const [one, other] = await Promise.all([startWorker(), startWorker()]);
after(() => [one, other].forEach(({ child }) => child.kill()));

async function startWorker() {
  const child = fork(new URL('worker.js', import.meta.url), [prefix]);
  const [port] = await once(child, 'message');
  /** Resolves as soon as the headers are there, which is when a browser follows a redirect. @param {string} path */
  const get = (path, cookie = '') => fetch(`http://127.0.0.1:${port}${path}`, { headers: { cookie }, redirect: 'manual' });
  return { child, get, page: async (cookie = '') => (await get('/', cookie)).json() };
}

/** @param {Response} response */
const cookieOf = (response) => response.headers.getSetCookie()[0].split(';')[0];

for (const path of ['/login', '/compressed/login']) {
  test(`the page after the redirect of ${path} has Passport's message, however slow the save is`, async () => {
    const redirect = one.get(`${path}?username=ada&password=wrong&pause=true`);
    await once(one.child, 'message');
    const first = await Promise.race([redirect.then(() => 'the redirect'), one.page().then(() => 'a later response')]);
    one.child.send('save');
    assert.equal(first, 'a later response');
    assert.deepEqual(await other.page(cookieOf(await redirect)), { messages: ['Wrong password'] });
  });
}

test('"log out everywhere" ends all sessions of one user', async () => {
  const logins = ['ada', 'ada', 'alan'].map(async (name) => cookieOf(await one.get(`/login?username=${name}&password=right`)));
  const cookies = await Promise.all(logins);
  assert.deepEqual(await Promise.all(cookies.map(other.page)), [{ user: 'ada' }, { user: 'ada' }, { user: 'alan' }]);
  await other.get('/log-out-everywhere', cookies[0]);
  assert.deepEqual(await Promise.all(cookies.map(one.page)), [{}, {}, { user: 'alan' }]);
});

test('a limit of ten admits ten of thirty requests at once', async () => {
  const responses = await Promise.all(Array.from({ length: 30 }, (_, index) => (index % 2 ? one : other).get('/limited')));
  assert.deepEqual(responses.map(({ status }) => status).sort(), [...Array(10).fill(200), ...Array(20).fill(429)]);
});
