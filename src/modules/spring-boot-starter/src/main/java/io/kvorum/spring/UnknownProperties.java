package io.kvorum.spring;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds the misspelt properties that do not fail the start: environment variables, system properties, and all of an application that
 * has no bean of {@link KvorumProperties}.
 */
final class UnknownProperties {
    /** Set by Kubernetes for a service, by the command line for its child processes, and for the memory of an embedded node. */
    private static final Pattern FOREIGN = Pattern.compile(
            "KVORUM_(\\w+_)?(SERVICE_HOST|SERVICE_PORT\\w*|PORT|PORT_\\d+_\\w+)|KVORUM_(LOCK_TOKEN|WATCH_\\w+|JAVA_OPTS)"
                    + "|kvorum\\.memory");

    private UnknownProperties() {}

    /** The names that begin like the starter's, but bind to nothing and appear in no placeholder. */
    static List<String> in(ConfigurableEnvironment environment) {
        return sources(environment)
                .flatMap(source -> Stream.of(source.getPropertyNames())
                        .filter(name -> name.toLowerCase(Locale.ROOT).matches("kvorum[._].*"))
                        .filter(name -> !FOREIGN.matcher(name).matches() && !binds(source, name)))
                .filter(name -> !isInPlaceholder(name, environment))
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<EnumerablePropertySource<?>> sources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(EnumerablePropertySource.class::isInstance)
                .map(source -> (EnumerablePropertySource<?>) source);
    }

    /** Asks the binder, because only it knows all the spellings that it accepts. */
    private static boolean binds(PropertySource<?> source, String name) {
        Map<String, Object> alone = Map.of(name, "1");
        PropertySource<?> single = source instanceof SystemEnvironmentPropertySource
                ? new SystemEnvironmentPropertySource(source.getName(), alone)
                : new MapPropertySource(source.getName(), alone);
        try {
            return new Binder(ConfigurationPropertySources.from(single))
                    .bind("kvorum", KvorumProperties.class)
                    .isBound();
        } catch (BindException knownButInvalid) {
            return true;
        }
    }

    private static boolean isInPlaceholder(String name, ConfigurableEnvironment environment) {
        Pattern placeholder =
                Pattern.compile("\\$\\{" + name.replaceAll("[^A-Za-z0-9]", ".") + "[:}]", Pattern.CASE_INSENSITIVE);
        return sources(environment)
                .anyMatch(source -> Stream.of(source.getPropertyNames()).anyMatch(other -> placeholder
                        .matcher(String.valueOf(source.getProperty(other)))
                        .find()));
    }
}
