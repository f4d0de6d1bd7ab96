package io.kvorum.spring;

import io.kvorum.api.Kvorum;
import io.kvorum.spring.session.KvorumSessionRepository;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;

/** Auto-configuration that stores the HTTP sessions of a servlet application in Kvorum. */
@AutoConfiguration(beforeName = {KvorumSessionAutoConfiguration.OF_BOOT_3, KvorumSessionAutoConfiguration.OF_BOOT_4})
@ConditionalOnClass(SessionRepository.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnMissingBean(SessionRepository.class)
@Conditional(OnSessionStoreCondition.class)
@EnableConfigurationProperties(KvorumProperties.class)
@Import(SpringHttpSessionConfiguration.class)
public final class KvorumSessionAutoConfiguration {
    static final String OF_BOOT_3 = "org.springframework.boot.autoconfigure.session.SessionAutoConfiguration";
    static final String OF_BOOT_4 = "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration";

    KvorumSessionAutoConfiguration() {}

    @Bean
    @SuppressWarnings("unchecked")
    KvorumSessionRepository kvorumSessionRepository(
            Kvorum kv, KvorumProperties properties, ApplicationContext context) {
        SessionRequirements.unmet(context.getEnvironment(), context.getClassLoader())
                .ifPresent(remedy -> {
                    throw new IllegalStateException("Sessions cannot be stored in Kvorum because " + remedy
                            + ". If you do not want to use Kvorum for sessions, set kvorum.session.enabled=false");
                });
        KvorumSessionRepository repository = new KvorumSessionRepository(
                kv,
                SessionRequirements.namespace(context.getEnvironment()).orElseThrow(),
                properties.session().allowedClasses(),
                context.getClassLoader());
        SessionSetup setup = new SessionSetup(repository, context);
        setup.apply(properties, "server.servlet.session.timeout");
        setup.customize(SessionRepositoryCustomizer.class, customizer -> customizer.customize(repository));
        return repository;
    }
}
