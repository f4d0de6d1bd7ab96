// Calls every route through openapi-fetch with the types of openapi-typescript, without a cast.
import assert from 'node:assert/strict';
import createClient from 'openapi-fetch';
import type { operations, paths } from './schema.js';

const [baseUrl, token] = process.argv.slice(2);
const options = { baseUrl, headers: { Authorization: `Bearer ${token}` } };
const kv = createClient<paths, `application/${'json' | 'problem+json'}`>(options);
/** Without the second type argument, an answer that can also be a stream has the further type string. */
const anyMedia = createClient<paths>(options);
const prefix = 'openapi-typescript/';
const key = `${prefix}a/../ü ?#%+`;
const params = { path: { key } };
const value = { items: [1, null], paid: false };

// A route that is missing here does not compile.
const calls: Record<keyof operations, () => Promise<void>> = {
  async putKey() {
    const create = () => kv.PUT('/kv/{key}', { params: { ...params, header: { 'If-None-Match': '*' } }, body: { value, ttl: '1h' } });
    assert.equal((await create()).data?.key, key);
    assert.equal((await create()).error?.code, 'precondition_failed');
  },
  async getKey() {
    assert.deepEqual((await kv.GET('/kv/{key}', { params })).data?.value, value);
    const { data } = await anyMedia.GET('/kv/{key}', { params });
    assert.deepEqual(typeof data !== 'string' && data?.value, value);
    assert.equal((await kv.GET('/kv/{key}', { params: { ...params, query: { raw: true } }, parseAs: 'text' })).data, JSON.stringify(value));
  },
  async listKeys() {
    const { data } = await anyMedia.GET('/kv', { params: { query: { prefix } } });
    assert.equal(typeof data !== 'string' && data?.keys?.[0].key, key);
    const events = await kv.GET('/kv', { params: { query: { prefix, watch: true } }, parseAs: 'stream' });
    assert.match(events.response.headers.get('Content-Type') ?? '', /event-stream/);
    await events.data?.cancel();
  },
  async getBackupPage() {
    const { response } = await anyMedia.POST('/backup/page', { params: { query: { prefix } }, body: {}, parseAs: 'stream' });
    assert.match(await response.text(), /"version":/);
  },
  async batch() {
    const { data } = await anyMedia.POST('/kv', { body: [{ op: 'get', key }, { op: 'get', key: 'absent' }] });
    assert.deepEqual(typeof data !== 'string' && data?.map(({ status }) => status), [200, 404]);
  },
  patchKey: async () => assert.equal((await kv.PATCH('/kv/{key}', { params: { path: { key: prefix } }, body: { add: 2 } })).data?.value, 2),
  explainKey: async () => assert.equal((await kv.GET('/cluster/explain/{key}', { params })).data?.merged?.siblings[0].value?.format, 'json'),
  deleteKey: async () => assert.deepEqual((await kv.DELETE('/kv/{key}', { params: { ...params, query: { take: true } } })).data?.value, value),
  getOwners: async () => assert.equal((await kv.GET('/cluster/owners/{key}', { params })).data?.key, key),
  getMembers: async () => assert.ok((await kv.GET('/cluster/nodes')).data?.nodes[0].self),
  getClusterStatus: async () => assert.ok((await kv.GET('/cluster/status')).data?.nodes[0].voting?.state === 'ready'),
  join: async () => assert.ok((await kv.POST('/cluster/join', { body: { id: 'node1', address: new URL(baseUrl).host } })).data?.nodes[0].self),
  leave: async () => assert.equal((await kv.POST('/cluster/leave', { body: { id: 'nobody' } })).error?.code, 'unknown_member'),
  confirm: async () => assert.ok((await kv.POST('/cluster/confirm')).data?.nodes[0].self),
  getLayout: async () => assert.equal((await kv.GET('/cluster/layout')).data?.present?.members[0].id, 'node1'),
  setLayout: async () => assert.equal((await kv.POST('/cluster/layout', { body: { n: 1, dryRun: true } })).data?.from?.n, 1),
  cancelMove: async () => assert.equal((await kv.POST('/cluster/layout/cancel')).data?.next, null),
  getRing: async () => assert.equal((await kv.GET('/cluster/ring')).data?.shares.node1, 1),
  getRanges: async () => assert.ok((await kv.GET('/cluster/ranges')).data?.ranges),
  getQuotas: async () => assert.deepEqual((await kv.GET('/cluster/quotas')).data?.quotas, []),
  reportTask: async () => assert.equal((await kv.POST('/cluster/tasks', { body: { id: 1, kind: 'backup', ended: true } })).data?.maxBytesPerSecond, null),
  getHealth: async () => assert.equal((await kv.GET('/health')).data?.quorum?.n, 1),
  getLiveness: async () => assert.ok((await kv.GET('/health/live')).data?.status),
  getReadiness: async () => assert.ok((await kv.GET('/health/ready')).data?.ready),
  getServing: async () => assert.ok((await kv.GET('/health/serving')).data?.serving),
  getUsable: async () => assert.ok((await kv.GET('/health/usable')).data?.serving),
  getMetrics: async () => assert.match((await kv.GET('/metrics', { parseAs: 'text' })).data ?? '', /kvorum_/),
  getOpenApi: async () => assert.equal((await kv.GET('/openapi.json')).data?.openapi, '3.1.0'),
};
for (const call of Object.values(calls)) await call();
