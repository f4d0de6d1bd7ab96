package io.kvorum.spring;

import static io.kvorum.spring.SharedNode.KV;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.spring.cache.CacheSerializer;
import io.kvorum.spring.cache.KvorumCacheAutoConfiguration;
import io.kvorum.spring.cache.KvorumCacheManager;
import io.kvorum.spring.session.KvorumSession;
import io.kvorum.spring.session.KvorumSessionRepository;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@ExtendWith(OutputCaptureExtension.class)
class IgnoredSettingsIT {
    private static final String OLD = "old-".repeat(8);
    private static final String NEW = "new-".repeat(8);
    private static final String NAMESPACE = "ignored";
    private static final CacheSerializer SERIALIZER =
            CacheSerializer.java(List.of(), IgnoredSettingsIT.class.getClassLoader());

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    KvorumAutoConfiguration.class,
                    KvorumLifecycleAutoConfiguration.class,
                    KvorumCacheAutoConfiguration.class,
                    KvorumSessionAutoConfiguration.class,
                    KvorumSessionSupportAutoConfiguration.class))
            .withUserConfiguration(Caching.class)
            .withPropertyValues(
                    SharedNode.ENDPOINTS,
                    "kvorum.timeout=30s",
                    "spring.application.name=" + NAMESPACE,
                    "kvorum.session.enabled=true",
                    "kvorum.session.secret=" + OLD,
                    "kvorum.cache.enabled=true",
                    "kvorum.cache.caches.dailyprices.time-to-live=1d");

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    private static void assertWarns(WebApplicationContextRunner runner, CapturedOutput log, String... warnings) {
        runner.run(context -> assertThat(context).hasNotFailed());
        assertThat(log).contains(warnings);
    }

    @Test
    void properties_that_apply_cause_no_warning(CapturedOutput log) {
        application.run(context -> assertThat(context).hasNotFailed());

        assertThat(log).doesNotContain("no effect");
    }

    @ParameterizedTest
    @CsvSource({
        "kvorum.session.enabled=false, kvorum.session.secret has no effect because kvorum.session.enabled is false",
        "kvorum.session.events.max-memory=1GB, max-memory has no effect because session events are off",
        "kvorum.config.refresh=false, kvorum.config.refresh has no effect",
        "spring.cache.redis.time-to-live=1s, spring.cache.redis has no effect"
    })
    void property_of_a_feature_that_is_off_is_reported(String property, String warning, CapturedOutput log) {
        assertWarns(application.withPropertyValues(property), log, warning);
    }

    @ParameterizedTest
    @CsvSource({
        "kvorum.cache.enabled=false, kvorum.cache.caches has no effect because Kvorum's caches are off",
        "spring.cache.type=none, kvorum.cache has no effect because spring.cache.type is none"
    })
    void properties_of_caches_that_are_off_are_reported(String property, String warning, CapturedOutput log) {
        assertWarns(application.withPropertyValues(property).withBean(NoOpCacheManager.class), log, warning);
    }

    @Test
    void properties_that_a_bean_of_the_application_replaces_are_reported(CapturedOutput log) {
        assertWarns(
                application
                        .withPropertyValues("kvorum.cache.allowed-classes=a.B")
                        .withBean(
                                KvorumConnectionDetails.class,
                                () -> () -> List.of("127.0.0.1:" + SharedNode.NODE.port()))
                        .withBean(CacheSerializer.class, () -> SERIALIZER)
                        .withBean(KvorumCacheManager.class, () -> new KvorumCacheManager(KV, NAMESPACE, SERIALIZER))
                        .withBean("kvorumSessionRepository", KvorumSessionRepository.class, () -> server(OLD)),
                log,
                "kvorum.endpoints has no effect because a KvorumConnectionDetails bean",
                "kvorum.cache.allowed-classes has no effect because a CacheSerializer bean",
                "have no effect because the application declares its own KvorumCacheManager",
                "kvorum.session.secret has no effect because the application declares its own session repository");
    }

    @Test
    void time_to_live_under_a_similar_name_is_reported(CapturedOutput log) {
        application.run(context -> context.getBean(CacheManager.class).getCache("dailyPrices"));

        assertThat(log).containsOnlyOnce("\"dailyprices\" does not apply to the cache \"dailyPrices\"");
    }

    @Test
    void misspelt_system_property_is_reported(CapturedOutput log) {
        assertWarns(application.withSystemProperties("kvorum.tiemout=1s"), log, "kvorum.tiemout", "no such property");
    }

    @Test
    void only_names_that_nothing_uses_are_unknown() {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        Map<String, Object> variables = new HashMap<>();
        Stream.of(
                        "ENDPOINT",
                        "ENDPOINTS",
                        "ENDPOINTS_1",
                        "TOKEN_FILE",
                        "CONNECTTIMEOUT",
                        "SESSION_SECRET",
                        "SESSION_SECRETS",
                        "SESSION_EVENTS_MAX_MEMORY",
                        "CACHE_CACHES_PRICES_TIMETOLIVE",
                        "CACHE_CACHES_PRICES_TTL",
                        "SERVICE_HOST",
                        "NODES_PORT_8080_TCP_ADDR",
                        "URL")
                .forEach(name -> variables.put("KVORUM_" + name, "x"));
        environment.getPropertySources().addLast(new SystemEnvironmentPropertySource("systemEnvironment", variables));
        environment
                .getPropertySources()
                .addLast(new MapPropertySource(
                        "file",
                        Map.of(
                                "kvorum.endpoints[0]",
                                "${KVORUM_URL:a}",
                                "kvorum.cache.ttl",
                                "1",
                                "kvorum.retryWrites",
                                "no")));

        assertThat(UnknownProperties.in(environment))
                .containsExactly(
                        "KVORUM_CACHE_CACHES_PRICES_TTL",
                        "KVORUM_ENDPOINT",
                        "KVORUM_SESSION_SECRETS",
                        "kvorum.cache.ttl");
    }

    private static void refresh(ConfigurableApplicationContext context, String... properties) {
        TestPropertyValues.of(properties).applyTo(context);
        context.publishEvent(new EnvironmentChangeEvent(context, Set.of()));
    }

    private static KvorumSessionRepository server(String... secrets) {
        KvorumSessionRepository server = new KvorumSessionRepository(KV, NAMESPACE, List.of(), null);
        server.setSecrets(List.of(secrets));
        return server;
    }

    private static String logIn(KvorumSessionRepository server) {
        KvorumSession session = server.createSession();
        session.setAttribute("user", "ada");
        server.save(session);
        return session.getId();
    }

    @Test
    void refresh_applies_each_step_of_a_rotation_but_no_invalid_secret(CapturedOutput log) {
        application.run(context -> {
            KvorumSessionRepository sessions = context.getBean(KvorumSessionRepository.class);

            refresh(context, "kvorum.session.secret=" + OLD + "," + NEW);
            assertThat(sessions.findById(logIn(server(NEW)))).isNotNull();

            refresh(context, "kvorum.session.secret=" + NEW + "," + OLD);
            refresh(context, "kvorum.session.secret=short");
            refresh(context, "kvorum.session.secret=");
            assertThat(sessions.isEncrypting()).isTrue();
            assertThat(server(NEW).findById(logIn(sessions))).isNotNull();
        });

        assertThat(log).contains("Sessions keep their previous secrets").doesNotContain("Restart", OLD, NEW);
    }

    @Test
    void refresh_names_the_changes_that_need_a_restart_once(CapturedOutput log) {
        application.withPropertyValues("kvorum.r=${shop.r:one}").run(context -> {
            refresh(context, "kvorum.timeout=31s", "shop.r=all", "spring.session.timeout=5m");
            refresh(context, "shop.greeting=Hello");
            refresh(context, "kvorum.timeout=30s");
        });

        assertThat(log)
                .containsOnlyOnce("The refresh changed")
                .contains("changed kvorum.r, kvorum.timeout, spring.session.timeout, which");
    }
}
