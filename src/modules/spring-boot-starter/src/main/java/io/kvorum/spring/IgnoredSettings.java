package io.kvorum.spring;

import io.kvorum.spring.cache.CacheSerializer;
import io.kvorum.spring.cache.KvorumCacheAutoConfiguration;
import io.kvorum.spring.cache.KvorumCacheManager;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Logs settings that have no effect. The application still starts, because it works without them. */
final class IgnoredSettings implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredSettings.class);
    private static final List<String> OF_CLIENT = under(
            "kvorum",
            "endpoints",
            "token",
            "token-file",
            "timeout",
            "connect-timeout",
            "connections",
            "r",
            "w",
            "ssl",
            "retry-writes",
            "discover");
    private static final List<String> OF_CACHES =
            under("kvorum.cache", "namespace", "time-to-live", "caches", "cache-null-values", "allowed-classes");
    private static final List<String> OF_REPOSITORY =
            under("kvorum.session", "namespace", "secret", "allowed-classes", "save-mode");
    private static final List<String> OF_SESSIONS = Stream.concat(
                    OF_REPOSITORY.stream(), Stream.of("kvorum.session.events"))
            .toList();

    /**
     * @param applies asked only if one of the properties is set
     * @param reason a clause that follows "because", and the remedy
     */
    private record Rule(List<String> properties, BooleanSupplier applies, String reason) {}

    private final ConfigurableApplicationContext context;

    IgnoredSettings(ConfigurableApplicationContext context) {
        this.context = context;
    }

    private static List<String> under(String prefix, String... names) {
        return Stream.of(names).map(name -> prefix + "." + name).toList();
    }

    /** The names of the session repositories that get their settings from the properties. */
    static List<String> sessionRepositoriesOfStarter(ApplicationContext context) {
        return Stream.of("kvorumSessionRepository", "kvorumReactiveSessionRepository")
                .filter(context::containsBean)
                // By name, because the classes cannot be loaded without Spring Session.
                .filter(bean -> Stream.of("KvorumSessionAutoConfiguration", "KvorumReactiveSessionAutoConfiguration")
                        .anyMatch(name -> context.containsBean(IgnoredSettings.class.getPackageName() + "." + name)))
                .toList();
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (is("management.health.kvorum.enabled", true)
                && !context.containsBean("kvorumHealthIndicator")
                && !context.containsBean("kvorumHealthContributor")) {
            LOG.error("management.health.kvorum.enabled is true, but there is no health indicator for Kvorum. "
                    + "Add spring-boot-starter-actuator, and if there are several Kvorum beans, mark one as @Primary");
        }
        if (beansOf(KvorumAutoConfiguration.class).findAny().isEmpty()) {
            reportSettingsOfClient();
        } else {
            clientRules().forEach(this::report);
        }
        cacheRules().forEach(this::report);
        otherRules().forEach(this::report);
        List<String> unknown = UnknownProperties.in(context.getEnvironment());
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "The Kvorum starter ignores {} because it has no such property. Check the spelling",
                    String.join(", ", unknown));
        }
    }

    private List<Rule> clientRules() {
        String overridden = "a KvorumConnectionDetails bean or a test's node takes precedence";
        return List.of(
                new Rule(
                        List.of("kvorum.endpoints"),
                        () -> hasDetails(details -> !details.getEndpoints().equals(endpoints())),
                        overridden),
                new Rule(
                        under("kvorum", "token", "token-file"),
                        () -> hasDetails(details -> details.getToken() != null),
                        overridden),
                new Rule(
                        List.of("kvorum.ssl"), () -> hasDetails(details -> details.getSslBundle() != null), overridden),
                new Rule(
                        List.of("kvorum.ssl"),
                        () -> hasDetails(details -> details.getEndpoints().stream()
                                .allMatch(url -> url.toLowerCase(Locale.ROOT).startsWith("http://"))),
                        "every endpoint begins with http://, so nothing is encrypted"));
    }

    private List<Rule> cacheRules() {
        boolean isEnabled = is("kvorum.cache.enabled", true);
        boolean isOff = "none".equalsIgnoreCase(context.getEnvironment().getProperty("spring.cache.type"));
        return List.of(
                new Rule(
                        OF_CACHES,
                        () -> !isEnabled,
                        "Kvorum's caches are off. To use them, set kvorum.cache.enabled=true"),
                new Rule(List.of("kvorum.cache"), () -> isEnabled && isOff, "spring.cache.type is none"),
                new Rule(
                        OF_CACHES,
                        () -> isEnabled
                                && !isOff
                                && beansOf(KvorumCacheManager.class).anyMatch(this::isOwnCacheManager),
                        "the application declares its own KvorumCacheManager. Configure that bean directly"),
                new Rule(
                        List.of("kvorum.cache.allowed-classes"),
                        () -> isEnabled
                                && beansOf(CacheSerializer.class).findAny().isPresent(),
                        "a CacheSerializer bean decides which classes are allowed"),
                new Rule(
                        List.of("spring.cache.redis"),
                        () -> isEnabled,
                        "the caches are stored in Kvorum. Move these properties to kvorum.cache"));
    }

    private List<Rule> otherRules() {
        boolean hasRepository = !SessionStartupCheck.beans(
                        context, "io.kvorum.spring.session.ConfigurableSessionRepository")
                .isEmpty();
        return List.of(
                // SessionStartupCheck explains why sessions that were not turned off are stored elsewhere.
                new Rule(
                        OF_SESSIONS,
                        () -> !hasRepository && is("kvorum.session.enabled", false),
                        "kvorum.session.enabled is false"),
                new Rule(
                        OF_REPOSITORY,
                        () -> hasRepository
                                && sessionRepositoriesOfStarter(context).isEmpty(),
                        "the application declares its own session repository. Configure that bean directly"),
                new Rule(
                        List.of("kvorum.config.refresh"),
                        () -> context.getEnvironment().getPropertySources().stream()
                                .noneMatch(source -> source.getName().startsWith("kvorum:")),
                        "spring.config.import has no location that begins with kvorum:"));
    }

    private void report(Rule rule) {
        List<String> set = rule.properties().stream().filter(this::isSet).toList();
        if (!set.isEmpty() && rule.applies().getAsBoolean()) {
            LOG.warn(
                    "{} {} no effect because {}",
                    String.join(", ", set),
                    set.size() == 1 ? "has" : "have",
                    rule.reason());
        }
    }

    private void reportSettingsOfClient() {
        List<String> ignored = Stream.concat(
                        OF_CLIENT.stream().filter(this::isSet),
                        Stream.of(KvorumBuilderCustomizer.class, KvorumConnectionDetails.class)
                                .flatMap(this::beansOf)
                                .map(name -> "the bean " + name))
                .toList();
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "The application declares its own Kvorum bean, so the starter ignores this configuration: {}."
                            + " Configure the client directly in your Kvorum bean, or replace that bean with a"
                            + " KvorumBuilderCustomizer",
                    String.join(", ", ignored));
        }
    }

    private boolean hasDetails(Predicate<KvorumConnectionDetails> condition) {
        KvorumConnectionDetails details =
                context.getBeanProvider(KvorumConnectionDetails.class).getIfUnique();
        return details != null && condition.test(details);
    }

    private List<String> endpoints() {
        return Binder.get(context.getEnvironment())
                .bind("kvorum.endpoints", Bindable.listOf(String.class))
                .orElse(List.of());
    }

    /** Ahead-of-time processing drops the factory of a definition, which leaves the name to go by. */
    private boolean isOwnCacheManager(String bean) {
        String factory = context.getBeanFactory().containsBeanDefinition(bean)
                ? context.getBeanFactory().getBeanDefinition(bean).getFactoryBeanName()
                : null;
        return factory == null
                ? !bean.equals("cacheManager")
                : !factory.startsWith(KvorumCacheAutoConfiguration.class.getName());
    }

    private Stream<String> beansOf(Class<?> type) {
        return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type, true, false));
    }

    private boolean is(String property, boolean value) {
        String text = context.getEnvironment().getProperty(property, "").strip();
        // The spellings that Spring converts to a boolean.
        return text.matches(value ? "(?i)true|on|yes|1" : "(?i)false|off|no|0");
    }

    private boolean isSet(String propertyOrGroup) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(propertyOrGroup);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source.getConfigurationProperty(name) != null
                    || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }
}
