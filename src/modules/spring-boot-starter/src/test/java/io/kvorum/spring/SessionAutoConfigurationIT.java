package io.kvorum.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.api.Kvorum;
import io.kvorum.embedded.KvorumNode;
import io.kvorum.spring.session.KvorumSessionRepository;
import io.kvorum.spring.session.ReactiveKvorumSessionRepository;
import io.kvorum.spring.session.TextSerializer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.security.core.session.ReactiveSessionRegistry;
import org.springframework.security.web.session.HttpSessionEventPublisher;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.config.ReactiveSessionRepositoryCustomizer;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.events.SessionDestroyedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.session.DefaultWebSessionManager;

@ExtendWith(OutputCaptureExtension.class)
class SessionAutoConfigurationIT {
    private static final AutoConfigurations SESSIONS = AutoConfigurations.of(
            KvorumSessionAutoConfiguration.class,
            KvorumReactiveSessionAutoConfiguration.class,
            KvorumSessionSupportAutoConfiguration.class);
    private static final String UNENCRYPTED = "kvorum.session.secret=none";
    private static final String NO_SECRET = "kvorum.session.secret=";
    private static final String SECRET = "s".repeat(32);
    private static KvorumNode node;
    private static Kvorum kv;

    private final WebApplicationContextRunner servlet = new WebApplicationContextRunner()
            .withConfiguration(SESSIONS)
            .withInitializer(context -> context.getBeanFactory().registerSingleton("kvorum", kv))
            .withPropertyValues("spring.application.name=shop", "kvorum.session.enabled=true", UNENCRYPTED);
    private final ReactiveWebApplicationContextRunner webFlux = new ReactiveWebApplicationContextRunner()
            .withConfiguration(SESSIONS)
            .withInitializer(context -> context.getBeanFactory().registerSingleton("kvorum", kv))
            .withPropertyValues("spring.application.name=gateway", "kvorum.session.enabled=true", UNENCRYPTED);

