package io.kvorum.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** An application that adds Kvorum for its locks must not find that its sessions have moved from another store. */
final class OnSessionStoreCondition extends SpringBootCondition {
    private static final String PROPERTY = "kvorum.session.enabled";
    private static final List<String> OTHER_STORES = List.of(
            "org.springframework.session.data.redis.RedisSessionRepository",
            "org.springframework.session.jdbc.JdbcIndexedSessionRepository",
            "org.springframework.session.data.mongo.MongoIndexedSessionRepository",
            "org.springframework.session.hazelcast.HazelcastIndexedSessionRepository",
            "org.mongodb.spring.session.MongoIndexedSessionRepository",
            "com.hazelcast.spring.session.HazelcastIndexedSessionRepository");

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Boolean enabled = context.getEnvironment().getProperty(PROPERTY, Boolean.class);
        if (enabled != null) {
            return new ConditionOutcome(enabled, PROPERTY + " is " + enabled);
        }
        return OTHER_STORES.stream()
                .filter(store -> ClassUtils.isPresent(store, context.getClassLoader()))
                .findFirst()
                .map(store -> ConditionOutcome.noMatch(
                        "found another session store (" + store + "), and " + PROPERTY + " is not set"))
                .orElseGet(() -> ConditionOutcome.match("found no other session store"));
    }
}
