package io.kvorum.spring;

import io.kvorum.spring.session.ConfigurableSessionRepository;
import io.kvorum.spring.session.SessionSerializer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.util.LambdaSafe;
import org.springframework.context.ApplicationContext;
import org.springframework.session.MapSession;
import org.springframework.session.SaveMode;
import org.springframework.session.SessionIdGenerator;

/** Gives a session repository the properties and beans of the application, and warns of those that were meant for another store. */
final class SessionSetup {
    private static final Logger LOG = LoggerFactory.getLogger(SessionSetup.class);
    private static final Map<String, String> REDIS_PROPERTIES = Map.of(
            "namespace", "Use kvorum.session.namespace",
            "save-mode", "Use kvorum.session.save-mode",
            "flush-mode", "A session is always saved before the response is sent");

    private final ConfigurableSessionRepository repository;
    private final ApplicationContext context;

    SessionSetup(ConfigurableSessionRepository repository, ApplicationContext context) {
        this.repository = repository;
        this.context = context;
    }

    void apply(KvorumProperties properties, String serverTimeoutProperty) {
        repository.setDefaultMaxInactiveInterval(timeout(serverTimeoutProperty));
        repository.setClientTimeout(properties.timeout());
        repository.setSecrets(properties.session().secret());
        repository.setSaveMode(SaveMode.valueOf(properties.session().saveMode().name()));
        context.getBeanProvider(SessionIdGenerator.class).ifAvailable(repository::setSessionIdGenerator);
        context.getBeanProvider(SessionSerializer.class).ifAvailable(repository::setSerializer);
        warnOfOtherStores();
    }

    /** Calls the customizers whose type argument fits the repository, in their order. */
    <C> void customize(Class<C> type, Consumer<C> call) {
        for (C customizer : context.getBeanProvider(type).orderedStream().toList()) {
            boolean applied = LambdaSafe.callback(type, customizer, repository)
                    .invokeAnd(fitting -> {
                        call.accept(fitting);
                        return true;
                    })
                    .hasResult();
            if (!applied) {
                LOG.warn(
                        "Ignoring the customizer {} because it is declared for another session store."
                                + " Change its type to {}<{}>",
                        customizer.getClass().getName(),
                        type.getSimpleName(),
                        repository.getClass().getSimpleName());
            }
        }
    }

    /** Read by name, because the classes with these properties have moved in Spring Boot 4. */
    private Duration timeout(String serverProperty) {
        for (String name : List.of("spring.session.timeout", serverProperty)) {
            String text = property(name);
            if (!text.isEmpty()) {
                Duration timeout = DurationStyle.detectAndParse(text, ChronoUnit.SECONDS);
                if (timeout.isZero()) {
                    throw new InvalidConfigurationPropertyValueException(
                            name,
                            text,
                            "A timeout of 0 would expire every session immediately. For sessions that never"
                                    + " expire, use -1");
                }
                return timeout;
            }
        }
        return MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
    }

    private void warnOfOtherStores() {
        for (String prefix : List.of("spring.session.redis.", "spring.session.data.redis.")) {
            REDIS_PROPERTIES.forEach((name, remedy) -> {
                if (!property(prefix + name).isEmpty()) {
                    LOG.warn("{}{} has no effect when sessions are stored in Kvorum. {}", prefix, name, remedy);
                }
            });
        }
        for (String bean : List.of("springSessionDefaultRedisSerializer", "springSessionConversionService")) {
            if (context.containsBean(bean) && context.getBeanNamesForType(SessionSerializer.class).length == 0) {
                LOG.warn(
                        "The bean {} has no effect when sessions are stored in Kvorum."
                                + " Declare a SessionSerializer bean instead",
                        bean);
            }
        }
    }

    private String property(String name) {
        return Binder.get(context.getEnvironment()).bind(name, String.class).orElse("");
    }
}
