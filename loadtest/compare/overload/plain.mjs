// Plain HTTP/1.1: each connection has one request at a time, and nothing is queued or retried. node:http would be too slow for the rate.

import { once } from 'node:events';
import { connect } from 'node:net';

const TIMEOUT_MS = 5000;
const OPENED_AT_ONCE = 100;

class Connection {
  /** @type {import('node:net').Socket | undefined} */
  #socket;
  /** @type {(status: number) => void} */
  #answered = () => {};

  /** @param {URL} url */
  constructor(url) {
    this.url = url;
  }

  open() {
    const socket = connect({ host: this.url.hostname, port: Number(this.url.port), noDelay: true }).setEncoding('latin1');
    let received = '';
    socket.on('data', (text) => {
      received += text;
      const head = received.indexOf('\r\n\r\n');
      if (head < 0 || received.length < head + 4 + Number(/content-length: (\d+)/i.exec(received)?.[1] ?? 0)) return;
      const status = Number(received.split(' ', 2)[1]);
      received = '';
      this.#answered(status);
    });
    // Each error is followed by 'close'.
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#socket = undefined;
      this.#answered(0);
    });
    return (this.#socket = socket);
  }

  /**
   * @param {string} line
   * @param {string} body
   * @returns {Promise<number>} the status, or 0 without an answer
   */
  async ask(line, body) {
    const socket = this.#socket ?? this.open();
    const timer = setTimeout(() => socket.destroy(), TIMEOUT_MS);
    socket.write(`${line} HTTP/1.1\r\nHost: ${this.url.host}\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
    const status = await new Promise((resolve) => (this.#answered = resolve));
    clearTimeout(timer);
    return status;
  }
}

/**
 * @param {string} urls
 * @param {number} count
 * @param {string} op
 * @param {string} value
 * @returns {Promise<(key: string) => Promise<void>>} a call that fails with the `name` of its cause
 */
export async function plainCalls(urls, count, op, value) {
  const nodes = urls.split(',').map((url) => new URL(url));
  const free = Array.from({ length: count }, (_, n) => new Connection(nodes[n % nodes.length]));
  for (let first = 0; first < count; first += OPENED_AT_ONCE) {
    await Promise.all(free.slice(first, first + OPENED_AT_ONCE).map((each) => once(each.open(), 'connect')));
  }
  const body = JSON.stringify({ value });
  return async (key) => {
    const connection = free.shift();
    if (!connection) throw { name: 'NoFreeConnection' };
    const status = await (op === 'put' ? connection.ask(`PUT /kv/${key}`, body) : connection.ask(`PATCH /kv/${key}?add=1`, ''));
    free.push(connection);
    if ([0, 500, 504].includes(status)) throw { name: 'UnknownOutcome' };
    if (status >= 300) throw { name: `status ${status}` };
  };
}
