package io.kvorum.config;

import io.kvorum.cluster.Member;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The rules that relate several settings. The rules for a single setting are in its type. */
final class ConfigRules {
    /** @param needs the settings that must be valid for the rule to be checked */
    private record Rule(BiConsumer<Settings, List<ConfigError>> check, List<ConfigField<?>> needs) {}

    private static final List<Rule> RULES = List.of(
            atMost(QuorumConfig.W, QuorumConfig.N),
            atMost(QuorumConfig.R, QuorumConfig.N),
            atMost(QuorumConfig.TIMEOUT, QuorumConfig.MAX_TIMEOUT),
            atMost(QuorumConfig.PEER_TIMEOUT, QuorumConfig.MAX_TIMEOUT),
            atLeast(
                    HttpConfig.IDLE_TIMEOUT,
                    1,
                    QuorumConfig.MAX_TIMEOUT,
                    1,
                    "a shorter idle timeout would cut off pending requests"),
            atLeast(LimitsConfig.URI, 3, LimitsConfig.KEY, 512, "percent-encoding can triple a key's length"),
            atLeast(LimitsConfig.BATCH, 8, LimitsConfig.VALUE, 0, "JSON escaping enlarges values"),
            atLeast(WalConfig.SEGMENT, 1, LimitsConfig.BATCH, 0, "a log segment must hold a full batch"),
            new Rule(
                    ConfigRules::outlivesWhatIsUnderWay,
                    List.of(TombstonesConfig.KEEP, QuorumConfig.MAX_TIMEOUT, ClockConfig.MAX_SKEW)),
            new Rule(
                    ConfigRules::peersAreOthers,
                    List.of(
                            ClusterConfig.PEERS,
                            NodeConfig.ID,
                            HttpConfig.HOST,
                            HttpConfig.PORT,
                            HttpConfig.ADVERTISED)),
            new Rule(
                    ConfigRules::joinsSomebodyElse,
                    List.of(ClusterConfig.JOIN, HttpConfig.HOST, HttpConfig.PORT, HttpConfig.ADVERTISED)),
            new Rule(
                    ConfigRules::canBeCalled,
                    List.of(HttpConfig.ADVERTISED, HttpConfig.HOST, ClusterConfig.PEERS, ClusterConfig.JOIN)),
            new Rule(ConfigRules::listensToOthers, List.of(HttpConfig.PORT, ClusterConfig.PEERS, ClusterConfig.JOIN)),
            neededWith(TlsConfig.CERTIFICATE_FILE, TlsConfig.MODE),
            neededWith(TlsConfig.KEY_FILE, TlsConfig.MODE),
            neededWith(TlsConfig.AUTHORITIES_FILE, TlsConfig.NODE_COMMON_NAME),
            neededWith(JwtConfig.ISSUER, JwtConfig.KEYS_FILE),
            neededWith(JwtConfig.AUDIENCE, JwtConfig.KEYS_FILE),
            neededWith(JwtConfig.KEYS_FILE, JwtConfig.ISSUER));

    private ConfigRules() {}

    /** Adds an error for each value that breaks the rule of its own setting, and marks that setting as bad. */
    static void checkValues(Settings settings, List<ConfigError> errors) {
        for (ConfigField<?> field : ConfigFields.all()) {
            checkValue(field, settings, errors);
        }
    }

    private static <T> void checkValue(ConfigField<T> field, Settings settings, List<ConfigError> errors) {
        int before = errors.size();
        field.type().check(settings.get(field), (suffix, found, expected) -> {
            String path = field.path() + suffix;
            errors.add(new ConfigError(path, settings.source(field, path), found, expected));
        });
        if (errors.size() > before) {
            settings.spoil(field);
        }
    }

    /** Adds an error for each broken rule. Rules that depend on an invalid setting are skipped. */
    static void checkTogether(Settings settings, List<ConfigError> errors) {
        for (Rule rule : RULES) {
            if (rule.needs().stream().allMatch(settings::isGood)) {
                rule.check().accept(settings, errors);
            }
        }
    }

    private static Rule atMost(ConfigField<Long> field, ConfigField<Long> limit) {
        return new Rule(
                (settings, errors) -> {
                    long max = settings.get(limit);
                    if (settings.get(field) > max) {
                        report(settings, errors, field, "at most " + limit + "; " + stated(settings, limit));
                    }
                },
                List.of(field, limit));
    }

    private static Rule atLeast(ConfigField<Long> field, long factor, ConfigField<Long> base, long more, String why) {
        return new Rule(
                (settings, errors) -> {
                    long min = Math.addExact(Math.multiplyExact(factor, settings.get(base)), more);
                    if (settings.get(field) < min) {
                        String expected = "at least " + min + "; this minimum applies because " + stated(settings, base)
                                + " and " + why;
                        report(settings, errors, field, expected);
                    }
                },
                List.of(field, base));
    }

