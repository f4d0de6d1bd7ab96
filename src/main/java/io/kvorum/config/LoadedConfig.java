package io.kvorum.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A configuration, and the values that did not get into it because a higher layer set the same setting.
 *
 * @param overridden unmodifiable
 */
public record LoadedConfig(KvorumConfig config, List<Overridden> overridden) {
    /**
     * One value that lost to another.
     *
     * @param source where the value was set
     * @param winner where the other value was set
     */
    public record Overridden(String path, String value, String source, String winner) {
        /** The same value is no news, even if it has moved to another line of the file. */
        public boolean hasValueOf(Overridden other) {
            return path.equals(other.path) && value.equals(other.value);
        }

        @Override
        public String toString() {
            return "Ignoring " + path + "=" + JsonDocument.printable(value) + " (" + source + ") because the " + winner
                    + " overrides it";
        }
    }

    public LoadedConfig {
        overridden = List.copyOf(overridden);
    }

    /** As {@link ConfigLoader#load}. */
    public static LoadedConfig of(Optional<Path> file, Map<String, String> environment, Map<String, String> flags) {
        return ConfigLoader.loadLayers(file, environment, flags);
    }
}
