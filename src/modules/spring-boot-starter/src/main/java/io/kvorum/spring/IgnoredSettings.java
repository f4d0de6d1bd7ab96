package io.kvorum.spring;

import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.ApplicationContext;

/** Logs settings that have no effect. The application still starts, because it works without them. */
final class IgnoredSettings implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredSettings.class);
    private static final List<String> OF_CLIENT = List.of(
            "endpoints",
            "token",
            "token-file",
            "timeout",
            "connect-timeout",
            "connections",
            "r",
            "w",
            "ssl",
            "retry-writes");

    private final ApplicationContext context;

    IgnoredSettings(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (isTrue("management.health.kvorum.enabled")
                && !context.containsBean("kvorumHealthIndicator")
                && !context.containsBean("kvorumHealthContributor")) {
            LOG.error("management.health.kvorum.enabled is true, but there is no health indicator for Kvorum. "
                    + "Add spring-boot-starter-actuator, and if there are several Kvorum beans, mark one as @Primary");
        }
        if (isSet("kvorum.cache") && !isSet("kvorum.cache.enabled")) {
            LOG.warn("The properties under kvorum.cache have no effect until you set kvorum.cache.enabled=true");
        }
        if (isTrue("kvorum.cache.enabled") && isSet("spring.cache.redis")) {
            LOG.warn("The properties under spring.cache.redis have no effect on Kvorum caches."
                    + " Move them to kvorum.cache");
        }
        if (beansOf(KvorumAutoConfiguration.class).findAny().isEmpty()) {
            reportSettingsOfClient();
        }
    }

    private void reportSettingsOfClient() {
        List<String> ignored = Stream.concat(
                        OF_CLIENT.stream().map(name -> "kvorum." + name).filter(this::isSet),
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

    private Stream<String> beansOf(Class<?> type) {
        return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type, true, false));
    }

    private boolean isTrue(String property) {
        return Boolean.parseBoolean(context.getEnvironment().getProperty(property));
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
