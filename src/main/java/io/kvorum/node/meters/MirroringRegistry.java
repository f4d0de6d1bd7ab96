package io.kvorum.node.meters;

import io.micrometer.core.instrument.AbstractDistributionSummary;
import io.micrometer.core.instrument.AbstractTimer;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry of an embedded node that also shows the node's meters in the application's registry, until it is closed.
 * There they carry the node's id as the tag {@value #NODE_TAG}. The JVM's meters are left to the application. Thread-safe.
 *
 * <p>Micrometer's composite registry would not do. It cannot add a tag for only one of its registries, and it reads from
 * any of them, whereas the node's status needs the node's own buckets.
 */
public final class MirroringRegistry extends PrometheusMeterRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(MirroringRegistry.class);

    /** Not "node", which names the peer in some meters. */
    private static final String NODE_TAG = "kvorum.node";

    private final MeterRegistry application;
    private final String nodeId;
    private final Map<Meter.Id, Meter> mirrors = new HashMap<>();

    public MirroringRegistry(MeterRegistry application, String nodeId) {
        super(PrometheusConfig.DEFAULT);
        this.application = application;
        this.nodeId = nodeId;
        config().onMeterAdded(this::mirrorValue).onMeterRemoved(this::removeMirror);
    }

    /** The application's registry reads gauges and counters when it needs them, so updates cost nothing more. */
    private void mirrorValue(Meter meter) {
        Meter.Id id = meter.getId();
        if (meter instanceof Gauge gauge) {
            mirror(id, tags -> Gauge.builder(id.getName(), gauge, Gauge::value)
                    .description(id.getDescription())
                    .baseUnit(id.getBaseUnit())
                    .tags(tags)
                    .register(application));
        } else if (meter instanceof Counter counter) {
            mirrorCount(counter, Counter::count);
        } else if (meter instanceof FunctionCounter counter) {
            mirrorCount(counter, FunctionCounter::count);
        }
    }

    private <M extends Meter> void mirrorCount(M counter, ToDoubleFunction<M> count) {
        Meter.Id id = counter.getId();
        mirror(id, tags -> FunctionCounter.builder(id.getName(), counter, count)
                .description(id.getDescription())
                .baseUnit(id.getBaseUnit())
                .tags(tags)
                .register(application));
    }

    @Override
    protected Timer newTimer(Meter.Id id, DistributionStatisticConfig buckets, PauseDetector pauses) {
        Timer own = super.newTimer(id, buckets, pauses);
        return mirror(id, tags -> Timer.builder(id.getName())
                        .description(id.getDescription())
                        .tags(tags)
                        .publishPercentileHistogram(buckets.isPercentileHistogram())
                        .minimumExpectedValue(duration(buckets.getMinimumExpectedValueAsDouble()))
                        .maximumExpectedValue(duration(buckets.getMaximumExpectedValueAsDouble()))
                        .serviceLevelObjectives(durations(buckets.getServiceLevelObjectiveBoundaries()))
                        .register(application))
                .<Timer>map(mirror -> new MirroredTimer(own, mirror, pauses))
                .orElse(own);
    }

    private static Duration duration(double nanos) {
        return Duration.ofNanos((long) nanos);
    }

    private static Duration[] durations(double[] nanosOrNull) {
        return nanosOrNull == null
                ? null
                : Arrays.stream(nanosOrNull)
                        .mapToObj(MirroringRegistry::duration)
                        .toArray(Duration[]::new);
    }

    @Override
    public DistributionSummary newDistributionSummary(Meter.Id id, DistributionStatisticConfig buckets, double scale) {
        DistributionSummary own = super.newDistributionSummary(id, buckets, scale);
        return mirror(id, tags -> DistributionSummary.builder(id.getName())
                        .description(id.getDescription())
                        .baseUnit(id.getBaseUnit())
                        .tags(tags)
                        .scale(scale)
                        .register(application))
                .<DistributionSummary>map(mirror -> new MirroredSummary(own, mirror))
                .orElse(own);
    }

    private synchronized <M extends Meter> Optional<M> mirror(Meter.Id id, Function<Tags, M> register) {
        if (isClosed() || !id.getName().startsWith("kvorum.")) {
            return Optional.empty();
        }
        try {
            M mirror = register.apply(Tags.of(id.getTags()).and(NODE_TAG, nodeId));
            mirrors.put(id, mirror);
            return Optional.of(mirror);
        } catch (RuntimeException e) {
            // Some meters are created by the first request that needs them, which must not fail for this.
            LOG.warn("The application's meter registry refused {}: {}", id.getName(), e.toString());
            return Optional.empty();
        }
    }

    private synchronized void removeMirror(Meter meter) {
        Meter mirror = mirrors.remove(meter.getId());
        if (mirror != null) {
            application.remove(mirror);
        }
    }

    /** Removes the node's meters from the application's registry, which stays open. */
    @Override
    public void close() {
        super.close();
        synchronized (this) {
            mirrors.values().forEach(application::remove);
            mirrors.clear();
        }
    }

    /** Records in two timers, and reads from the node's own. */
    private static final class MirroredTimer extends AbstractTimer {
        private final Timer own;
        private final Timer mirror;

        MirroredTimer(Timer own, Timer mirror, PauseDetector pauses) {
            super(own.getId(), Clock.SYSTEM, DistributionStatisticConfig.NONE, pauses, own.baseTimeUnit(), false);
            this.own = own;
            this.mirror = mirror;
        }

        @Override
        protected void recordNonNegative(long amount, TimeUnit unit) {
            own.record(amount, unit);
            mirror.record(amount, unit);
        }

        @Override
        public long count() {
            return own.count();
        }

        @Override
        public double totalTime(TimeUnit unit) {
            return own.totalTime(unit);
        }

        @Override
        public double max(TimeUnit unit) {
            return own.max(unit);
        }

        @Override
        public HistogramSnapshot takeSnapshot() {
            return own.takeSnapshot();
        }
    }

    /** Records in two summaries, and reads from the node's own. */
    private static final class MirroredSummary extends AbstractDistributionSummary {
        private final DistributionSummary own;
        private final DistributionSummary mirror;

        MirroredSummary(DistributionSummary own, DistributionSummary mirror) {
            super(own.getId(), Clock.SYSTEM, DistributionStatisticConfig.NONE, 1, false);
            this.own = own;
            this.mirror = mirror;
        }

        @Override
        protected void recordNonNegative(double amount) {
            own.record(amount);
            mirror.record(amount);
        }

        @Override
        public long count() {
            return own.count();
        }

        @Override
        public double totalAmount() {
            return own.totalAmount();
        }

        @Override
        public double max() {
            return own.max();
        }
    }
}