    @BeforeAll
    static void start() {
        node = KvorumNode.start();
        kv = Kvorum.builder()
                .endpoints(node.url())
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterAll
    static void stop() {
        kv.close();
        node.close();
    }

    static class Customizers {
        @Bean
        SessionRepositoryCustomizer<KvorumSessionRepository> ours() {
            return sessions -> sessions.setDefaultMaxInactiveInterval(Duration.ofMinutes(5));
        }

        @Bean
        SessionRepositoryCustomizer<MapSessionRepository> foreign() {
            return sessions -> sessions.setDefaultMaxInactiveInterval(Duration.ofMinutes(6));
        }

        @Bean
        ReactiveSessionRepositoryCustomizer<ReactiveKvorumSessionRepository> reactive() {
            return sessions -> sessions.setSessionIdGenerator(() -> "chosen");
        }
    }

    @Test
    void customizers_apply_and_what_is_left_of_another_store_is_named(CapturedOutput log) {
        servlet.withUserConfiguration(Customizers.class)
                .withPropertyValues("spring.session.timeout=1h", "spring.session.redis.save-mode=always")
                .run(context -> {
                    assertThat(context.getBean(KvorumSessionRepository.class)
                                    .createSession()
                                    .getMaxInactiveInterval())
                            .hasMinutes(5);
                    assertThat(context)
                            .hasSingleBean(SpringSessionBackedSessionRegistry.class)
                            .hasBean("kvorumSessionRequestFilter");
                    assertThat(context.getBean(SessionEventsLifecycle.class).isRunning())
                            .isFalse();
                });
        assertThat(log).containsOnlyOnce("declared for another session store").contains("Use kvorum.session.save-mode");
    }

    static class ListenerMethod {
        @EventListener
        void on(SessionDestroyedEvent event) {}
    }

    static class ListenerLambda {
        @Bean
        ApplicationListener<SessionExpiredEvent> listener() {
            return event -> {};
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ListenerMethod.class, ListenerLambda.class, HttpSessionEventPublisher.class})
    void listener_turns_events_on(Class<?> listener) {
        servlet.withUserConfiguration(listener).run(context -> assertThat(
                        context.getBean(SessionEventsLifecycle.class).isRunning())
                .isTrue());
    }

    @Test
    void web_flux_stores_its_sessions_with_the_settings_of_the_application() {
        webFlux.withUserConfiguration(Customizers.class, TextSerializer.class)
                .withPropertyValues("server.reactive.session.timeout=2h")
                .run(context -> {
                    WebSession session = context.getBean(DefaultWebSessionManager.class)
                            .getSessionStore()
                            .createWebSession()
                            .block();
                    session.getAttributes().put("cart", "tea");
                    session.save().block();

                    assertThat(session.getId()).isEqualTo("chosen");
                    assertThat(session.getMaxIdleTime()).hasHours(2);
                    assertThat(kv.entries("spring-session:gateway:")
                                    .toList()
                                    .get(0)
                                    .value()
                                    .bytes())
                            .asString(UTF_8)
                            .contains("cart\0\0\0\3tea");
                    assertThat(context).hasSingleBean(ReactiveSessionRegistry.class);
                });
    }

    @Test
    void sessions_that_cannot_work_log_the_remedy_and_events_stop_the_start(CapturedOutput log) {
        WebApplicationContextRunner withoutLibrary =
                servlet.withClassLoader(new FilteredClassLoader("org.springframework.session"));
        withoutLibrary.run(context -> assertThat(context).hasNotFailed());
        servlet.withBean("own", MapSessionRepository.class, () -> new MapSessionRepository(new HashMap<>()))
                .run(context -> assertThat(context).hasNotFailed());
        webFlux.withPropertyValues("spring.application.name=")
                .run(context -> assertThat(context).hasNotFailed());
        webFlux.withBean("webSessionManager", DefaultWebSessionManager.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log)
                .containsSubsequence(
                        "ERROR",
                        "spring-session-core",
                        "ERROR",
                        "(own)",
                        "ERROR",
                        "Set spring.application.name",
                        "ERROR",
                        "webSessionManager");
        withoutLibrary
                .withPropertyValues("kvorum.session.events.enabled=true")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("spring-session-core"));
    }

    @Test
    void sessions_do_not_start_without_a_secret() {
        Stream.of(
                        servlet.withPropertyValues(NO_SECRET),
                        webFlux.withPropertyValues(NO_SECRET),
                        servlet.withBean(
                                KvorumSessionRepository.class,
                                () -> new KvorumSessionRepository(kv, "own", List.of(), null)))
                .forEach(application -> application.run(context -> assertThat(context.getStartupFailure())
                        .hasMessageContainingAll("kvorum.session.secret", "\"none,<secret>\"", "setSecrets()")));
    }

    static class SecretFromVault {
        @Bean
        SessionRepositoryCustomizer<KvorumSessionRepository> secret() {
            return sessions -> sessions.setSecrets(List.of(SECRET));
        }
    }

    @Test
    void secret_comes_from_the_property_or_a_customizer_and_is_not_printed() {
        webFlux.withPropertyValues("kvorum.session.secret=" + SECRET + ",none").run(context -> assertThat(
                        context.getBean(KvorumProperties.class).toString())
                .doesNotContain(SECRET));
        servlet.withPropertyValues(NO_SECRET)
                .withUserConfiguration(SecretFromVault.class)
                .run(context -> assertThat(
                                context.getBean(KvorumSessionRepository.class).isEncrypting())
                        .isTrue());
    }

    @Test
    void application_whose_sessions_are_elsewhere_needs_no_secret() {
        WebApplicationContextRunner unset = servlet.withPropertyValues(NO_SECRET, "kvorum.session.enabled=");
        Stream.of(
                        unset,
                        unset.withPropertyValues("kvorum.session.enabled=false"),
                        unset.withClassLoader(new FilteredClassLoader("org.springframework.session")))
                .forEach(application ->
                        application.run(context -> assertThat(context).doesNotHaveBean(KvorumSessionRepository.class)));
    }
}
