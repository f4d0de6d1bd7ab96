package io.kvorum.node.settings;

import io.kvorum.access.Audit;
import io.kvorum.config.ConfigError;
import io.kvorum.config.ConfigException;
import io.kvorum.config.ConfigField;
import io.kvorum.config.ConfigFields;
import io.kvorum.config.KvorumConfig;
import io.kvorum.runtime.FileWatch;
import io.kvorum.runtime.NamedFile;
import io.kvorum.storage.quota.Quota;
import io.kvorum.text.ListFormat;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current value of {@code storage.quotas}, the only setting that a running node reloads from its configuration
 * file. Thread-safe.
 */
public final class QuotaSetting {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaSetting.class);

    private final KvorumConfig atStart;
    private List<Quota> current;
    private Consumer<List<Quota>> listener = quotas -> {};

    public QuotaSetting(KvorumConfig config) {
        this.atStart = config;
        this.current = config.storage().quotas();
    }

    /** Starts to watch the file for changes, unless it is a pipe, which can be read only once. Blocks. */
    public void watch(FileWatch files, ConfigFile file) {
        if (Files.isRegularFile(file.path())) {
            files.add(List.of(new NamedFile("--conf", file.path(), false)), texts -> take(load(file)));
        }
    }

    private static KvorumConfig load(ConfigFile file) {
        try {
            return file.loader().get();
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    e.errors().stream().map(ConfigError::toString).collect(Collectors.joining(" | ")), e);
        }
    }

    private synchronized void take(KvorumConfig config) {
        JsonObject settings = config.toJson();
        Object quotas = settings.getJsonObject("storage").getValue("quotas");
        if (!config.storage().quotas().equals(current)) {
            current = config.storage().quotas();
            listener.accept(current);
            LOG.info("Reloaded storage.quotas: {}", quotas);
            if (atStart.isGuarded()) {
                Audit.event("quotas", "detail", quotas.toString());
            }
        }
        JsonObject inForce = atStart.toJson();
        List<String> waiting = ConfigFields.all().stream()
                .filter(field -> !Objects.equals(valueOf(field, settings), valueOf(field, inForce)))
                .map(ConfigField::path)
                .filter(path -> !path.equals("storage.quotas"))
                .toList();
        if (!waiting.isEmpty()) {
            LOG.warn(
                    "The configuration file has changed, but changes to {} need a restart to take effect",
                    ListFormat.format(waiting));
        }
    }

    private static Object valueOf(ConfigField<?> field, JsonObject settings) {
        return (field.section().isEmpty() ? settings : settings.getJsonObject(field.section())).getValue(field.name());
    }

    /** Calls the listener with the current quotas, and again after each change. The listener must not block. */
    public synchronized void listen(Consumer<List<Quota>> next) {
        listener = next;
        next.accept(current);
    }
}
