package io.kvorum.config;

import io.kvorum.failure.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The value and source of each setting. A setting whose last value was invalid is marked as bad. Rules that depend on it are skipped,
 * because its own error has been reported. Not thread-safe.
 */
final class Settings {
    /** Names the place that a value came from. */
    @FunctionalInterface
    interface Source {
        /**
         * Describes the location.
         *
         * @param path the path of the setting, or of a part of it
         */
        String at(String path);
    }

    private static final Source DEFAULT = path -> ConfigError.DEFAULT_SOURCE;
    private static final Source CODE = path -> ConfigError.CODE_SOURCE;

    private record Setting(Object value, Source source, boolean good) {}

    private final Map<String, Setting> settings = new HashMap<>();

    /** Sets a value given in code. */
    <T> Settings put(ConfigField<T> field, T value) {
        return put(field, value, CODE);
    }

    /** Sets a number given in code. */
    Settings put(ConfigField<Long> field, long value) {
        return put(field, Long.valueOf(value), CODE);
    }

    <T> Settings put(ConfigField<T> field, T value, Source source) {
        settings.put(field.path(), new Setting(value, source, true));
        return this;
    }

    /** Sets a default, unless the setting already has a value. */
    <T> void putDefault(ConfigField<T> field, T value) {
        settings.putIfAbsent(field.path(), new Setting(value, DEFAULT, true));
    }

    /** Replaces the value, and marks the new one as a default. */
    <T> Settings replaceWithDefault(ConfigField<T> field, T value) {
        return put(field, value, DEFAULT);
    }

    /** Removes the value, so that a default can take its place. */
    void remove(ConfigField<?> field) {
        settings.remove(field.path());
    }

    /** Records that a source gave an invalid value. */
    void putBad(ConfigField<?> field, Source source) {
        settings.put(field.path(), new Setting(null, source, false));
    }

    /** Marks an existing value as invalid. */
    void spoil(ConfigField<?> field) {
        putBad(field, settings.get(field.path()).source());
    }

    boolean isGood(ConfigField<?> field) {
        Setting setting = settings.get(field.path());
        return setting != null && setting.good();
    }

    /** Whether the value is a default rather than explicitly set. */
    boolean isDefault(ConfigField<?> field) {
        return settings.get(field.path()).source().equals(DEFAULT);
    }

    /** Whether the setting is valid and has this value. */
    <T> boolean holds(ConfigField<T> field, T value) {
        return isGood(field) && Objects.equals(get(field), value);
    }

    @SuppressWarnings("unchecked") // put() takes only the field's own type
    <T> T get(ConfigField<T> field) {
        Invariant.check(isGood(field), "a good value for " + field, "none");
        return (T) settings.get(field.path()).value();
    }

    int intOf(ConfigField<Long> field) {
        return Math.toIntExact(get(field));
    }

    /** Where a part of the setting was set. Pass the setting's own path for the whole value. */
    String source(ConfigField<?> field, String partPath) {
        return settings.get(field.path()).source().at(partPath);
    }
}
