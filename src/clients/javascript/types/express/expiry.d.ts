/**
 * @param {Json | undefined} cookie
 * @param {number} defaultTtl
 */
export function expiryOptions(cookie: Json | undefined, defaultTtl: number): {
    ttl: number;
    expires?: undefined;
} | {
    expires: Date;
    ttl?: undefined;
};
/**
 * Returns whether a write would move the key's expiry by no more than the margin.
 * @param {Date | undefined} expires
 * @param {Json | undefined} cookie
 * @param {number} defaultTtl
 */
export function isExpiryCurrent(expires: Date | undefined, cookie: Json | undefined, defaultTtl: number): boolean;
import type { Json } from '../errors.js';
