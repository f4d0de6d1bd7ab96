/**
 * Internal: read-modify-write by compare-and-set, with a queue for each key. Start at {@code Update}.
 *
 * @see <a href="../../../../../../docs/internals/client.md#updates">src/docs/internals/client.md</a>
 */
package io.kvorum.client.update;
