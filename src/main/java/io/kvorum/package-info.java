/**
 * Kvorum: a leaderless, durable, distributed key-value store on Vert.x.
 *
 * @see <a href="../../../../docs/internals/overview.md">src/docs/internals/overview.md</a>
 */
package io.kvorum;
