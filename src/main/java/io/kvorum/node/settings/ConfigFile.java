package io.kvorum.node.settings;

import io.kvorum.config.ConfigException;
import io.kvorum.config.KvorumConfig;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The file that a node's configuration came from.
 *
 * @param loader reloads the file, with the environment and flags that the node started with. It may throw
 *     {@link ConfigException}
 */
public record ConfigFile(Path path, Supplier<KvorumConfig> loader) {}
