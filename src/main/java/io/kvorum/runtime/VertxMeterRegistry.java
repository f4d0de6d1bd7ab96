package io.kvorum.runtime;

import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the default registry of vertx-micrometer-metrics. It uses reflection, because Kvorum does not depend on that library. */
public final class VertxMeterRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(VertxMeterRegistry.class);

    private VertxMeterRegistry() {}

    /** Returns null unless this Vert.x instance has metrics, and the default registry exists. */
    public static MeterRegistry of(Vertx vertx) {
        if (!vertx.isMetricsEnabled()) {
            return null;
        }
        try {
            return (MeterRegistry) Class.forName("io.vertx.micrometer.backends.BackendRegistries")
                    .getMethod("getDefaultNow")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            LOG.debug("The metrics of this Vert.x instance do not come from vertx-micrometer-metrics", e);
            return null;
        }
    }
}
