/**
 * Coordination primitives built on keys. {@link io.kvorum.recipe.KvSharedData} provides locks, counters and maps behind
 * the interfaces of Vert.x shared data. {@link io.kvorum.recipe.KvSessionStore} stores Vert.x Web sessions.
 *
 * <p>Package rule: reaches a cluster only through {@link io.kvorum.client.KvClient}; nodes know nothing about recipes.
 * See {@code develop/vertx-recipes.md} in the manual.
 */
package io.kvorum.recipe;