    /** Requires {@code field} whenever {@code other} differs from its default. */
    private static Rule neededWith(ConfigField<String> field, ConfigField<?> other) {
        return new Rule(
                (settings, errors) -> {
                    if (settings.get(field) == null && !Objects.equals(settings.get(other), other.defaultValue())) {
                        String expected =
                                field.range() + "; required because " + other + " is set" + by(settings, other);
                        errors.add(new ConfigError(
                                field.path(), settings.source(field, field.path()), ConfigError.MISSING, expected));
                    }
                },
                List.of(field, other));
    }

    private static String by(Settings settings, ConfigField<?> field) {
        return " (" + ConfigError.label(settings.source(field, field.path())) + ")";
    }

    private static String stated(Settings settings, ConfigField<Long> field) {
        return field + " is " + settings.get(field) + by(settings, field);
    }

    private static void report(Settings settings, List<ConfigError> errors, ConfigField<Long> field, String expected) {
        String source = settings.source(field, field.path());
        errors.add(new ConfigError(field.path(), source, settings.get(field).toString(), expected));
    }

    private static void outlivesWhatIsUnderWay(Settings settings, List<ConfigError> errors) {
        long underWay = TombstonesConfig.underWayMillis(
                settings.get(QuorumConfig.MAX_TIMEOUT), settings.get(ClockConfig.MAX_SKEW));
        long min = (4 * underWay + 999) / 1_000;
        long keep = settings.get(TombstonesConfig.KEEP);
        if (keep > 0 && keep < min) {
            String expected = "0 (keep forever) or at least " + min + "; this minimum applies because "
                    + stated(settings, QuorumConfig.MAX_TIMEOUT) + " and " + stated(settings, ClockConfig.MAX_SKEW);
            report(settings, errors, TombstonesConfig.KEEP, expected);
        }
    }

    private static void peersAreOthers(Settings settings, List<ConfigError> errors) {
        List<Member> peers = settings.get(ClusterConfig.PEERS);
        String own = settings.get(NodeConfig.ID);
        for (int i = 0; i < peers.size(); i++) {
            Member peer = peers.get(i);
            boolean sameId = peer.id().equals(own);
            boolean sameAddress = HttpConfig.isOwn(Address.parse(peer.address()), settings);
            String path = ClusterConfig.PEERS + "[" + i + "]";
            if (sameId && !sameAddress) {
                String source = settings.source(ClusterConfig.PEERS, path + ".id");
                String expected = "another node's id; to list this node as a peer, use its advertised address"
                        + " (http.advertised) instead of " + peer.address();
                errors.add(new ConfigError(path + ".id", source, ConfigType.show(own), expected));
            } else if (sameAddress && !sameId) {
                String remedy = ". If this node is " + peer.id() + ", set " + NodeConfig.ID + " to that";
                reportOwnAddress(peer.address(), path + ".address", ClusterConfig.PEERS, remedy, settings, errors);
            }
        }
    }

    private static void joinsSomebodyElse(Settings settings, List<ConfigError> errors) {
        String join = settings.get(ClusterConfig.JOIN);
        if (join != null && HttpConfig.isOwn(Address.parse(join), settings)) {
            reportOwnAddress(join, ClusterConfig.JOIN.path(), ClusterConfig.JOIN, "", settings, errors);
        }
    }

    private static void reportOwnAddress(
            String text,
            String path,
            ConfigField<?> field,
            String remedy,
            Settings settings,
            List<ConfigError> errors) {
        String expected = "another node's address; a node cannot connect to itself" + remedy;
        errors.add(new ConfigError(path, settings.source(field, path), ConfigType.show(text), expected));
    }

    private static boolean isAlone(Settings settings) {
        return ClusterConfig.others(settings).isEmpty() && settings.get(ClusterConfig.JOIN) == null;
    }

    private static void listensToOthers(Settings settings, List<ConfigError> errors) {
        if (settings.intOf(HttpConfig.PORT) == HttpConfig.NO_PORT && !isAlone(settings)) {
            String expected = "between 0 and 65535; HTTP cannot be disabled on a node with peers";
            report(settings, errors, HttpConfig.PORT, expected);
        }
    }

    private static void canBeCalled(Settings settings, List<ConfigError> errors) {
        String host = settings.get(HttpConfig.HOST);
        if (!isAlone(settings) && Address.isWildcard(host) && settings.get(HttpConfig.ADVERTISED) == null) {
            String path = HttpConfig.ADVERTISED.path();
            String expected = "a host:port that peers can reach; required because the node listens on the wildcard"
                    + " address " + host + by(settings, HttpConfig.HOST);
            errors.add(
                    new ConfigError(path, settings.source(HttpConfig.ADVERTISED, path), ConfigError.MISSING, expected));
        }
    }
}
