package io.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kvorum.cluster.Member;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.storage.FsyncPolicy;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Configurations made and derived in code. */
class KvorumConfigTest {
    private static final String PEERS =
            "\"peers\": [{\"id\": \"node2\", \"address\": \"localhost:8081\"}, {\"id\": \"node3\", \"address\": \"localhost:8082\"}]";

    @Test
    void json_of_a_configuration_loads_to_an_equal_one() {
        KvorumConfig config = ConfigLoader.fromJson(new JsonObject("{\"cluster\": {" + PEERS + "}}"));
        assertThat(ConfigLoader.fromJson(config.toJson())).isEqualTo(config);
        assertThat(ConfigLoader.fromJson(new JsonObject(config.toJson().encode())))
                .isEqualTo(config);
    }

    @Test
    void json_has_the_sections_in_the_order_of_the_reference() {
        assertThat(KvorumConfig.defaults().toJson().fieldNames())
                .containsExactly(
                        "node",
                        "http",
                        "cluster",
                        "quorum",
                        "conflicts",
                        "repair",
                        "storage",
                        "wal",
                        "snapshot",
                        "tombstones",
                        "tasks",
                        "clock",
                        "limits",
                        "log",
                        "tls",
                        "access",
                        "jwt");
    }

    @Test
    void json_is_a_copy() {
        KvorumConfig config = KvorumConfig.defaults();
        config.toJson().getJsonObject("http").put("port", 1);
        assertThat(config.toJson().getJsonObject("http").getInteger("port")).isEqualTo(8080);
    }

