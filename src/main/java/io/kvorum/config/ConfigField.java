package io.kvorum.config;

import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Objects;

/**
 * The definition of one setting: its path, type, default and description. Immutable.
 *
 * @param <T> the value's type in code
 */
public final class ConfigField<T> {
    private final String path;
    private final String env;
    private final ConfigType<T> type;
    private final T defaultValue;
    private final String unit;
    private final String derivedDefault;
    private final String flag;
    private final String description;

    private ConfigField(
            String path,
            ConfigType<T> type,
            T defaultValue,
            String unit,
            String derivedDefault,
            String flag,
            String description) {
        this.path = path;
        this.env = env(path);
        this.type = type;
        this.defaultValue = defaultValue;
        this.unit = unit;
        this.derivedDefault = derivedDefault;
        this.flag = flag;
        this.description = description;
    }

    /**
     * A setting without a unit.
     *
     * @param description one or two sentences on its effect and any caveats
     */
    static <T> ConfigField<T> of(String path, ConfigType<T> type, T defaultValue, String description) {
        return new ConfigField<>(path, type, defaultValue, "", "", "", Objects.requireNonNull(description));
    }

    /** An integer setting with inclusive bounds. */
    static ConfigField<Long> integer(
            String path, Unit unit, long defaultValue, long min, long max, String description) {
        return new ConfigField<>(
                path, new IntegerType(unit, min, max), defaultValue, unit.label(), "", "", description);
    }

    /** The same setting with a default that depends on other settings; {@code text} says how. */
    ConfigField<T> derived(String text) {
        return new ConfigField<>(path, type, null, unit, text, flag, description);
    }

    /** The same setting with a flag of its own on the command line. */
    ConfigField<T> flag(String name) {
        return new ConfigField<>(path, type, defaultValue, unit, derivedDefault, name, description);
    }

    /** Dotted path in the file, for example {@code wal.fsyncIntervalMs}. */
    public String path() {
        return path;
    }

    /** The section's name; empty for a top-level setting. */
    public String section() {
        return path.substring(0, Math.max(0, path.indexOf('.')));
    }

    /** Name within its section. */
    public String name() {
        return path.substring(path.indexOf('.') + 1);
    }

    /** The environment variable, for example {@code KVORUM_WAL_FSYNC_INTERVAL_MS}. */
    public String env() {
        return env;
    }

    private static String env(String path) {
        String snake = path.replaceAll("([a-z])([A-Z])", "$1_$2").replace('.', '_');
        return ConfigLoader.ENV_PREFIX + snake.toUpperCase(Locale.ROOT);
    }

    /** How the command line sets it: a flag of its own such as {@code --w}, or {@code --set wal.fsync}. */
    public String flag() {
        return flag.isEmpty() ? "--set " + path : flag;
    }

    /** The kind of value with its unit, for example {@code integer, ms}. */
    public String typeName() {
        return unit.isEmpty() ? type.name() : type.name() + ", " + unit;
    }

    /** The default in words, for example {@code 100} or {@code n/2+1}. */
    public String defaultText() {
        if (!derivedDefault.isEmpty()) {
            return derivedDefault;
        }
        Object json = type.toJson(defaultValue);
        return json == null ? "none" : json.toString();
    }

    /** The valid values in words, for example {@code 1..60000}. */
    public String range() {
        return type.range();
    }

    /** The setting's effect and any caveats. */
    public String description() {
        return description;
    }

    /** Unit, default and range on one line, as the sections' Javadoc has them. */
    public String summary() {
        String head = unit.isEmpty() ? "" : unit + ", ";
        return head + "default " + defaultText() + ", " + range();
    }

    /** The rule as JSON Schema, with description and, where it does not depend on other settings, default. */
    public JsonObject schema() {
        String derivation = derivedDefault.isEmpty() ? "" : " Default: " + derivedDefault + ".";
        String text = description + (unit.isEmpty() ? "" : " Unit: " + unit + ".") + derivation;
        JsonObject schema = new JsonObject().put("description", text);
        schema.mergeIn(type.schema());
        return derivedDefault.isEmpty() ? schema.put("default", type.toJson(defaultValue)) : schema;
    }

    ConfigType<T> type() {
        return type;
    }

    boolean isDerived() {
        return !derivedDefault.isEmpty();
    }

    T defaultValue() {
        return defaultValue;
    }

    @Override
    public String toString() {
        return path;
    }
}
