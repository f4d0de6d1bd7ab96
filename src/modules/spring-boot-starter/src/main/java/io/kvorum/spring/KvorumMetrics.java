package io.kvorum.spring;

import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.KvorumBuilder;
import io.kvorum.api.LockHeldException;
import io.kvorum.api.LockLostException;
import io.kvorum.api.RejectedException;
import io.kvorum.api.UnavailableException;
import io.kvorum.api.UnknownOutcomeException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.springframework.core.Ordered;

/** Times the calls of the client. It gets the registry only later, so an application's own meters may depend on the client. */
final class KvorumMetrics implements KvorumBuilderCustomizer, MeterBinder, Ordered {
    private static final Map<Class<?>, String> OUTCOMES = Map.of(
            ConditionFailedException.class, "condition_failed",
            LockHeldException.class, "lock_held",
            LockLostException.class, "lock_lost",
            RejectedException.class, "rejected",
            UnavailableException.class, "unavailable",
            UnknownOutcomeException.class, "unknown");

    private final Set<MeterRegistry> registries = new CopyOnWriteArraySet<>();

    @Override
    public void customize(KvorumBuilder builder) {
        builder.listener(this::record);
    }

    /** Before the application's customizers, so that a listener of its own wins. */
    @Override
    public int getOrder() {
        return 0;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        registries.add(registry);
    }

    private void record(String operation, Duration took, Throwable failure) {
        String outcome = failure == null ? "success" : OUTCOMES.getOrDefault(failure.getClass(), "error");
        for (MeterRegistry registry : registries) {
            Timer.builder("kvorum.client.requests")
                    .description("Duration of Kvorum client calls, including failover time")
                    .tag("operation", operation)
                    .tag("outcome", outcome)
                    .register(registry)
                    .record(took);
        }
    }
}
