package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Loads the configuration from defaults, a JSON file, the environment and flags, each overriding the previous layers. Errors from all
 * layers are reported together, up to about a hundred.
 */
public final class ConfigLoader {
    /** The prefix of the environment variables that hold settings. */
    static final String ENV_PREFIX = "KVORUM_";

    /** Variables that belong to the command-line client, and are not node settings. */
    private static final Set<String> FOREIGN_VARIABLES = Stream.of(
                    "SERVER",
                    "CONF",
                    "JAVA_OPTS",
                    "LOCK_TOKEN",
                    "TOKEN",
                    "TOKEN_FILE",
                    "CACERT",
                    "CERT",
                    "KEY",
                    "WATCH_EVENT",
                    "WATCH_KEY",
                    "WATCH_ETAG")
            .map(name -> ENV_PREFIX + name)
            .collect(Collectors.toUnmodifiableSet());

    static final String SCHEMA_KEY = "$schema";
    static final String VERTICLE = "the embedded node's configuration";
    private static final String CODE = ConfigError.CODE_SOURCE;
    private static final long MAX_FILE_BYTES = 1024 * 1024;

    /** Loading stops after this many errors, because nobody would read more. */
    static final int MAX_ERRORS = 100;

    private final Settings settings;
    private final List<ConfigError> errors = new ArrayList<>();
    private final List<LoadedConfig.Overridden> overridden = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private ConfigLoader(Settings base) {
        this.settings = base;
    }

    /**
     * Loads the configuration of a process. Blocks while reading the file.
     *
     * @param file the JSON file, or empty for none
     * @param environment all variables, of which only those beginning with {@code KVORUM_} are read. The client's own, such as
     *     {@code KVORUM_SERVER} and {@code KVORUM_TOKEN}, and Kubernetes service links are ignored. So are empty variables, unless their
     *     setting accepts empty text
     * @param flags values by dotted path, for example {@code 2} for {@code quorum.w}
     * @throws ConfigException with all errors, if any layer is invalid
     */
    public static KvorumConfig load(Optional<Path> file, Map<String, String> environment, Map<String, String> flags) {
        return logFileWarnings(loadLayers(file, environment, flags));
    }

    static LoadedConfig loadLayers(Optional<Path> file, Map<String, String> environment, Map<String, String> flags) {
        Libraries.requireForNode();
        ConfigLoader loader = new ConfigLoader(new Settings());
        file.ifPresent(loader::readFile);
        loader.readEnvironment(environment);
        loader.readFlags(flags);
        return loader.loaded();
    }

    private LoadedConfig loaded() {
        return new LoadedConfig(finish(), overridden, warnings);
    }

    /** Logs the warnings about the file's notation, for callers that receive only the parsed configuration. */
    private static KvorumConfig logFileWarnings(LoadedConfig loaded) {
        loaded.fileWarnings()
                .forEach(warning -> LoggerFactory.getLogger(ConfigLoader.class).warn(warning));
        return loaded.config();
    }

    /**
     * The defaults with these overrides, for nodes that are started from code.
     *
     * @param overrides in the shape of the file
     * @throws ConfigException when they break a rule; it carries all errors
     */
    public static KvorumConfig fromJson(JsonObject overrides) {
        Libraries.requireForNode();
        return new ConfigLoader(new Settings()).readCode(overrides).finish();
    }

    /**
     * The defaults with the overrides in this text, which may have comments and trailing commas like a file.
     *
     * @throws ConfigException with all errors, if the text is not JSON or breaks a rule
     */
    public static KvorumConfig fromJson(String overrides) {
        Libraries.requireForNode();
        ConfigLoader loader = new ConfigLoader(new Settings());
        loader.readDocument(overrides.getBytes(StandardCharsets.UTF_8), ConfigError.label(CODE));
        return logFileWarnings(loader.loaded());
    }

    /**
     * The defaults with the settings of a verticle; see {@link DeploymentConfig}.
     *
     * @param hint ends the error for an unknown key that resembles no setting
     */
    static KvorumConfig fromEntries(List<DeploymentConfig.Entry> entries, String hint) {
        Libraries.requireForNode();
        ConfigLoader loader = new ConfigLoader(new Settings());
        entries.stream().takeWhile(entry -> !loader.isHopeless()).forEach(entry -> loader.readEntry(entry, hint));
        return loader.finish();
    }

    /** A configuration with these overrides; see {@link KvorumConfig#with}. */
    static KvorumConfig override(KvorumConfig base, JsonObject overrides) {
        Settings settings = base.settings();
        base.quorum().removeDerived(settings);
        return new ConfigLoader(settings).readCode(overrides).finish();
    }

