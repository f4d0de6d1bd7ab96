package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonObject;

/** The path of a file that may hold a secret. Errors omit an invalid value, because it may be the secret itself. */
final class FileType extends ConfigType<String> {
    private static final TextType PATH = new TextType(
            "a file path", "^[^\\x00\\r\\n]{1,4096}$", text -> NodeConfig.isPath(text) && !text.contains("-----BEGIN"));
    private static final String UNSHOWN = "an invalid value (hidden in case it is a secret)";

    private FileType() {}

    /** A setting that names a file, or none. */
    static ConfigField<String> field(String path, String description) {
        return ConfigField.of(path, new OptionalType<>(new FileType()), null, description);
    }

    private static Complaint discreet(Complaint complaint) {
        return (suffix, found, expected) -> complaint.add(suffix, UNSHOWN, expected);
    }

    @Override
    String fromJson(JsonNode json, Complaint complaint) {
        return PATH.fromJson(json, discreet(complaint));
    }

    @Override
    String fromText(String text, Complaint complaint) {
        return text;
    }

    @Override
    void check(String value, Complaint complaint) {
        PATH.check(value, discreet(complaint));
    }

    @Override
    Object toJson(String value) {
        return value;
    }

    @Override
    String name() {
        return PATH.name();
    }

    @Override
    String range() {
        return PATH.range();
    }

    @Override
    String expected() {
        return PATH.expected();
    }

    @Override
    JsonObject schema() {
        return PATH.schema();
    }
}
