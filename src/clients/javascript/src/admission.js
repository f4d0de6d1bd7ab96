// Limits a client's unfinished work. At the limit, the key with the most of it loses its newest, so
// that it cannot crowd out other keys.

import { UnavailableError } from './errors.js';

/** @typedef {{ refuse(error: UnavailableError): void }} Waiter */

const queueFullError = () =>
  new UnavailableError(
    'The request was not sent, because too many calls are waiting. ' +
      'Use batch(), or increase waitQueue',
  );

/** The place of one of the application's calls, which may run several operations. */
export class Ticket {
  /** @type {UnavailableError | undefined} */
  refusal;
  /** @type {Set<Waiter>} */
  #waiters = new Set();

  /** @param {string[]} keys without duplicates */
  constructor(keys) {
    this.keys = keys;
  }

  /** @param {Waiter} waiter is told if the place is lost, or was already */
  attach(waiter) {
    if (this.refusal) waiter.refuse(this.refusal);
    else this.#waiters.add(waiter);
  }

  /** @param {Waiter} waiter */
  detach(waiter) {
    this.#waiters.delete(waiter);
  }

  refuse() {
    this.refusal = queueFullError();
    for (const waiter of this.#waiters) waiter.refuse(this.refusal);
  }
}

export class Admission {
  #room;
  /**
   * Only a full queue needs tickets by key, so most leave before they are indexed.
   * @type {Set<Ticket>}
   */
  #unindexed = new Set();
  /**
   * Each key's tickets, oldest first.
   * @type {Map<string, Ticket[]>}
   */
  #byKey = new Map();
  /**
   * The keys with at least two tickets, those with at least three, and so on up to the busiest.
   * @type {Set<string>[]}
   */
  #busyKeys = [];

  /** @param {number} limit */
  constructor(limit) {
    this.#room = limit;
  }

  /** @param {string[]} keys without duplicates */
  enter(keys) {
    if (this.#room <= 0) this.#makeRoom(keys);
    this.#room--;
    const ticket = new Ticket(keys);
    this.#unindexed.add(ticket);
    return ticket;
  }

  /** @param {Ticket} ticket */
  #index(ticket) {
    for (const key of ticket.keys) {
      const tickets = this.#byKey.get(key);
      if (tickets) {
        (this.#busyKeys[tickets.length - 1] ??= new Set()).add(key);
        tickets.push(ticket);
      } else {
        this.#byKey.set(key, [ticket]);
      }
    }
  }

  /** @param {Ticket} ticket */
  leave(ticket) {
    if (ticket.refusal) return;
    this.#room++;
    if (this.#unindexed.delete(ticket)) return;
    for (const key of ticket.keys) {
      const tickets = this.#ticketsOf(key);
      if (tickets.length === 1) {
        this.#byKey.delete(key);
        continue;
      }
      tickets.splice(tickets.indexOf(ticket), 1);
      this.#busyKeys[tickets.length - 1].delete(key);
      if (this.#busyKeys.at(-1)?.size === 0) this.#busyKeys.pop();
    }
  }

  /** @param {string[]} keys the newcomer's */
  #makeRoom(keys) {
    for (const ticket of this.#unindexed) this.#index(ticket);
    this.#unindexed.clear();
    const [busiest] = this.#busyKeys.at(-1) ?? [];
    const longest = this.#ticketsOf(busiest);
    const newest = longest.at(-1);
    if (!newest || keys.some((key) => this.#ticketsOf(key).length + 1 >= longest.length))
      throw queueFullError();
    this.leave(newest);
    newest.refuse();
  }

  /** @param {string} key */
  #ticketsOf(key) {
    return this.#byKey.get(key) ?? [];
  }
}
