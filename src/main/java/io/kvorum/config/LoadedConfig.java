package io.kvorum.config;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A configuration, and the values that did not get into it because a higher layer set the same setting.
 *
 * @param overridden unmodifiable
 * @param fileWarnings about ambiguous spellings in the file
 */
public record LoadedConfig(KvorumConfig config, List<Overridden> overridden, List<String> fileWarnings) {
    /**
     * A value that a higher layer overrode.
     *
     * @param source where the value was set
     * @param winner where the overriding value was set
     */
    public record Overridden(String path, String value, String source, String winner) {
        /** Whether both have the same setting and value, even if it has moved to another line of the file. */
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
        fileWarnings = List.copyOf(fileWarnings);
    }

    /** As {@link ConfigLoader#load}. */
    public static LoadedConfig of(Optional<Path> file, Map<String, String> environment, Map<String, String> flags) {
        return ConfigLoader.loadLayers(file, environment, flags);
    }

    /** The warnings about the file and about the resulting configuration. */
    public List<String> warnings() {
        return Stream.concat(fileWarnings.stream(), config.warnings().stream()).toList();
    }

    /** The settings that differ from those of an unconfigured node, by dotted path. */
    public JsonObject changedSettings() {
        Settings defaults = KvorumConfig.defaults().settings();
        Settings settings = config.settings();
        JsonObject changed = new JsonObject();
        for (ConfigField<?> field : ConfigFields.all()) {
            if (!Objects.equals(settings.get(field), defaults.get(field))) {
                changed.put(field.path(), KvorumConfig.jsonOf(field, settings));
            }
        }
        return changed;
    }
}
