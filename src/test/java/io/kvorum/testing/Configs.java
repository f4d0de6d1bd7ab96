package io.kvorum.testing;

import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Builds node configurations for tests. */
public final class Configs {
    private Configs() {}

    /**
     * Returns the default configuration with the given overrides.
     *
     * @param settings overrides in the syntax of {@code --set}, such as {@code quorum.w=2}; the last value of a setting wins
     */
    public static KvorumConfig of(String... settings) {
        Map<String, String> flags = new TreeMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            flags.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        return ConfigLoader.load(Optional.empty(), Map.of(), flags);
    }
}
