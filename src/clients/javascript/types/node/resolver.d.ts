/**
 * Never rejects.
 * @param {string} name
 * @param {dns.LookupOptions} options
 */
export function resolve(name: string, options: dns.LookupOptions): Promise<Answer>;
/** @param {string} name */
export function mayHaveMoved(name: string): boolean;
export type Answer = {
    error: NodeJS.ErrnoException | null;
    found: string | dns.LookupAddress[];
    family?: number | undefined;
};
import dns from 'node:dns';
