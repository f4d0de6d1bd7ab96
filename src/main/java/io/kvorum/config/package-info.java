/**
 * A node's configuration. {@link io.kvorum.config.KvorumConfig} holds one immutable record per section, and is always
 * valid. {@link io.kvorum.config.ConfigLoader} layers defaults, a JSON file, the environment and flags, and reports all
 * errors at once.
 *
 * <p>{@link io.kvorum.config.ConfigFields} defines every setting. The loader, variable and flag names, the JSON Schema
 * and the manual's {@code reference/configuration.md} are derived from it.
 *
 * <p>Package rule: uses only the JSON classes of Vert.x. Its only I/O is reading a file, which blocks, so load off the
 * event loop.
 */
package io.kvorum.config;
