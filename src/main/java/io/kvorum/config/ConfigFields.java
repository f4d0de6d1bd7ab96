package io.kvorum.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The one table of settings, in the order of the file. Each stands beside its record. */
public final class ConfigFields {
    private static final List<ConfigField<?>> ALL = List.of(
            NodeConfig.ID,
            NodeConfig.DATA_DIR,
            NodeConfig.ZONE,
            NodeConfig.EVENT_LOOPS,
            HttpConfig.HOST,
            HttpConfig.PORT,
            HttpConfig.ADVERTISED,
            HttpConfig.IDLE_TIMEOUT,
            HttpConfig.TRANSPORT,
            HttpConfig.HOSTS,
            HttpConfig.ORIGINS,
            HttpConfig.CONSOLE,
            ClusterConfig.NAME,
            ClusterConfig.PEERS,
            ClusterConfig.VNODES,
            ClusterConfig.JOIN,
            ClusterConfig.MAX_LEVEL,
            ClusterConfig.FOUNDERS,
            QuorumConfig.N,
            QuorumConfig.W,
            QuorumConfig.R,
            QuorumConfig.TIMEOUT,
            QuorumConfig.MAX_TIMEOUT,
            QuorumConfig.PEER_TIMEOUT,
            QuorumConfig.RETRY_WRITES,
            KvorumConfig.CONFLICTS,
            KvorumConfig.REPAIR,
            StorageConfig.ENGINE,
            StorageConfig.CACHE,
            StorageConfig.QUOTAS,
            WalConfig.FSYNC,
            WalConfig.FSYNC_INTERVAL,
            WalConfig.SEGMENT,
            SnapshotConfig.INTERVAL,
            TombstonesConfig.KEEP,
            TasksConfig.MAX_RATE,
            ClockConfig.MAX_SKEW,
            LimitsConfig.KEY,
            LimitsConfig.VALUE,
            LimitsConfig.HEADER,
            LimitsConfig.URI,
            LimitsConfig.SIBLINGS,
            LimitsConfig.IN_FLIGHT,
            LimitsConfig.CONNECTIONS,
            LimitsConfig.FOLLOWERS,
            LimitsConfig.WATCH,
            LimitsConfig.BATCH_RECORDS,
            LimitsConfig.BATCH,
            LimitsConfig.HINTS,
            LimitsConfig.DISK_RESERVE,
            LogConfig.LEVEL,
            LogConfig.FORMAT,
            LogConfig.REQUESTS,
            LogConfig.KEYS,
            LogConfig.SLOW,
            TlsConfig.MODE,
            TlsConfig.CERTIFICATE_FILE,
            TlsConfig.KEY_FILE,
            TlsConfig.AUTHORITIES_FILE,
            TlsConfig.CLIENT_AUTHORITIES_FILE,
            TlsConfig.NODE_COMMON_NAME,
            AccessConfig.ACCOUNTS_FILE,
            AccessConfig.CLUSTER_SECRET_FILE,
            AccessConfig.REQUIRED,
            AccessConfig.REFUSE_OPEN,
            AccessConfig.BUS,
            JwtConfig.KEYS_FILE,
            JwtConfig.ISSUER,
            JwtConfig.AUDIENCE,
            JwtConfig.RIGHTS_CLAIM);

    private static final Map<String, ConfigField<?>> BY_PATH =
            ALL.stream().collect(Collectors.toMap(ConfigField::path, field -> field));
    private static final Map<String, ConfigField<?>> BY_ENV =
            ALL.stream().collect(Collectors.toMap(ConfigField::env, field -> field));
    private static final Map<String, List<ConfigField<?>>> BY_SECTION =
            ALL.stream().collect(Collectors.groupingBy(ConfigField::section, Collectors.toUnmodifiableList()));

    private ConfigFields() {}

    /** Every setting; unmodifiable. */
    public static List<ConfigField<?>> all() {
        return ALL;
    }

    /** The setting at this dotted path, empty when there is none. */
    public static Optional<ConfigField<?>> find(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }

    /** The setting that this environment variable holds, empty when there is none. */
    static Optional<ConfigField<?>> findByEnv(String variable) {
        return Optional.ofNullable(BY_ENV.get(variable));
    }

    /** The settings of a section; those at the top when it is empty. */
    static List<ConfigField<?>> inSection(String section) {
        return BY_SECTION.getOrDefault(section, List.of());
    }

    /** Whether there is such a section. */
    static boolean isSection(String name) {
        return !name.isEmpty() && !inSection(name).isEmpty();
    }

    /** What could have stood where an unknown name was found, and what was probably meant. */
    static String expectedInstead(String section, String name) {
        TreeSet<String> names = new TreeSet<>();
        for (ConfigField<?> field : ALL) {
            if (field.section().equals(section)) {
                names.add(field.name());
            } else if (section.isEmpty()) {
                names.add(field.section());
            }
        }
        String near = Suggestion.of(name, names);
        return "one of " + String.join(", ", names) + (near.isEmpty() ? elsewhere(name) : near);
    }

    /** What was probably meant by an unknown dotted path. */
    static String suggestPath(String path) {
        String near = Suggestion.of(path, ALL.stream().map(ConfigField::path).toList());
        return near.isEmpty() ? elsewhere(path.substring(path.lastIndexOf('.') + 1)) : near;
    }

    /** What was probably meant by an unknown name that may be a section's. */
    static String suggestSectionOrPath(String name) {
        String near = Suggestion.of(
                name,
                ALL.stream()
                        .map(ConfigField::section)
                        .filter(ConfigFields::isSection)
                        .toList());
        return near.isEmpty() ? suggestPath(name) : near;
    }

    /** What was probably meant by an unknown environment variable: first a setting whose section was left out. */
    static String suggestEnv(String variable) {
        String name = variable.substring(ConfigLoader.ENV_PREFIX.length());
        return ALL.stream()
                .filter(field -> field.env()
                        .equals(ConfigLoader.ENV_PREFIX + field.section().toUpperCase(Locale.ROOT) + "_" + name))
                .findFirst()
                .map(field -> Suggestion.meant(field.env()))
                .orElseGet(() -> Suggestion.of(
                        variable, ALL.stream().map(ConfigField::env).toList()));
    }

    /** A setting of that very name in another section. */
    private static String elsewhere(String name) {
        return ALL.stream()
                .filter(field -> field.name().equalsIgnoreCase(name))
                .findFirst()
                .map(field -> Suggestion.meant(field.path()))
                .orElse("");
    }
}
