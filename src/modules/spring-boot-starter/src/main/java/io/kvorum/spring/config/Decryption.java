package io.kvorum.spring.config;

import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Repeats Spring Cloud's decryption of <code>{cipher}</code> values, which runs before the keys are imported. It puts its results into a
 * property source above all others, where a file's value would hide an imported one.
 */
final class Decryption {
    static final String SOURCE = "decrypted";

    private static final boolean HAS_SPRING_CLOUD = ClassUtils.isPresent(
            "org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor",
            Decryption.class.getClassLoader());

    private Decryption() {}

    static void repeat(ConfigurableEnvironment environment) {
        if (HAS_SPRING_CLOUD) {
            // Newer versions of Spring Cloud keep the earlier results, which would hide every later change of those
            // values.
            environment.getPropertySources().remove(SOURCE);
            new DecryptEnvironmentPostProcessor().postProcessEnvironment(environment, null);
        }
    }

    /** In an application with a bootstrap context, a bean of that context decrypts instead. */
    static void repeat(ConfigurableEnvironment environment, ApplicationContext running) {
        repeat(environment);
        EnvironmentDecryptApplicationInitializer ofBootstrap = running.getBeanProvider(
                        EnvironmentDecryptApplicationInitializer.class)
                .getIfUnique();
        if (ofBootstrap != null) {
            try (GenericApplicationContext holder = new GenericApplicationContext()) {
                holder.setEnvironment(environment);
                ofBootstrap.initialize(holder);
            }
        }
    }
}
