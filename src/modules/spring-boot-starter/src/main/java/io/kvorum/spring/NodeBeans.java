package io.kvorum.spring;

import io.kvorum.embedded.KvorumNode;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Finds the embedded nodes that the client should use. Being a bean is not enough, because an application may embed a node and keep its
 * own data in another cluster.
 */
final class NodeBeans {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBeans.class);
    private static final String ENDPOINTS = "kvorum.endpoints";
    private static final String NODE = "io.kvorum.embedded.KvorumNode";
    private static final String SERVICE_CONNECTION =
            "org.springframework.boot.testcontainers.service.connection.ServiceConnection";
    private static final String TEST_CONFIGURATION = "org.springframework.boot.test.context.TestConfiguration";
    private static final List<String> PROPERTIES_OF_TESTS =
            List.of("Dynamic Test Properties", "Inlined Test Properties");

    private NodeBeans() {}

    static List<String> names(ConfigurableListableBeanFactory beans) {
        return ClassUtils.isPresent(NODE, beans.getBeanClassLoader())
                ? List.of(beans.getBeanNamesForType(KvorumNode.class, false, false))
                : List.of();
    }

    /** Empty when the properties decide. */
    static List<String> endpoints(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        List<String> nodes =
                names(beans).stream().filter(beans::containsBeanDefinition).toList();
        List<String> chosen = nodes.stream()
                .filter(node -> isServiceConnection(beans.getBeanDefinition(node)))
                .toList();
        if (chosen.isEmpty() && !testSetsEndpoints(environment)) {
            chosen = nodes.stream()
                    .filter(node -> belongsToTest(beans.getBeanDefinition(node)))
                    .toList();
        }
        if (chosen.isEmpty() && !nodes.isEmpty() && !hasEndpoints(Binder.get(environment))) {
            LOG.warn(
                    "{} is not set, so the client will connect to the default address instead of an embedded node"
                            + " ({}: {}). To use an embedded node, move its bean to a @TestConfiguration, "
                            + "or declare a KvorumConnectionDetails bean with its URL",
                    ENDPOINTS,
                    nodes.size() == 1 ? "bean" : "beans",
                    String.join(", ", nodes));
        }
        return chosen.stream()
                .map(node -> beans.getBean(node, KvorumNode.class).url())
                .toList();
    }

    private static boolean isServiceConnection(BeanDefinition node) {
        return node instanceof AnnotatedBeanDefinition annotated
                && annotated.getFactoryMethodMetadata() != null
                && annotated.getFactoryMethodMetadata().isAnnotated(SERVICE_CONNECTION);
    }

    private static boolean belongsToTest(BeanDefinition node) {
        return node instanceof AnnotatedBeanDefinition annotated
                && annotated.getMetadata().isAnnotated(TEST_CONFIGURATION);
    }

    private static boolean testSetsEndpoints(ConfigurableEnvironment environment) {
        return PROPERTIES_OF_TESTS.stream()
                .map(environment.getPropertySources()::get)
                .filter(Objects::nonNull)
                .anyMatch(source -> hasEndpoints(new Binder(ConfigurationPropertySources.from(source))));
    }

    private static boolean hasEndpoints(Binder binder) {
        return binder.bind(ENDPOINTS, String[].class).isBound();
    }
}
