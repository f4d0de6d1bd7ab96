/**
 * Runs a node inside a Vert.x application. Start at {@link io.kvorum.embed.KvorumVerticle}, and see
 * {@code develop/embedding.md} in the manual.
 *
 * <p>Package rule: only wires {@code node} and {@code client} together.
 */
package io.kvorum.embed;
