package io.kvorum.config;

import io.kvorum.storage.EngineType;
import java.util.Objects;

/**
 * Where a node keeps its records.
 *
 * @param engine default memory, one of memory, disk; a node that starts with the other one converts its data directory
 */
public record StorageConfig(EngineType engine) {

    /** All records in memory. */
    public static final StorageConfig DEFAULT = new StorageConfig(EngineType.MEMORY);

    static final ConfigField<EngineType> ENGINE = ConfigField.of(
            "storage.engine",
            new ChoiceType<>(EngineType.class),
            DEFAULT.engine(),
            "Where the records are kept: all in memory, or on disk in RocksDB, which is experimental."
                    + " A node converts its data when it starts with the other engine. Members may differ.");

    public StorageConfig {
        Objects.requireNonNull(engine, "engine");
    }

    static StorageConfig from(Settings settings) {
        return new StorageConfig(settings.get(ENGINE));
    }

    void into(Settings settings) {
        settings.put(ENGINE, engine);
    }
}
