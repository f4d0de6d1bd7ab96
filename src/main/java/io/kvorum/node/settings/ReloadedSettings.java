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
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current values of {@code storage.quotas} and {@code tasks.maxBytesPerSecond}, the only settings that a running
 * node reloads from its configuration file. Thread-safe.
 */
public final class ReloadedSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadedSettings.class);

    private static final Set<String> PATHS = Set.of("storage.quotas", "tasks.maxBytesPerSecond");

    private final KvorumConfig atStart;
    private List<Quota> quotas;
    private OptionalLong taskLimit;
    private Consumer<List<Quota>> quotasListener = all -> {};
    private Consumer<OptionalLong> taskLimitListener = limit -> {};

    public ReloadedSettings(KvorumConfig config) {
        this.atStart = config;
        this.quotas = config.storage().quotas();
        this.taskLimit = config.tasks().limit();
    }

    /** Starts to watch the file for changes, unless it is a pipe, which can be read only once. Blocks. */
    public void watch(FileWatch files, ConfigFile file) {
        if (Files.isRegularFile(file.path())) {
            files.add(List.of(NamedFile.open("--conf", file.path().toString())), texts -> take(load(file)));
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
        if (!config.storage().quotas().equals(quotas)) {
            quotas = config.storage().quotas();
            quotasListener.accept(quotas);
            String text = settings.getJsonObject("storage").getValue("quotas").toString();
            LOG.info("Reloaded storage.quotas: {}", text);
            if (atStart.isGuarded()) {
                Audit.event("quotas", "detail", text);
            }
        }
        if (!config.tasks().limit().equals(taskLimit)) {
            taskLimit = config.tasks().limit();
            taskLimitListener.accept(taskLimit);
            LOG.info(
                    "Reloaded tasks.maxBytesPerSecond: {}",
                    Objects.toString(config.tasks().maxBytesPerSecond(), "no limit"));
        }
        JsonObject inForce = atStart.toJson();
        List<String> waiting = ConfigFields.all().stream()
                .filter(field -> !Objects.equals(valueOf(field, settings), valueOf(field, inForce)))
                .map(ConfigField::path)
                .filter(path -> !PATHS.contains(path))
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
    public synchronized void listenToQuotas(Consumer<List<Quota>> listener) {
        quotasListener = listener;
        listener.accept(quotas);
    }

    /** Like {@link #listenToQuotas}, for the rate limit of long tasks in bytes per second. */
    public synchronized void listenToTaskLimit(Consumer<OptionalLong> listener) {
        taskLimitListener = listener;
        listener.accept(taskLimit);
    }
}
