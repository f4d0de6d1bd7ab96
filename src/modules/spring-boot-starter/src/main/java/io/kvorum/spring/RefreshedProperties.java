package io.kvorum.spring;

import io.kvorum.spring.session.ConfigurableSessionRepository;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.util.Assert;

/**
 * Follows a refresh by Spring Cloud, whatever its source. A new session secret is applied, because a server that misses a step of a
 * rotation logs users out. The starter reads its other properties only once, so a change of them gets a warning.
 */
final class RefreshedProperties implements ApplicationListener<EnvironmentChangeEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(RefreshedProperties.class);
    private static final ConfigurationPropertyName SECRET = ConfigurationPropertyName.of("kvorum.session.secret");
    private static final List<String> OF_STARTER = List.of("kvorum", "management.health.kvorum");
    private static final List<String> OF_SESSIONS =
            List.of("spring.session.timeout", "server.servlet.session.timeout", "server.reactive.session.timeout");

    private final ApplicationContext context;

    /** The session repositories that the starter has configured, by bean name. */
    private final List<String> repositories;

    private final Map<ConfigurationPropertyName, String> atStart;
    private Map<ConfigurationPropertyName, String> last;
    private List<String> secrets;

    RefreshedProperties(ApplicationContext context) {
        this.context = context;
        this.repositories = IgnoredSettings.sessionRepositoriesOfStarter(context);
        this.atStart = values();
        this.last = atStart;
        this.secrets = secrets();
    }

    @Override
    public synchronized void onApplicationEvent(EnvironmentChangeEvent event) {
        Map<ConfigurationPropertyName, String> now = values();
        List<String> waiting = Stream.concat(now.keySet().stream(), last.keySet().stream())
                .filter(name -> !Objects.equals(now.get(name), last.get(name)))
                .filter(name -> !Objects.equals(now.get(name), atStart.get(name)))
                .filter(name -> repositories.isEmpty() || !isWithin(SECRET, name))
                .map(ConfigurationPropertyName::toString)
                .distinct()
                .sorted()
                .toList();
        last = now;
        if (!waiting.isEmpty()) {
            LOG.warn(
                    "The refresh changed {}, which the Kvorum starter reads only at startup. Restart the application to"
                            + " apply the change",
                    String.join(", ", waiting));
        }
        if (!repositories.isEmpty()) {
            applySecrets();
        }
    }

    private void applySecrets() {
        try {
            List<String> next = secrets();
            if (next.equals(secrets)) {
                return;
            }
            Assert.notEmpty(next, "The refresh removed " + SECRET + ". Restore it, or set it to \"none\"");
            for (String bean : repositories) {
                context.getBean(bean, ConfigurableSessionRepository.class).setSecrets(next);
            }
            secrets = next;
            LOG.info("Applied the new {}", SECRET);
        } catch (IllegalArgumentException | BindException e) {
            LOG.error("Sessions keep their previous secrets. {}", e.getMessage());
        }
    }

    private List<String> secrets() {
        return Binder.get(context.getEnvironment())
                .bind(SECRET, Bindable.listOf(String.class))
                .orElse(List.of());
    }

    /** With placeholders resolved, since a refresh may change only what they refer to. */
    private Map<ConfigurationPropertyName, String> values() {
        List<ConfigurationPropertyName> followed = Stream.concat(
                        OF_STARTER.stream(), repositories.isEmpty() ? Stream.empty() : OF_SESSIONS.stream())
                .map(ConfigurationPropertyName::of)
                .toList();
        Map<ConfigurationPropertyName, String> values = new HashMap<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(name -> followed.stream().anyMatch(group -> isWithin(group, name)))
                        .map(source::getConfigurationProperty)
                        .filter(Objects::nonNull)
                        .forEach(property -> values.putIfAbsent(
                                property.getName(),
                                context.getEnvironment().resolvePlaceholders(String.valueOf(property.getValue()))));
            }
        }
        return values;
    }

    private static boolean isWithin(ConfigurationPropertyName group, ConfigurationPropertyName name) {
        return group.equals(name) || group.isAncestorOf(name);
    }
}