    private KvorumConfig finish() {
        for (ConfigField<?> field : ConfigFields.all()) {
            putDefault(field);
        }
        HttpConfig.derive(settings);
        QuorumConfig.derive(settings);
        if (isHopeless()) {
            errors.add(new ConfigError(
                    "", "all sources", ConfigError.TOO_MANY, "fewer errors; fix those above to see any others"));
        } else {
            ConfigRules.checkTogether(settings, errors);
        }
        if (!errors.isEmpty()) {
            throw new ConfigException(errors);
        }
        return KvorumConfig.from(settings);
    }

    private boolean isHopeless() {
        return errors.size() >= MAX_ERRORS;
    }

    private <T> void putDefault(ConfigField<T> field) {
        if (!field.isDerived()) {
            settings.putDefault(field, field.defaultValue());
        }
    }

    private ConfigLoader readCode(JsonObject overrides) {
        byte[] text = encode(overrides);
        readTree(JsonDocument.parse(text, CODE, errors), path -> CODE);
        return this;
    }

    /** Encodes a value. The object mapper is slow to load, so it is used only for non-JSON types, such as sets. */
    private static byte[] encode(Object value) {
        try {
            return new JacksonCodec().toBuffer(value).getBytes();
        } catch (EncodeException | ClassCastException needsMapper) {
            return Json.encodeToBuffer(value).getBytes();
        }
    }