    @Test
    void overrides_replace_what_they_name_and_nothing_else() {
        KvorumConfig base = ConfigLoader.fromJson(new JsonObject("{\"cluster\": {" + PEERS + "}}"));
        KvorumConfig derived = base.with(new JsonObject("{\"http\": {\"port\": 0}, \"cluster\": {\"peers\": []}}"));
        assertThat(derived.http())
                .isEqualTo(
                        new HttpConfig("127.0.0.1", 0, null, 60_000, SocketTransport.AUTO, List.of(), List.of(), true));
        assertThat(derived.cluster().peers()).isEmpty();
        assertThat(derived.limits()).isEqualTo(base.limits());
        assertThat(base.http().port()).isEqualTo(8080);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {}                                         | {"cluster": {PEERS}}         | 3 | 2 | 2
                    {}                                         | {"cluster": {"join": "a:1"}} | 3 | 2 | 2
                    {"quorum": {"n": 1}}                       | {"cluster": {PEERS}}         | 1 | 1 | 1
                    {"cluster": {PEERS}}                       | {"cluster": {"peers": []}}   | 1 | 1 | 1
                    {"cluster": {PEERS}, "quorum": {"w": 3}}   | {"repair": "blocking"}       | 3 | 3 | 2
                    {"cluster": {PEERS}, "quorum": {"r": 1}}   | {"quorum": {"n": 5}}         | 5 | 3 | 1
                    """)
    void overrides_derive_the_quorums_that_nobody_has_given(String base, String overrides, int n, int w, int r) {
        KvorumConfig config = ConfigLoader.fromJson(base.replace("PEERS", PEERS))
                .with(new JsonObject(overrides.replace("PEERS", PEERS)));

        assertThat(config.quorum().spec()).isEqualTo(new QuorumSpec(n, w, r));
    }

    @Test
    void overrides_obey_the_rules_of_the_file() {
        ConfigException failure = catchThrowableOfType(ConfigException.class, () -> KvorumConfig.defaults()
                .with(new JsonObject("{\"quorum\": {\"w\": 2}, \"http\": {\"prot\": 1}, \"repair\": 1}")));
        assertThat(failure.errors()).extracting(ConfigError::source).containsOnly("code");
        assertThat(failure.errors())
                .extracting(ConfigError::toString)
                .containsExactly(
                        "programmatic configuration: unknown setting http.prot (expected one of advertised, console, host, hosts, idleTimeoutMs, origins, port, transport);"
                                + " did you mean \"port\"?",
                        "programmatic configuration: repair must be one of async, blocking, got 1",
                        "programmatic configuration: quorum.w must be at most quorum.n, got 2; quorum.n is 1 (default)");
    }

    @Test
    void constructor_obeys_the_rules_of_the_file() {
        KvorumConfig good = KvorumConfig.defaults();
        ConfigException failure = catchThrowableOfType(
                ConfigException.class,
                () -> new KvorumConfig(
                        new NodeConfig("not an id", "", null, null),
                        new HttpConfig(
                                "0.0.0.0", 70_000, "nowhere", 60_000, SocketTransport.AUTO, List.of(), List.of(), true),
                        new ClusterConfig(
                                "kvorum",
                                List.of(new Member("a", "a:1"), new Member("a", "a:1")),
                                0,
                                null,
                                null,
                                Founders.MAJORITY),
                        new QuorumConfig(1, 2, 1, 2000, 30_000, 1000, true, true),
                        good.conflicts(),
                        good.repair(),
                        good.wal(),
                        good.snapshot(),
                        good.tombstones(),
                        good.clock(),
                        good.limits(),
                        good.log(),
                        good.tls(),
                        good.access(),
                        good.jwt(),
                        good.storage(),
                        good.tasks(),
                        true));
        assertThat(failure.errors())
                .extracting(ConfigError::path)
                .containsExactly(
                        "node.id",
                        "node.dataDir",
                        "http.port",
                        "http.advertised",
                        "cluster.peers[1].id",
                        "cluster.peers[1].address",
                        "cluster.vnodes",
                        "quorum.w");
    }

    @Test
    void peers_cannot_be_changed_from_outside() {
        List<Member> peers = new ArrayList<>();
        ClusterConfig cluster = new ClusterConfig("kvorum", peers, 1, null, null, Founders.MAJORITY);
        peers.add(new Member("a", "a:1"));
        assertThat(cluster.peers()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"http\": {\"host\": \"10.0.0.7\"}, \"access\": {\"accountsFile\": \"a\"}} | tls.mode is off and http.host is 10.0.0.7",
                "{\"quorum\": {\"n\": 3, \"w\": 1, \"r\": 2}, \"cluster\": {PEERS}} | quorum.w (1) + quorum.r (2) is not greater than quorum.n (3)",
                "{\"quorum\": {\"n\": 3}} | quorum.n is 3, but only 1 member is configured: requests with a quorum greater than 1",
                "{\"quorum\": {\"n\": 5, \"w\": 3}, \"cluster\": {PEERS}} | quorum.n is 5, but only 3 members are configured: each key",
                "{\"quorum\": {\"n\": 1}, \"cluster\": {PEERS}} | quorum.n is 1 in a multi-node cluster, so each key has only one copy",
                "{\"quorum\": {\"n\": 1}, \"cluster\": {\"join\": \"a:1\"}} | quorum.n is 1 in a multi-node cluster",
                "{\"quorum\": {\"n\": 7}, \"cluster\": {PEERS}} | 3 members are configured: requests with a quorum greater than 3",
                "{\"quorum\": {\"maxTimeoutMs\": 5000}, \"http\": {\"idleTimeoutMs\": 20000}}"
                        + " | http.idleTimeoutMs is 20000, but clients and peers keep idle connections",
                "{\"quorum\": {\"timeoutMs\": 500}} | quorum.peerTimeoutMs (1000) is greater than quorum.timeoutMs (500)",
                "{\"wal\": {\"fsync\": \"interval\"}} | may lose the writes acknowledged in the last 100 ms",
                "{\"wal\": {\"fsync\": \"never\"}} | may lose any number of acknowledged writes",
                "{\"http\": {\"port\": 0}, \"cluster\": {PEERS}} | http.port is 0"
            })
    void legal_but_risky(String json, String warning) {
        KvorumConfig config = ConfigLoader.fromJson(new JsonObject(json.replace("PEERS", PEERS)));
        assertThat(config.warnings())
                .singleElement()
                .asString()
                .contains(warning)
                .endsWith(".");
    }

    @Test
    void wildcard_without_an_advertised_address_is_warned_of() {
        KvorumConfig config = ConfigLoader.fromJson(new JsonObject("{\"http\": {\"host\": \"0.0.0.0\"}}"));
        assertThat(config.warnings()).singleElement().asString().contains("http.advertised is not set");
    }

    @Test
    void nothing_risky_about_three_members_or_about_joining() {
        assertThat(ConfigLoader.fromJson(new JsonObject("{\"cluster\": {" + PEERS + "}}"))
                        .warnings())
                .isEmpty();
        assertThat(ConfigLoader.fromJson(new JsonObject("{\"cluster\": {\"join\": \"a:1\"}}"))
                        .warnings())
                .isEmpty();
        assertThat(KvorumConfig.defaults().wal().fsync()).isEqualTo(FsyncPolicy.ALWAYS);
    }
}
