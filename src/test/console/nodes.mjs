// Real nodes of target/kvorum.jar, on free ports of the loopback interface.
import { execFileSync, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const TARGET = fileURLToPath(new URL('../../../target/', import.meta.url));
export const PATIENCE_MS = 60_000;
const JAVA = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx512m', `-XX:SharedArchiveFile=${TARGET}kvorum.jsa`, '-jar', `${TARGET}kvorum.jar`];
// Below the ephemeral ports, which the system may give to any other socket while a node is starting or dead.
const PORTS = [20_000, 32_768];
const drawnPorts = new Set();

/** Tries `check` until it does not throw, and gives its result. Gives up early, with the signal's reason, once that is aborted. */
export async function eventually(check, signal) {
  const deadline = Date.now() + PATIENCE_MS;
  for (;;) {
    try {
      return await check();
    } catch (failure) {
      signal?.throwIfAborted();
      if (Date.now() > deadline) throw failure;
      await pause(100);
    }
  }
}

export function kvorum(...args) {
  return execFileSync('java', [...JAVA, ...args], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();
}

export async function listening(server, port = 0) {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return server.address().port;
}

/** A port that is free now, and that no earlier call has given. */
export async function freePort() {
  const port = randomInt(...PORTS);
  if (drawnPorts.has(port)) return freePort();
  drawnPorts.add(port);
  const server = createServer();
  try {
    await listening(server, port);
  } catch (failure) {
    if (failure.code === 'EADDRINUSE') return freePort();
    throw failure;
  }
  await once(server.close(), 'close');
  return port;
}

/** A server that stands before a node, so that a test can hold up or cut the calls of its peers. */
function proxy(port, admit) {
  return createServer({ keepAliveTimeout: 0 }, async (incoming, outgoing) => {
    const cut = () => outgoing.destroy();
    try {
      await admit(incoming);
    } catch {
      return cut();
    }
    const { method, url: path, headers } = incoming;
    incoming.pipe(request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (answer) => {
      outgoing.writeHead(answer.statusCode, { ...answer.headers, connection: 'keep-alive' });
      answer.on('error', cut).pipe(outgoing);
    }).on('error', cut));
  });
}

export class Cluster {
  nodes = {};
  /** Gets each call to a proxied node with that node's id, and settles when it may pass. A rejection cuts its connection. */
  admit = async () => {};
  /** Aborted when a node exits that no test has killed. */
  #running = new AbortController();

  /** @param name of the directory below target/console for data and logs */
  constructor(name) {
    this.directory = `${TARGET}console/${name}`;
    rmSync(this.directory, { recursive: true, force: true });
    mkdirSync(this.directory, { recursive: true });
  }

  /** Founds a cluster of node1, node2 and so on, in these zones. The peers reach the `proxied` ones through `this.admit`. */
  async found(zones, settings, proxied = []) {
    for (const [index, zone] of zones.entries()) {
      const port = await freePort();
      this.nodes[`node${index + 1}`] = { zone, port, address: `localhost:${port}` };
    }
    for (const id of proxied) {
      const node = this.nodes[id];
      node.proxy = proxy(node.port, (call) => this.admit(call, id));
      node.address = `localhost:${await listening(node.proxy)}`;
    }
    this.settings = settings;
    await Promise.all(Object.keys(this.nodes).map((id) => this.start(id)));
  }

  url(id = 'node1') {
    return `http://localhost:${this.nodes[id].port}`;
  }

  async start(id) {
    const node = this.nodes[id];
    const peers = Object.entries(this.nodes).map(([peer, { address }]) => `${peer}=${address}`).join();
    const settings = [`node.zone=${node.zone}`, `http.advertised=${node.address}`, 'log.requests=errors', ...this.settings];
    const log = openSync(`${this.directory}/${id}.log`, 'a');
    node.process = spawn('java',
      [...JAVA, 'server', '--id', id, '--addr', `:${node.port}`, '--data-dir', this.directory, '--peers', peers, ...settings.flatMap((setting) => ['--set', setting])],
      { stdio: ['ignore', log, log] });
    const child = node.process;
    node.ended = once(child, 'exit').then(([status, signal]) => `exited with ${signal ?? `status ${status}`}`, (failure) => `did not start (${failure.message})`)
      .then((how) => child.killed || this.#running.abort(new Error(`${id} ${how}. ${this.#endOfLog(id)}`)));
    await this.#eventually(() => this.send('GET', '/health/ready', { id }).catch((failure) => {
      throw new Error(`${id} is not ready: ${failure.cause?.code ?? failure.message}. ${this.#endOfLog(id)}`);
    }));
  }

  #eventually(check) {
    return eventually(check, this.#running.signal);
  }

  /** The last lines, without stack frames and the refusals of our own polling. */
  #endOfLog(id) {
    const lines = readFileSync(`${this.directory}/${id}.log`, 'utf8').split('\n').filter((line) => !/^(\s|$)|GET \/health\/ready/.test(line));
    return ['Its log ends:', ...lines.slice(-3).map((line) => line.slice(0, 300))].join('\n');
  }

  async kill(id) {
    this.nodes[id].process?.kill('SIGKILL');
    await this.nodes[id].ended;
  }

  async close() {
    await Promise.all(Object.keys(this.nodes).map((id) => this.kill(id)));
    Object.values(this.nodes).forEach((node) => node.proxy?.close().closeAllConnections());
  }

  /** Sends a request with `this.token`, and gives the text of the answer. Throws at an error status. */
  async send(method, path, { id, body, type = 'application/json' } = {}) {
    const headers = { 'Content-Type': type, ...(this.token && { Authorization: `Bearer ${this.token}` }) };
    const response = await fetch(this.url(id) + path, { method, body, headers });
    const text = await response.text();
    if (response.status >= 400) throw new Error(`${method} ${path}: ${text}`);
    return text;
  }

  /** Stores a value, and tries again while the cluster is busy with itself. */
  put(key, body, { type = 'text/plain', query = '', id } = {}) {
    return this.#eventually(() => this.send('PUT', `/kv/${encodeURIComponent(key)}?raw${query}`, { body, type, id }));
  }

  get(key) {
    return this.send('GET', `/kv/${encodeURIComponent(key)}?raw`);
  }

  /** Waits until all members are up and the zones are in force. */
  settled() {
    return this.#eventually(async () => {
      const { nodes, move, layout } = JSON.parse(await this.send('GET', '/cluster/status'));
      const unready = nodes.filter(({ state, voting, unreachable }) => state !== 'up' || voting?.state !== 'ready' || unreachable.length > 0)
        .map(({ id, state, detail, voting, unreachable }) => ({ id, state, detail, voting, unreachable }));
      if (unready.length > 0 || move || !layout.zones) {
        throw new Error(`The cluster has not settled: ${JSON.stringify({ zones: layout.zones, unready, move })}`);
      }
    });
  }

  /** Holds up the calls of this path to these nodes, until the function that this gives is called. */
  hold(path, ids) {
    let release;
    const held = new Promise((resolve) => { release = resolve; });
    this.admit = async ({ url }, id) => url === path && ids.includes(id) && held;
    return release;
  }
}