    private void readFile(Path file) {
        String name = file.toString();
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                String found = "the file is too large (" + Files.size(file) + " bytes)";
                fileIsUnusable(name, found, "at most " + MAX_FILE_BYTES + " bytes");
                return;
            }
            readDocument(Files.readAllBytes(file), name);
        } catch (IOException e) {
            boolean missing = !Files.exists(file);
            String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            String found = missing ? "no such file" : "cannot read the file (" + reason + ")";
            fileIsUnusable(name, found, ConfigError.READABLE_FILE);
        }
    }

    private void readDocument(byte[] text, String name) {
        JsonDocument document = JsonDocument.parse(text, name, errors);
        warnings.addAll(document.warnings());
        if (document.root() == null) {
            spoil(ConfigFields.all(), document::source);
        } else {
            readTree(document, document::source);
        }
    }

    private void readEntry(DeploymentConfig.Entry entry, String hint) {
        String key = entry.key();
        Optional<ConfigField<?>> field = entry.isVariable() ? ConfigFields.findByEnv(key) : ConfigFields.find(key);
        if (entry.isVariable() && (field.isEmpty() || entry.value() instanceof String)) {
            readEnvironment(Map.of(key, String.valueOf(entry.value())));
        } else if (field.isPresent()) {
            setValue(field.get(), entry.value(), entry.isVariable() ? "environment variable " + key : VERTICLE);
        } else if (ConfigFields.isSection(key)) {
            String found = entry.value() == null
                    ? "null"
                    : ConfigType.show(entry.value().toString());
            errors.add(new ConfigError(key, VERTICLE, found, "a JSON object" + hint));
        } else {
            String near = ConfigFields.suggestSectionOrPath(key);
            String expected = "a name such as quorum.timeoutMs" + (near.isEmpty() ? hint : near);
            errors.add(new ConfigError(JsonDocument.printable(key), VERTICLE, ConfigError.UNKNOWN_SETTING, expected));
        }
    }

    /** Sets a value. Text is parsed like a variable, because a properties file can express "none" only as an empty value. */
    private <T> void setValue(ConfigField<T> field, Object value, String source) {
        if (value instanceof String text) {
            setText(field, text, source);
            return;
        }
        JsonNode json = JsonDocument.parse(encode(value), source, errors).root();
        if (json == null) {
            settings.putBad(field, path -> source);
        } else {
            set(field, path -> source, (type, complaint) -> type.fromJson(json, complaint));
        }
    }

    private void fileIsUnusable(String name, String found, String expected) {
        errors.add(new ConfigError("", name, found, expected));
        spoil(ConfigFields.all(), path -> name);
    }

    /** Marks settings as invalid because their source is unreadable, so that no rule reports follow-up errors. */
    private void spoil(List<ConfigField<?>> fields, Settings.Source source) {
        fields.forEach(field -> settings.putBad(field, source));
    }

    private void readTree(JsonDocument document, Settings.Source source) {
        JsonNode root = document.root();
        if (!root.isObject()) {
            String found = "the top-level value is " + ConfigType.show(root);
            errors.add(new ConfigError("", source.at(""), found, "a JSON object"));
            spoil(ConfigFields.all(), source);
            return;
        }
        for (Map.Entry<String, JsonNode> entry : root.properties()) {
            if (isHopeless()) {
                return;
            }
            String key = entry.getKey();
            JsonNode value = entry.getValue();
            if (ConfigFields.isSection(key)) {
                readSection(key, value, source);
            } else if (!key.equals(SCHEMA_KEY)) {
                readKey("", key, value, source);
            } else if (!value.isTextual()) {
                errors.add(new ConfigError(key, source.at(key), ConfigType.show(value), "a string"));
            }
        }
    }

    private void readSection(String section, JsonNode value, Settings.Source source) {
        if (!value.isObject()) {
            errors.add(new ConfigError(section, source.at(section), ConfigType.show(value), "a JSON object"));
            spoil(ConfigFields.inSection(section), source);
            return;
        }
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            if (isHopeless()) {
                return;
            }
            readKey(section, entry.getKey(), entry.getValue(), source);
        }
    }

    private void readKey(String section, String key, JsonNode value, Settings.Source source) {
        for (ConfigField<?> field : ConfigFields.inSection(section)) {
            if (field.name().equals(key)) {
                set(field, source, (type, complaint) -> type.fromJson(value, complaint));
                return;
            }
        }
        String path = section.isEmpty() ? JsonDocument.printable(key) : section + "." + JsonDocument.printable(key);
        String expected = ConfigFields.expectedInstead(section, key);
        errors.add(new ConfigError(path, source.at(path), ConfigError.UNKNOWN_KEY, expected));
    }

    private void readEnvironment(Map<String, String> environment) {
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            String name = variable.getKey();
            String text = variable.getValue();
            if (!name.startsWith(ENV_PREFIX) || FOREIGN_VARIABLES.contains(name) || ServiceLink.isOne(name, text)) {
                continue;
            }
            String source = "environment variable " + JsonDocument.printable(name);
            Optional<ConfigField<?>> known = ConfigFields.findByEnv(name);
            if (text.isEmpty() && !known.map(field -> field.type().canBeEmpty()).orElse(false)) {
                // Compose files pass unset variables as empty text.
                continue;
            }
            known.ifPresentOrElse(field -> setText(field, text, source), () -> unknownVariable(name, source));
        }
    }

    private void unknownVariable(String name, String source) {
        String near = ConfigFields.suggestEnv(name);
        String expected = ENV_PREFIX + " followed by the name of a setting"
                + (near.isEmpty() ? "; unset" : near + " Unset")
                + " the variable if it is not meant for the node";
        errors.add(new ConfigError("", source, ConfigError.UNKNOWN_VARIABLE, expected));
    }

    private void readFlags(Map<String, String> flags) {
        new TreeMap<>(flags).forEach((path, text) -> ConfigFields.find(path)
                .ifPresentOrElse(field -> setText(field, text, "flag " + field.flag()), () -> unknownFlag(path)));
    }

    private void unknownFlag(String path) {
        String expected = "a name such as quorum.timeoutMs" + ConfigFields.suggestPath(path);
        String shown = JsonDocument.printable(path);
        errors.add(new ConfigError(shown, "flag --set " + shown, ConfigError.UNKNOWN_SETTING, expected));
    }

    private <T> void setText(ConfigField<T> field, String text, String source) {
        set(field, path -> source, (type, complaint) -> type.fromText(text, complaint));
    }

    /** Reads, checks and sets one value; when anything is wrong with it, the setting is marked as bad instead. */
    private <T> void set(
            ConfigField<T> field, Settings.Source source, BiFunction<ConfigType<T>, ConfigType.Complaint, T> reading) {
        int before = errors.size();
        ConfigType.Complaint complaint = (suffix, found, expected) -> {
            String path = field.path() + suffix;
            errors.add(new ConfigError(path, source.at(path), found, expected));
        };
        T value = reading.apply(field.type(), complaint);
        if (errors.size() == before) {
            field.type().check(value, complaint);
        }
        if (errors.size() == before) {
            noteOverridden(field, value, source);
            settings.put(field, value, source);
        } else {
            settings.putBad(field, source);
        }
    }

    private <T> void noteOverridden(ConfigField<T> field, T value, Settings.Source winner) {
        if (settings.isGood(field) && !settings.holds(field, value)) {
            String path = field.path();
            String lost = String.valueOf(field.type().toJson(settings.get(field)));
            overridden.add(new LoadedConfig.Overridden(path, lost, settings.source(field, path), winner.at(path)));
        }
    }
}
