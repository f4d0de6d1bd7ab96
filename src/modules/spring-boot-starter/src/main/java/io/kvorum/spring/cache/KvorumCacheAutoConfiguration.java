package io.kvorum.spring.cache;

import io.kvorum.api.Kvorum;
import io.kvorum.spring.KvorumCacheProperties;
import io.kvorum.spring.KvorumProperties;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Auto-configuration that stores caches in Kvorum. It must be enabled explicitly, because any application that caches
 * already has a cache manager.
 */
@AutoConfiguration(
        beforeName = {
            KvorumCacheAutoConfiguration.BOOT_3 + "CacheAutoConfiguration",
            KvorumCacheAutoConfiguration.BOOT_4 + "CacheAutoConfiguration"
        })
public final class KvorumCacheAutoConfiguration {
    static final String BOOT_3 = "org.springframework.boot.autoconfigure.cache.";
    static final String BOOT_4 = "org.springframework.boot.cache.autoconfigure.";
    private static final String TYPE = "spring.cache.type";

    KvorumCacheAutoConfiguration() {}

    /** Tests and profiles turn all caching off with the type none. */
    static final class OnEnabled extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean enabled = Binder.get(context.getEnvironment())
                    .bind("kvorum.cache.enabled", Boolean.class)
                    .orElse(false);
            String type = context.getEnvironment().getProperty(TYPE, "not set");
            return new ConditionOutcome(
                    enabled && !type.equalsIgnoreCase("none"),
                    "kvorum.cache.enabled is " + enabled + ", and " + TYPE + " is " + type);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Conditional(OnEnabled.class)
    @EnableConfigurationProperties(KvorumProperties.class)
    static class Enabled {
        @Bean
        @ConditionalOnMissingBean(CacheManager.class)
        KvorumCacheManager cacheManager(
                Kvorum kv,
                KvorumProperties properties,
                ObjectProvider<CacheSerializer> serializer,
                ApplicationContext context)
                throws ReflectiveOperationException {
            KvorumCacheProperties cache = properties.cache();
            KvorumCacheManager manager = new KvorumCacheManager(
                    kv,
                    namespace(cache, context.getEnvironment()),
                    serializer.getIfAvailable(() -> javaSerializer(cache, context)));
            setTtl("kvorum.cache.time-to-live", cache.timeToLive(), manager::setTimeToLive);
            cache.caches()
                    .forEach((name, own) -> setTtl(
                            "kvorum.cache.caches." + name + ".time-to-live",
                            own.timeToLive(),
                            ttl -> manager.setTimeToLive(name, ttl)));
            manager.setAllowNullValues(cache.cacheNullValues());
            customize(manager, context);
            cache.caches().keySet().forEach(manager::getCache);
            Binder.get(context.getEnvironment())
                    .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                    .ifBound(names -> names.forEach(manager::getCache));
            return manager;
        }

        @Bean
        SmartInitializingSingleton kvorumCacheCheck(ApplicationContext context) {
            return () -> {
                String but = "kvorum.cache.enabled is true, but ";
                String type = context.getEnvironment().getProperty(TYPE, "");
                Assert.state(type.isEmpty(), but + TYPE + " is " + type + ". Remove one of the two properties");
                Assert.state(
                        !beansOf(CacheAspectSupport.class, context).isEmpty(),
                        but + "caching is off. Add @EnableCaching to a configuration class");
                List<String> managers = beansOf(CacheManager.class, context);
                Assert.state(
                        context.getBeanProvider(CacheManager.class).stream()
                                .anyMatch(manager -> AopUtils.getTargetClass(manager) == KvorumCacheManager.class),
                        but + "the application declares its own cache manager "
                                + (managers.size() == 1 ? "bean" : "beans") + " (" + String.join(", ", managers)
                                + "). Remove " + (managers.size() == 1 ? "that bean" : "those beans")
                                + ", or unset the property");
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        MeterBinder kvorumCacheMetrics(ApplicationContext context) {
            return registry -> context.getBeansOfType(KvorumCacheManager.class, false, false)
                    .forEach((bean, manager) ->
                            manager.forEachCache(cache -> new CacheMetrics(cache, bean).bindTo(registry)));
        }
    }

    private static List<String> beansOf(Class<?> type, ApplicationContext context) {
        return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type));
    }

    private static String namespace(KvorumCacheProperties cache, Environment environment) {
        return Stream.of(cache.namespace(), environment.getProperty("spring.application.name"))
                .filter(StringUtils::hasText)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("No cache namespace is configured. Set spring.application.name or"
                                + " kvorum.cache.namespace. Applications that use the same namespace"
                                + " share caches"));
    }

    private static CacheSerializer javaSerializer(KvorumCacheProperties cache, ApplicationContext context) {
        List<String> allowed = new ArrayList<>(cache.allowedClasses());
        if (AutoConfigurationPackages.has(context)) {
            AutoConfigurationPackages.get(context).forEach(name -> allowed.add(name + ".**"));
        }
        return CacheSerializer.java(allowed, context.getClassLoader());
    }

    private static void setTtl(String property, Duration ttl, Consumer<Duration> setter) {
        try {
            setter.accept(ttl);
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(property, ttl, e.getMessage());
        }
    }

    /** Applies the {@code CacheManagerCustomizer} beans by reflection, because their type has moved in Spring Boot 4. */
    private static void customize(CacheManager manager, ApplicationContext context)
            throws ReflectiveOperationException {
        ClassLoader loader = context.getClassLoader();
        for (String boot : List.of(BOOT_3, BOOT_4)) {
            if (ClassUtils.isPresent(boot + "CacheManagerCustomizer", loader)) {
                List<?> beans = context.getBeanProvider(ClassUtils.forName(boot + "CacheManagerCustomizer", loader))
                        .orderedStream()
                        .toList();
                Class<?> all = ClassUtils.forName(boot + "CacheManagerCustomizers", loader);
                all.getMethod("customize", CacheManager.class)
                        .invoke(all.getConstructor(List.class).newInstance(beans), manager);
            }
        }
    }
}
