package io.kvorum.config;

import java.util.List;
import java.util.stream.Collectors;

/** The configuration is invalid. Carries all errors that were found. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<ConfigError> errors;

    /**
     * @param errors at least one
     */
    public ConfigException(List<ConfigError> errors) {
        super(message(errors), null, false, false);
        this.errors = List.copyOf(errors);
    }

    private static String message(List<ConfigError> errors) {
        String head = errors.size() == 1
                ? "The configuration has an error:"
                : "The configuration has " + errors.size() + " errors:";
        return errors.stream().map(e -> "\n  " + e).collect(Collectors.joining("", head, ""));
    }

    /** An unmodifiable list of the errors, ordered by layer and then as written. */
    public List<ConfigError> errors() {
        return errors == null ? List.of() : errors;
    }
}
