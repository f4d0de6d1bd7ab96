// The Node side of comparison.py: callers.mjs kvorum|redis PORT MODULE_PATH
// It reads one load from each line of its input, and prints a line with the measurement.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';

const [store, port, modulePath] = process.argv.slice(2);
const library = await import(pathToFileURL(modulePath).href);
const isRedis = store === 'redis';
const client = isRedis
  ? new library.default(Number(port), '127.0.0.1')
  : new library.Kvorum(`127.0.0.1:${port}`, { timeout: 30_000 });

/** @param {{ operation: string, callers: number, size: number, binary: boolean, seconds: number }} load */
async function measure({ operation, callers, size, binary, seconds }) {
  const value = binary ? randomBytes(size) : 'x'.repeat(size);
  const read = (isRedis && binary ? client.getBuffer : client.get).bind(client);
  const write = (isRedis ? client.set : client.put).bind(client);
  const keys = Array.from({ length: callers }, (_, caller) => `${size}:${caller}`);
  let calls = 0;
  const processorBefore = process.cpuUsage();
  const startedAt = performance.now();

  /** @param {string} key */
  async function callRepeatedly(key) {
    do {
      if (operation === 'PUT') await write(key, value);
      else assert.equal((await read(key)).length, size);
      calls++;
    } while (performance.now() - startedAt < 1000 * seconds);
  }

  await Promise.all(keys.map(callRepeatedly));
  const { user, system } = process.cpuUsage(processorBefore);
  return {
    calls,
    seconds: (performance.now() - startedAt) / 1000,
    processor_seconds: (user + system) / 1e6,
  };
}

for await (const line of createInterface(process.stdin))
  console.log(JSON.stringify(await measure(JSON.parse(line))));
await (isRedis ? client.quit() : client.close());
