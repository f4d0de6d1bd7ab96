package io.kvorum.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The list of all settings, in file order. Each is defined in the record of its section. */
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
            StorageConfig.MEMORY,
            StorageConfig.HEAL,
            StorageConfig.SALVAGE,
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

    /** The settings of a section, or the top-level settings for an empty name. */
    static List<ConfigField<?>> inSection(String section) {
        return BY_SECTION.getOrDefault(section, List.of());
    }

    static boolean isSection(String name) {
        return !name.isEmpty() && !inSection(name).isEmpty();
    }

    /** Lists the valid names in a section, and suggests the likeliest one for an unknown name. */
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

    /** Suggests a correction for an unknown dotted path. */
    static String suggestPath(String path) {
        String near = Suggestion.of(path, ALL.stream().map(ConfigField::path).toList());
        return near.isEmpty() ? elsewhere(path.substring(path.lastIndexOf('.') + 1)) : near;
    }

    /** Suggests a section or a path for an unknown name. */
    static String suggestSectionOrPath(String name) {
        String near = Suggestion.of(
                name,
                ALL.stream()
                        .map(ConfigField::section)
                        .filter(ConfigFields::isSection)
                        .toList());
        return near.isEmpty() ? suggestPath(name) : near;
    }

    /** Suggests a correction for an unknown environment variable, preferring a setting whose section was omitted. */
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

    /** Suggests a setting with the same name in another section. */
    private static String elsewhere(String name) {
        return ALL.stream()
                .filter(field -> field.name().equalsIgnoreCase(name))
                .findFirst()
                .map(field -> Suggestion.meant(field.path()))
                .orElse("");
    }
}
