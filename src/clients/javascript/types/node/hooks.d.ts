/** Returns whether the application has replaced the global fetch or its dispatcher. */
export function isFetchHooked(): boolean;
/**
 * Calls the global fetch. Next.js passes an internal request on untouched, and would refuse any
 * other uncached one while it prerenders a page.
 * @type {import('../transport.js').Fetch}
 */
export const hookedFetch: import("../transport.js").Fetch;
