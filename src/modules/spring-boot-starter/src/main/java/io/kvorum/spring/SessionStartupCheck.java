package io.kvorum.spring;

import io.kvorum.spring.session.ConfigurableSessionRepository;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Stops the start if sessions have no secret, and reports when they are not where the application expects them. It names classes as
 * text, because they may be missing.
 */
final class SessionStartupCheck implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(SessionStartupCheck.class);

    private final ApplicationContext context;

    SessionStartupCheck(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!beans(context, "io.kvorum.spring.session.ConfigurableSessionRepository")
                .isEmpty()) {
            requireSecrets();
            for (String bean : beans(
                    context,
                    "org.springframework.security.core.session.SessionRegistryImpl",
                    "org.springframework.security.core.session.InMemoryReactiveSessionRegistry")) {
                LOG.warn(
                        "maximumSessions counts only the logins on this server, because the bean {} is an in-memory"
                                + " session registry. Remove that bean to count logins on all servers",
                        bean);
            }
            return;
        }
        Boolean enabled = context.getEnvironment().getProperty("kvorum.session.enabled", Boolean.class);
        if (Boolean.FALSE.equals(enabled)) {
            return;
        }
        if (context.getEnvironment().getProperty("kvorum.session.events.enabled", Boolean.class, false)) {
            throw new IllegalStateException(
                    "kvorum.session.events.enabled is true, but sessions will not be stored in Kvorum because "
                            + reason());
        }
        if (enabled != null) {
            // No failure, because the application still has its sessions elsewhere.
            LOG.error("kvorum.session.enabled is true, but sessions will not be stored in Kvorum because {}", reason());
        } else if (hasSessionProperties() || isWebFluxWithoutStore()) {
            LOG.warn(
                    "Sessions will not be stored in Kvorum because {}. If you do not want to use Kvorum for sessions,"
                            + " set kvorum.session.enabled=false",
                    reason());
        }
    }

    /** Asks the repositories instead of the property, because a customizer or the application's own bean may set the secrets. */
    private void requireSecrets() {
        if (!context.getBeansOfType(ConfigurableSessionRepository.class).values().stream()
                .allMatch(ConfigurableSessionRepository::hasSecrets)) {
            throw new IllegalStateException(
                    "Sessions need kvorum.session.secret, or anyone who can read them in"
                            + " Kvorum or in a backup can take over every login. Generate a secret with"
                            + " \"openssl rand -base64 32\", and set it on all servers. For a repository that you declare"
                            + " yourself, call setSecrets(). If other servers already run without a secret, first deploy"
                            + " \"none,<secret>\" to all of them, then \"<secret>\". To store sessions unencrypted, set the"
                            + " value \"none\". If you do not want to use Kvorum for sessions, set kvorum.session.enabled=false");
        }
    }

    private boolean hasSessionProperties() {
        return Binder.get(context.getEnvironment())
                .bind("kvorum.session", Map.class)
                .isBound();
    }

    private boolean isWebFluxWithoutStore() {
        return context.containsBean("webSessionManager")
                && otherStores().isEmpty()
                && ClassUtils.isPresent("org.springframework.session.Session", context.getClassLoader());
    }

    private List<String> otherStores() {
        return beans(
                context,
                "org.springframework.session.SessionRepository",
                "org.springframework.session.ReactiveSessionRepository");
    }

    /** A clause that follows "because", and the remedy. */
    private String reason() {
        List<String> others = otherStores();
        if (others.size() == 1) {
            return "the application already has a session repository bean (" + others.get(0)
                    + "). Remove that bean, or the annotation that declares it, such as @EnableRedisHttpSession";
        }
        if (!others.isEmpty()) {
            return "the application already has session repository beans (" + String.join(", ", others)
                    + "). Remove those beans, or the annotations that declare them, such as @EnableRedisHttpSession";
        }
        return SessionRequirements.unmet(context.getEnvironment(), context.getClassLoader())
                .orElse("the session auto-configuration was not applied. Check that this is a servlet or WebFlux"
                        + " application, and that it has no other session store or custom webSessionManager bean");
    }

    static List<String> beans(ApplicationContext context, String... types) {
        return Stream.of(types)
                .filter(type -> ClassUtils.isPresent(type, context.getClassLoader()))
                .map(type -> ClassUtils.resolveClassName(type, context.getClassLoader()))
                .flatMap(type -> Stream.of(context.getBeanNamesForType(type, true, false)))
                .toList();
    }
}
