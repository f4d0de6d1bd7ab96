package io.kvorum.spring.config;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.Assert;

/** Auto-configuration that refreshes the application when imported keys change, if Spring Cloud is available. */
@AutoConfiguration(afterName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
public final class KvorumConfigAutoConfiguration {
    KvorumConfigAutoConfiguration() {}

    @Bean
    SmartInitializingSingleton kvorumConfigCheck(ApplicationContext context) {
        return () -> Assert.state(
                !refresh(context).orElse(false) || context.containsBean("kvorumConfigRefresher"),
                "kvorum.config.refresh is true, but Spring Cloud's refresh support is not available. Add"
                        + " org.springframework.cloud:spring-cloud-context, and make sure that"
                        + " spring.cloud.refresh.enabled is not set to false");
    }

    private static BindResult<Boolean> refresh(ApplicationContext context) {
        return Binder.get(context.getEnvironment()).bind("kvorum.config.refresh", Boolean.class);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ContextRefresher.class)
    @ConditionalOnBean({ContextRefresher.class, RefreshScope.class})
    static class WithSpringCloud {
        @Bean
        ConfigRefresher kvorumConfigRefresher(
                ConfigurableApplicationContext context, ContextRefresher springCloud, RefreshScope scope) {
            return new ConfigRefresher(
                    context, springCloud, scope, refresh(context).orElse(true));
        }
    }
}
