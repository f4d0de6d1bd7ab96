package io.kvorum.spring;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.test.context.DynamicPropertyRegistrar;

/**
 * Auto-configuration that ties the client to application startup and shutdown, even if the application declares the
 * client itself.
 */
@AutoConfiguration
public final class KvorumLifecycleAutoConfiguration {
    KvorumLifecycleAutoConfiguration() {}

    @Bean
    @Lazy(false)
    ShutdownOrder kvorumShutdownOrder(ConfigurableApplicationContext context) {
        return new ShutdownOrder(context);
    }

    @Bean
    IgnoredSettings kvorumIgnoredSettings(ConfigurableApplicationContext context) {
        return new IgnoredSettings(context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.context.environment.EnvironmentChangeEvent")
    static class WithSpringCloud {
        /** Not lazy, because it must see the properties before the first refresh. */
        @Bean
        @Lazy(false)
        RefreshedProperties kvorumRefreshedProperties(ApplicationContext context) {
            return new RefreshedProperties(context);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(DynamicPropertyRegistrar.class)
    static class InTests {
        @Bean
        static EarlyDynamicProperties kvorumEarlyDynamicProperties(ConfigurableListableBeanFactory beans) {
            return new EarlyDynamicProperties(beans);
        }
    }
}
