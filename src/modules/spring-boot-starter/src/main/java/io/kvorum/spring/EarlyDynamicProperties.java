package io.kvorum.spring;

import io.kvorum.api.Kvorum;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.support.DynamicPropertyRegistrarBeanInitializer;

/**
 * Applies the {@code DynamicPropertyRegistrar} beans of a test before the client reads its properties. Spring applies them only after
 * the web server has created its filters, so a filter that injects the client would tie it to the cluster of application.properties.
 */
final class EarlyDynamicProperties implements InstantiationAwareBeanPostProcessor, PriorityOrdered {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyDynamicProperties.class);

    private final ConfigurableListableBeanFactory beans;
    private final AtomicBoolean applied = new AtomicBoolean();

    EarlyDynamicProperties(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInstantiation(Class<?> type, String name) {
        boolean readsProperties = type == KvorumProperties.class || Kvorum.class.isAssignableFrom(type);
        // Spring freezes the configuration after it has applied the registrars itself.
        if (readsProperties && !beans.isConfigurationFrozen() && applied.compareAndSet(false, true)) {
            applyRegistrars();
        }
        return null;
    }

    private void applyRegistrars() {
        for (String registrar : beans.getBeanNamesForType(DynamicPropertyRegistrar.class, true, false)) {
            if (beans.isCurrentlyInCreation(registrar)) {
                LOG.warn(
                        "The DynamicPropertyRegistrar \"{}\" depends on the Kvorum client, so its properties are"
                                + " registered too late to configure that client",
                        registrar);
                return;
            }
        }
        beans.getBeanProvider(DynamicPropertyRegistrarBeanInitializer.class, false).stream()
                .findFirst()
                .ifPresent(initializer -> initializer.initialize(beans));
    }

    /** Before other post-processors are created, since they too may inject the client. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
