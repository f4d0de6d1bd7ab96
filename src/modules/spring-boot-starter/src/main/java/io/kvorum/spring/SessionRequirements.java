package io.kvorum.spring;

import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** What sessions in Kvorum need of an application. It uses no class of Spring Session, which may be what is missing. */
final class SessionRequirements extends SpringBootCondition {
    /** For WebFlux this is a condition and no failure, because WebFlux then keeps its sessions in memory. */
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Optional<String> remedy = unmet(context.getEnvironment(), context.getClassLoader());
        return remedy.map(ConditionOutcome::noMatch).orElseGet(ConditionOutcome::match);
    }

    /** The first thing that is missing, as a clause that follows "because", and its remedy. */
    static Optional<String> unmet(Environment environment, ClassLoader classLoader) {
        if (!ClassUtils.isPresent("org.springframework.session.SessionRepository", classLoader)) {
            return Optional.of("Spring Session is not on the class path. Add the dependency"
                    + " org.springframework.session:spring-session-core (with Spring Boot 4,"
                    + " org.springframework.boot:spring-boot-session)");
        }
        // Without Boot's support sessions would seem to work, but spring.session.* and the settings of the cookie would
        // not all count.
        if (Stream.of(KvorumSessionAutoConfiguration.OF_BOOT_3, KvorumSessionAutoConfiguration.OF_BOOT_4)
                .noneMatch(name -> ClassUtils.isPresent(name, classLoader))) {
            return Optional.of("the Spring Boot 4 session module is not on the class path. Add the dependency"
                    + " org.springframework.boot:spring-boot-session");
        }
        if (namespace(environment).isEmpty()) {
            return Optional.of("no session namespace is configured. Set spring.application.name or"
                    + " kvorum.session.namespace. Applications that use the same namespace share sessions, and"
                    + " therefore logins");
        }
        return Optional.empty();
    }

    static Optional<String> namespace(Environment environment) {
        return Stream.of(
                        Binder.get(environment)
                                .bind("kvorum.session.namespace", String.class)
                                .orElse(""),
                        environment.getProperty("spring.application.name"))
                .filter(StringUtils::hasText)
                .findFirst();
    }
}
