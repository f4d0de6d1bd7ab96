package io.kvorum.config;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds a node's settings in the configuration of a verticle. That may also hold the application's own settings, and, from
 * vertx-config, all environment variables and system properties of the process.
 *
 * <p>A setting may be nested, have a dotted key, or be a {@code KVORUM_} variable. The last one in the object wins, as the last
 * store does in vertx-config. Any other key is an error, so that no typo goes unnoticed. The exceptions are foreign variables
 * and system properties and, if there is a {@value #SECTION} section, everything outside it.
 */
public final class DeploymentConfig {
    private static final String SECTION = "kvorum";
    private static final String PREFIX = SECTION + ".";
    private static final Pattern VARIABLE = Pattern.compile("[A-Z_][A-Z0-9_]+");
    private static final String NO_PROPERTY = "at least one that is not also a system property";

    /**
     * One value.
     *
     * @param key a dotted path, or the name of a variable
     */
    record Entry(String key, Object value) {
        boolean isVariable() {
            return key.startsWith(ConfigLoader.ENV_PREFIX);
        }
    }

    private final Set<String> variables;
    private final Set<String> properties;

    private DeploymentConfig(Set<String> variables, Set<String> properties) {
        this.variables = variables;
        this.properties = properties;
    }

    /**
     * Reads the configuration of a verticle in this process.
     *
     * @throws ConfigException with all errors
     */
    public static KvorumConfig read(JsonObject config) {
        Libraries.requireForNode();
        return read(config, System.getenv().keySet(), System.getProperties().stringPropertyNames());
    }

    /** Reads the configuration in a process with these names of environment variables and system properties. */
    static KvorumConfig read(JsonObject config, Set<String> variables, Set<String> properties) {
        return new DeploymentConfig(variables, properties).load(config);
    }

    private KvorumConfig load(JsonObject config) {
        List<Entry> all = entries(config);
        boolean hasSection = hasSection(config, all);
        List<Entry> settings = all.stream()
                .filter(entry -> !hasSection || isInSection(entry) || entry.isVariable())
                .filter(entry -> !(entry.key().equals(SECTION) && entry.value() instanceof JsonObject))
                .map(entry -> new Entry(withoutPrefix(entry.key()), entry.value()))
                .toList();
        String hint = "; if the key is the application's, put the node's settings under \"" + SECTION + "\""
                + (all.stream().anyMatch(DeploymentConfig::isInSection) ? ", with " + NO_PROPERTY : "");
        return ConfigLoader.fromEntries(settings, hasSection ? "" : hint);
    }

    /** The flattened values, without unrelated variables and system properties. */
    private List<Entry> entries(JsonObject config) {
        List<Entry> all = new ArrayList<>();
        flatten("", config, all);
        all.removeIf(this::isForeign);
        return all;
    }

    /**
     * Whether the node's settings have their own section. System properties do not count: {@code -Dkvorum.http.port} overrides one setting,
     * and must not hide the settings of a file without a section. Properties arrive as dotted keys, unless their store is hierarchical.
     *
     * @throws ConfigException if the section could come from either a file or such a store, and that changes the result
     */
    private boolean hasSection(JsonObject config, List<Entry> all) {
        if (all.stream().anyMatch(entry -> isInSection(entry) && !properties.contains(entry.key()))) {
            return true;
        }
        boolean hasObject = config.getValue(SECTION) instanceof JsonObject section
                && !entries(JsonObject.of(SECTION, section)).isEmpty();
        // Every JVM has properties such as java.version.
        boolean arePropertiesNested = config.getValue("java") instanceof JsonObject;
        Optional<Entry> outside = all.stream()
                .filter(entry -> !isInSection(entry) && !entry.isVariable())
                .findFirst();
        if (hasObject && arePropertiesNested && outside.isPresent()) {
            throw unclearOwner(outside.get().key());
        }
        return hasObject;
    }

    private static ConfigException unclearOwner(String key) {
        String found = ConfigType.show(key) + " may be the node's or the application's, because all settings under \""
                + SECTION + "\" are also system properties";
        String expected = "the node's settings under \"" + SECTION + "\", with " + NO_PROPERTY
                + ", or a store of system properties that is not hierarchical";
        return new ConfigException(List.of(new ConfigError("", ConfigLoader.VERTICLE, found, expected)));
    }

    /** An empty {@value #SECTION} section is kept, because it says that the other keys are not the node's. */
    private static void flatten(String prefix, JsonObject object, List<Entry> into) {
        for (Map.Entry<String, Object> member : object) {
            String key = prefix + member.getKey();
            if (member.getValue() instanceof JsonObject section
                    && (key.equals(SECTION) ? !section.isEmpty() : ConfigFields.isSection(withoutPrefix(key)))) {
                flatten(key + ".", section, into);
            } else {
                into.add(new Entry(key, member.getValue()));
            }
        }
    }

    private static boolean isInSection(Entry entry) {
        return entry.key().equals(SECTION) || entry.key().startsWith(PREFIX);
    }

    private static String withoutPrefix(String key) {
        return key.startsWith(PREFIX) ? key.substring(PREFIX.length()) : key;
    }

    private boolean isForeign(Entry entry) {
        String key = entry.key();
        String path = withoutPrefix(key);
        if (entry.isVariable() || key.equals(SECTION) || ConfigFields.find(path).isPresent()) {
            return false;
        }
        if (path.equals(ConfigLoader.SCHEMA_KEY) || isForeignVariable(entry)) {
            return true;
        }
        // -Dkvorum.http.prot is a typo, whereas -Dhttp.proxyHost and -Dkvorum.memory are meant for others.
        boolean isTypo = isInSection(entry) && ConfigFields.isSection(path.split("\\.", 2)[0]);
        // A hierarchical store delivers java.version as the object "java".
        boolean isParent =
                entry.value() instanceof JsonObject && properties.stream().anyMatch(name -> name.startsWith(key + "."));
        return !isTypo && (properties.contains(key) || isParent);
    }

    /** Capitals suggest a variable, but a section "TLS" and a key "CONFLICTS" are misspelt settings. */
    private boolean isForeignVariable(Entry entry) {
        String key = entry.key();
        String lowerCase = key.toLowerCase(Locale.ROOT);
        if (entry.value() instanceof JsonObject) {
            // vertx-config parses a variable that holds JSON.
            return variables.contains(key) && !ConfigFields.isSection(lowerCase);
        }
        return variables.contains(key)
                || (VARIABLE.matcher(key).matches()
                        && ConfigFields.find(lowerCase).isEmpty());
    }
}
