/**
 * The fast path for JSON, which works directly on bytes and knows no domain types. Start at {@code FastReader} and
 * {@code FastJson}.
 *
 * @see <a href="../../../../../../docs/internals/json.md">src/docs/internals/json.md</a>
 */
package io.kvorum.json.fast;
