package io.kvorum.config;

import io.kvorum.storage.EngineType;
import io.kvorum.storage.FsyncPolicy;
import io.kvorum.text.ListFormat;
import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds settings that have no effect because of other settings. Only a value other than the default counts as set, so that a file
 * which spells out every default causes no warning.
 */
public final class IneffectiveSettings {
    /** @param reason a clause that follows "because", and the remedy */
    private record Rule(Predicate<KvorumConfig> applies, String reason, List<ConfigField<?>> fields) {
        Rule(Predicate<KvorumConfig> applies, String reason, ConfigField<?>... fields) {
            this(applies, reason, List.of(fields));
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule(
                    config -> !config.http().listens(),
                    "http.port is -1, and the event bus has no connections, request log or authentication",
                    HttpConfig.HOST,
                    HttpConfig.IDLE_TIMEOUT,
                    HttpConfig.HOSTS,
                    HttpConfig.ORIGINS,
                    LimitsConfig.HEADER,
                    LimitsConfig.URI,
                    LimitsConfig.CONNECTIONS,
                    LogConfig.KEYS,
                    LogConfig.SLOW,
                    TlsConfig.MODE,
                    AccessConfig.ACCOUNTS_FILE,
                    AccessConfig.CLUSTER_SECRET_FILE,
                    JwtConfig.KEYS_FILE),
            new Rule(
                    config -> config.cluster().join() != null,
                    "cluster.join is set, and a joining node never founds a cluster",
                    ClusterConfig.FOUNDERS),
            new Rule(
                    config -> config.storage().engine() != EngineType.DISK,
                    "records are kept in memory. To keep them on disk, set storage.engine to \"disk\"",
                    StorageConfig.CACHE),
            new Rule(
                    config -> config.storage().engine() == EngineType.DISK,
                    "records are kept on disk. To limit their cache, set storage.cacheBytes",
                    StorageConfig.MEMORY),
            new Rule(
                    config -> config.wal().fsync() != FsyncPolicy.INTERVAL,
                    "wal.fsync is not \"interval\"",
                    WalConfig.FSYNC_INTERVAL),
            new Rule(
                    config -> config.conflicts() != ConflictPolicy.SIBLINGS && !mayAdoptConflicts(config),
                    "conflicts is \"lww\", which keeps one value per key",
                    LimitsConfig.SIBLINGS),
            new Rule(
                    config -> config.limits().followers() == 0,
                    "limits.followers is 0, which allows no watches",
                    LimitsConfig.WATCH),
            new Rule(
                    config -> config.log().level() == LogLevel.ERROR
                            && config.log().slowMs() > 0,
                    "log.level is \"error\", and slow requests are logged as warnings",
                    LogConfig.SLOW),
            new Rule(
                    config -> !logsRequests(config.log()),
                    "no requests are logged. Check log.level, log.requests and log.slowMs",
                    LogConfig.KEYS),
            new Rule(
                    config -> !config.tls().isOn(),
                    "tls.mode is off: nothing is encrypted. Set tls.mode to \"optional\" or \"required\"",
                    TlsConfig.CERTIFICATE_FILE,
                    TlsConfig.KEY_FILE,
                    TlsConfig.AUTHORITIES_FILE,
                    TlsConfig.CLIENT_AUTHORITIES_FILE,
                    TlsConfig.NODE_COMMON_NAME),
            new Rule(
                    config -> config.access().accountsFile() == null,
                    "access.accountsFile is not set, and a client certificate counts only if it belongs to an account",
                    TlsConfig.CLIENT_AUTHORITIES_FILE),
            new Rule(
                    config -> config.jwt().keysFile() == null,
                    "jwt.keysFile is not set, so no JWT is accepted",
                    JwtConfig.AUDIENCE,
                    JwtConfig.RIGHTS_CLAIM));

    private static final List<Rule> EMBEDDED_RULES = List.of(
            new Rule(
                    config -> true,
                    "an embedded node logs through the application's SLF4J. Configure the loggers io.kvorum and kvorum"
                            + " there",
                    LogConfig.LEVEL,
                    LogConfig.FORMAT),
            new Rule(
                    config -> true,
                    "an embedded node uses the transport of the Vert.x instance that it runs on",
                    HttpConfig.TRANSPORT));

    private IneffectiveSettings() {}

    static List<String> of(KvorumConfig config) {
        return find(RULES, config);
    }

    /** Warnings about settings that only {@code kvorum server} applies, in addition to {@link KvorumConfig#warnings}. */
    public static List<String> whenEmbedded(KvorumConfig config) {
        return find(EMBEDDED_RULES, config);
    }

    private static boolean mayAdoptConflicts(KvorumConfig config) {
        return !config.isConflictsGiven()
                && (config.cluster().join() != null || !config.cluster().peers().isEmpty());
    }

    private static boolean logsRequests(LogConfig log) {
        return log.level() != LogLevel.ERROR && (log.requests() != RequestLog.NONE || log.slowMs() > 0);
    }

    /** Each setting is reported once, with the first reason that applies. */
    private static List<String> find(List<Rule> rules, KvorumConfig config) {
        Settings settings = config.settings();
        List<ConfigField<?>> reported = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (Rule rule : rules) {
            List<ConfigField<?>> ignored = rule.fields().stream()
                    .filter(field -> !Objects.equals(settings.get(field), field.defaultValue()))
                    .filter(field -> !reported.contains(field))
                    .toList();
            if (!ignored.isEmpty() && rule.applies().test(config)) {
                reported.addAll(ignored);
                warnings.add(ListFormat.format(
                                ignored.stream().map(ConfigField::path).toList())
                        + (ignored.size() == 1 ? " has" : " have") + " no effect because " + rule.reason() + ".");
            }
        }
        return warnings;
    }
}
