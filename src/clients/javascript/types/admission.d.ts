/** The place of one of the application's calls, which may run several operations. */
export class Ticket {
    /** @param {string[]} keys without duplicates */
    constructor(keys: string[]);
    /** @type {UnavailableError | undefined} */
    refusal: UnavailableError | undefined;
    keys: string[];
    /** @param {Waiter} waiter is told if the place is lost, or was already */
    attach(waiter: Waiter): void;
    /** @param {Waiter} waiter */
    detach(waiter: Waiter): void;
    refuse(): void;
    #private;
}
export class Admission {
    /** @param {number} limit */
    constructor(limit: number);
    /** @param {string[]} keys without duplicates */
    enter(keys: string[]): Ticket;
    /** @param {Ticket} ticket */
    leave(ticket: Ticket): void;
    #private;
}
export type Waiter = {
    refuse(error: UnavailableError): void;
};
import { UnavailableError } from './errors.js';
