package io.kvorum.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.kvorum.api.Kvorum;
import io.kvorum.api.RejectedException;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.spring.session.KvorumSessionRepository;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.autoconfigure.metrics.MetricsAutoConfiguration;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.session.SessionAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.SessionRepository;

class KvorumAutoConfigurationIT {
    private static final String TOKEN = "s3cret-of-the-shop";
    private static final String JDBC_STORE = "org.springframework.session.jdbc";

    @TempDir
    static Path files;

    /** Speaks TLS, and knows one account without the permission monitor. */
    private static KvorumNode node;

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader(JDBC_STORE))
            .withConfiguration(AutoConfigurations.of(
                    KvorumAutoConfiguration.class,
                    KvorumBoot3HealthAutoConfiguration.class,
                    KvorumSessionAutoConfiguration.class,
                    KvorumShedLockAutoConfiguration.class,
                    SslAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=shop", "kvorum.endpoints=localhost:" + node.port(), "kvorum.timeout=30s");

    private final WebApplicationContextRunner connected = application.withPropertyValues(
            "kvorum.ssl.authorities=" + files.resolve("ca.pem"), "kvorum.token=" + TOKEN);

    record Order(String itemName) {}

    @BeforeAll
    static void start() throws Exception {
        X509Bundle ca = new CertificateBuilder()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle own = new CertificateBuilder()
                .subject("CN=node1")
                .addSanDnsName("localhost")
                .buildIssuedBy(ca);
        write("ca.pem", ca.getCertificatePEM());
        write("token", TOKEN + "\n");
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(UTF_8)));
        String accounts = """
                {"accounts": [{"name": "shop", "sha256": "%s", "rights": ["read:order:", "write:order:"]}]}""";
        node = KvorumNode.builder()
                .set("tls.mode", "required")
                .set("tls.certificateFile", write("node.pem", own.getCertificatePEM()))
                .set("tls.keyFile", write("node-key.pem", own.getPrivateKeyPEM()))
                .set("access.accountsFile", write("accounts.json", accounts.replace("%s", hash)))
                .start();
    }

    private static String write(String name, String text) throws Exception {
        return Files.writeString(files.resolve(name), text).toString();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health();
    }

    @Test
    void client_uses_the_ssl_bundle_the_token_file_and_the_mapper_of_the_application() {
        application
                .withPropertyValues(
                        "spring.ssl.bundle.pem.kv.truststore.certificate=file:" + files.resolve("ca.pem"),
                        "kvorum.ssl.bundle=kv",
                        "kvorum.token=",
                        "kvorum.token-file=" + files.resolve("token"))
                .withBean(ObjectMapper.class, () -> new ObjectMapper()
                        .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE))
                .run(context -> {
                    Kvorum kv = context.getBean(Kvorum.class);
                    kv.put("order:1", new Order("tea"));
                    assertThat(kv.get("order:1")).contains("{\"item-name\":\"tea\"}");
                });
    }

    @Test
    void client_for_imports_finds_its_ssl_bundle_without_any_bean() {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("spring.ssl.bundle.pem.kv.truststore.certificate", "file:" + files.resolve("ca.pem"))
                .withProperty("kvorum.ssl.bundle", "kv")
                .withProperty("kvorum.endpoints", "localhost:" + node.port())
                .withProperty("kvorum.timeout", "30s")
                .withProperty("kvorum.token", TOKEN);

        try (Kvorum kv = ClientProperties.toBuilder(environment).build()) {
            assertThat(kv.get("order:absent")).isEmpty();
        }
    }

    @Test
    void quorums_reach_the_node() {
        connected.withPropertyValues("kvorum.r=2", "kvorum.w=3").run(context -> {
            Kvorum kv = context.getBean(Kvorum.class);
            assertThatThrownBy(() -> kv.get("order:1"))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("2");
            assertThatThrownBy(() -> kv.put("order:1", ""))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("3");
        });
    }

    @Test
    void timers_name_the_operation_and_the_outcome_but_no_key() {
        connected
                .withConfiguration(AutoConfigurations.of(MetricsAutoConfiguration.class))
                .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .run(context -> {
                    Kvorum kv = context.getBean(Kvorum.class);
                    kv.put("order:2", "tea");
                    assertThatThrownBy(() -> kv.get("other")).isInstanceOf(RejectedException.class);

                    assertThat(context.getBean(MeterRegistry.class)
                                    .get("kvorum.client.requests")
                                    .timers())
                            .map(timer -> timer.getId().getTags() + " " + timer.count())
                            .containsOnly(
                                    "[tag(operation=put), tag(outcome=success)] 1",
                                    "[tag(operation=get), tag(outcome=rejected)] 1");
                });
    }

    @Test
    void health_needs_a_valid_account_but_no_permission() {
        connected.run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.UP));
        connected.withPropertyValues("kvorum.token=wrong").run(context -> {
            assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
            assertThat(health(context).getDetails()).containsKey("error");
        });
    }

    @ParameterizedTest
    @CsvSource({"1,1,UP", "3,2,UP", "3,1,DOWN", "4,2,DOWN"})
    void health_needs_a_majority(int members, int reachable, String status) {
        assertThat(ClusterHealth.of(Map.of("members", members, "reachable", reachable))
                        .status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kvorum.endpoints=http://u:s3cret@localhost           | kvorum.endpoints is invalid
            kvorum.endpoints=                                    | kvorum.endpoints is invalid
            kvorum.endpoint=localhost:1                          | [kvorum.endpoint] were left unbound
            kvorum.timeout=0s                                    | Property kvorum.timeout
            kvorum.r=most                                        | Property kvorum.r
            kvorum.token=s3crét                                  | kvorum.token is invalid
            kvorum.token=s3cret;kvorum.token-file=token          | 'kvorum.token, kvorum.token-file' are mutually exclusive
            kvorum.token-file=absent.token                       | token file does not name an existing file
            kvorum.ssl.authorities=absent.pem                    | absent.pem
            kvorum.ssl.bundle=absent                             | Property kvorum.ssl.bundle
            kvorum.ssl.key=key.pem                               | Set both kvorum.ssl.certificate and kvorum.ssl.key
            kvorum.session.allowed-classes=*                     | kvorum.session.allowed-classes contains an invalid pattern
            spring.application.name=                             | Set spring.application.name or kvorum.session.namespace
            spring.session.timeout=0                             | A timeout of 0 would expire every session immediately
            """)
    void wrong_property_stops_the_start_and_shows_no_secret(String properties, String message) {
        application.withPropertyValues(properties.split(";")).run(context -> {
            assertThat(context).hasFailed();
            StringWriter trace = new StringWriter();
            context.getStartupFailure().printStackTrace(new PrintWriter(trace));
            assertThat(trace.toString()).contains(message).doesNotContain("s3cr");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "kvorum.session.enabled=true, PT30M",
        "server.servlet.session.timeout=90, PT90S",
        "server.servlet.session.timeout=1h;spring.session.timeout=2h, PT2H"
    })
    void sessions_have_the_timeout_and_the_filter_of_spring_boot(String properties, Duration timeout) {
        application
                .withConfiguration(AutoConfigurations.of(SessionAutoConfiguration.class))
                .withPropertyValues(properties.split(";"))
                .run(context -> {
                    assertThat(context).hasBean("sessionRepositoryFilterRegistration");
                    assertThat(context.getBean(KvorumSessionRepository.class)
                                    .createSession()
                                    .getMaxInactiveInterval())
                            .isEqualTo(timeout);
                });
    }

    @Test
    void sessions_without_the_support_of_spring_boot_name_the_dependency() {
        application
                .withClassLoader(new FilteredClassLoader(JDBC_STORE, SessionAutoConfiguration.class.getName()))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("spring-boot-session"));
    }

    @Test
    void part_is_off_without_its_library() {
        application
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.session",
                        "org.springframework.boot.actuate.health",
                        "net.javacrumbs",
                        "io.micrometer",
                        "com.fasterxml"))
                .run(context -> assertThat(context)
                        .hasSingleBean(Kvorum.class)
                        .doesNotHaveBean(SessionRepository.class)
                        .doesNotHaveBean(HealthIndicator.class)
                        .doesNotHaveBean(LockProvider.class)
                        .doesNotHaveBean(MeterBinder.class));
    }

    @Test
    void part_is_off_by_its_property() {
        application
                .withPropertyValues("kvorum.session.enabled=false", "management.health.kvorum.enabled=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(SessionRepository.class)
                        .doesNotHaveBean(HealthIndicator.class));
    }

    @Test
    void beans_of_the_application_win() {
        application
                .withBean("own", Kvorum.class, () -> Kvorum.connect(node.url()))
                .withBean(LockProvider.class, () -> job -> Optional.empty())
                .withBean(MapSessionRepository.class, () -> new MapSessionRepository(new HashMap<>()))
                .withBean(
                        "kvorumHealthIndicator",
                        HealthIndicator.class,
                        () -> () -> Health.unknown().build())
                .run(context -> {
                    assertThat(context)
                            .hasSingleBean(Kvorum.class)
                            .hasSingleBean(LockProvider.class)
                            .hasSingleBean(SessionRepository.class);
                    assertThat(health(context).getStatus()).isEqualTo(Status.UNKNOWN);
                });
    }

    @Test
    void sessions_stay_in_another_store_unless_the_property_moves_them() {
        WebApplicationContextRunner withJdbc =
                application.withClassLoader(getClass().getClassLoader());

        withJdbc.run(context -> assertThat(context).doesNotHaveBean(SessionRepository.class));
        withJdbc.withPropertyValues("kvorum.session.enabled=true")
                .run(context -> assertThat(context).hasSingleBean(KvorumSessionRepository.class));
    }

    @Test
    void client_repeats_writes_unless_the_property_turns_that_off() {
        assertThat(ClientProperties.toBuilder(new MockEnvironment()))
                .hasFieldOrPropertyWithValue("options.retryWrites", true);
        assertThat(ClientProperties.toBuilder(new MockEnvironment().withProperty("kvorum.retry-writes", "false")))
                .hasFieldOrPropertyWithValue("options.retryWrites", false);
    }

    @Test
    void client_discovers_members_only_if_the_property_turns_that_on() {
        assertThat(ClientProperties.toBuilder(new MockEnvironment()))
                .hasFieldOrPropertyWithValue("options.discover", false);
        assertThat(ClientProperties.toBuilder(new MockEnvironment().withProperty("kvorum.discover", "true"))
                        .endpoints("other:1"))
                .hasFieldOrPropertyWithValue("options.discover", true);
    }
}
