// Calls every route through OpenAPI Generator's typescript-fetch client, without a cast.
import assert from 'node:assert/strict';
import type { operations } from './schema.js';
import { ClusterApi, Configuration, KeysApi, NodeApi, ProblemFromJSON, ResponseError } from './typescript-fetch/index.js';

const [basePath, accessToken] = process.argv.slice(2);
const configuration = new Configuration({ basePath, accessToken });
const [keys, cluster, node] = [new KeysApi(configuration), new ClusterApi(configuration), new NodeApi(configuration)];
const prefix = 'typescript-fetch/';
const key = `${prefix}a/../ü ?#%+`;
const value = { items: [1, null], paid: false };

async function assertFails(call: Promise<unknown>, code: string): Promise<void> {
  const failure = await call.catch((thrown: unknown) => thrown);
  assert.ok(failure instanceof ResponseError);
  assert.equal(ProblemFromJSON(await failure.response.json()).code, code);
}

// A route that is missing here does not compile.
const calls: Record<keyof operations, () => Promise<void>> = {
  async putKey() {
    const create = () => keys.putKey({ key, ifNoneMatch: '*', putBody: { value, ttl: '1h' } });
    assert.equal((await create()).key, key);
    await assertFails(create(), 'precondition_failed');
  },
  async getKey() {
    assert.deepEqual((await keys.getKey({ key })).value, value);
    assert.equal(await (await keys.getKeyRaw({ key, raw: true })).raw.text(), JSON.stringify(value));
  },
  async listKeys() {
    assert.equal((await keys.listKeys({ prefix })).keys?.[0].key, key);
    const { raw: events } = await keys.listKeysRaw({ prefix, watch: true });
    assert.match(events.headers.get('Content-Type') ?? '', /event-stream/);
    await events.body?.cancel();
  },
  getBackupPage: async () => assert.match(await (await keys.getBackupPageRaw({ knownVersions: {}, prefix })).raw.text(), /"version":/),
  async batch() {
    const results = await keys.batch({ batchItem: [{ key: prefix, value: 1 }, { op: 'get', key: 'absent' }] });
    assert.deepEqual(results.map(({ status }) => status), [200, 404]);
  },
  patchKey: async () => assert.equal((await keys.patchKey({ key: prefix, add: 2 })).value, 3),
  explainKey: async () => assert.equal((await cluster.explainKey({ key })).merged?.siblings[0].value?.format, 'json'),
  deleteKey: async () => assert.deepEqual((await keys.deleteKey({ key, take: true })).value, value),
  getOwners: async () => assert.equal((await cluster.getOwners({ key })).key, key),
  getMembers: async () => assert.ok((await cluster.getMembers()).nodes[0].self),
  getClusterStatus: async () => assert.equal((await cluster.getClusterStatus()).nodes[0].voting?.state, 'ready'),
  join: async () => assert.ok((await cluster.join({ joinRequest: { id: 'node1', address: new URL(basePath).host } })).nodes[0].self),
  leave: () => assertFails(cluster.leave({ leaveRequest: { id: 'nobody' } }), 'unknown_member'),
  confirm: async () => assert.ok((await cluster.confirm()).nodes[0].self),
  getLayout: async () => assert.equal((await cluster.getLayout()).present?.members[0].id, 'node1'),
  setLayout: async () => assert.equal((await cluster.setLayout({ setLayoutRequest: { n: 1, dryRun: true } })).from?.n, 1),
  cancelMove: async () => assert.equal((await cluster.cancelMove()).present?.n, 1),
  getRing: async () => assert.equal((await cluster.getRing()).shares.node1, 1),
  getRanges: async () => assert.ok((await cluster.getRanges()).ranges),
  getQuotas: async () => assert.deepEqual((await cluster.getQuotas()).quotas, []),
  reportTask: async () => assert.ok(!(await cluster.reportTask({ taskReport: { id: 1, kind: 'backup', ended: true } })).maxBytesPerSecond),
  getHealth: async () => assert.equal((await node.getHealth()).quorum?.n, 1),
  getLiveness: async () => assert.ok((await node.getLiveness()).status),
  getReadiness: async () => assert.ok((await node.getReadiness()).ready),
  getServing: async () => assert.ok((await node.getServing()).serving),
  getUsable: async () => assert.ok((await node.getUsable()).serving),
  getMetrics: async () => assert.match(await node.getMetrics(), /kvorum_/),
  getOpenApi: async () => assert.equal((await node.getOpenApi()).openapi, '3.1.0'),
};
for (const call of Object.values(calls)) await call();
