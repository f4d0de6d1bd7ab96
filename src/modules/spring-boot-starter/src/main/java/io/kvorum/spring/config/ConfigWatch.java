package io.kvorum.spring.config;

import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumException;
import io.kvorum.api.Mirror;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Mirrors the imported prefixes, and reports their properties after each change. One thread does all the work.
 *
 * <p>The mirrors only say when to read. After an outage they catch up one by one, so together they can show a state that never existed.
 */
final class ConfigWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigWatch.class);

    /** Keys that are written together should cause one refresh. */
    private static final long GATHER_MILLIS = 100;

    private static final long RETRY_SECONDS = 2;
    private static final long STOP_SECONDS = 5;

    /** A restore brings keys back one by one. While some are missing, it counts as finished after this long without a change. */
    private static final long RESTORE_QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Kvorum kv;
    private final Supplier<List<ImportedProperties>> applied;
    private final Consumer<List<ImportedProperties>> listener;
    private final Map<ConfigResource, Mirror> mirrors = new HashMap<>();
    private final Set<ConfigResource> failing = new HashSet<>();
    private final AtomicBoolean reportIsDue = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor thread;
    private final Set<ConfigResource> emptiedByDelete = ConcurrentHashMap.newKeySet();

    private volatile long lastChangeNanos = System.nanoTime();
    private boolean awaitsRestore;
    private boolean mustReadAgain;
    private boolean isUnreadable;

    ConfigWatch(Supplier<List<ImportedProperties>> applied, Consumer<List<ImportedProperties>> listener) {
        this.kv = applied.get().get(0).cluster.build();
        this.applied = applied;
        this.listener = listener;
        CustomizableThreadFactory threads = new CustomizableThreadFactory("kvorum-config-");
        threads.setDaemon(true);
        this.thread = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(this::retry, 0, RETRY_SECONDS, TimeUnit.SECONDS);
    }

    private void retry() {
        applied.get().forEach(source -> keepMirrored(source.resource));
        if (mustReadAgain) {
            reportSoon();
        }
    }

    /** A mirror outlasts an outage or a refusal, but it cannot begin during one, and it ends if it grows too large. */
    private void keepMirrored(ConfigResource resource) {
        Mirror mirror = mirrors.get(resource);
        if (mirror != null && !mirror.status().hasEnded()) {
            return;
        }
        try {
            Mirror opened = kv.mirror(resource.prefix);
            mirrors.put(resource, opened.onChange((key, entry) -> onChange(resource, opened)));
            reportSoon();
            if (failing.remove(resource)) {
                LOG.info("Resumed watching {} for configuration changes", resource);
            }
        } catch (RuntimeException e) {
            if (!thread.isShutdown() && failing.add(resource)) {
                LOG.warn("Cannot watch the configuration prefix {} (will retry). {}", resource.prefix, e.getMessage());
            }
        }
    }

    private void onChange(ConfigResource resource, Mirror mirror) {
        // Keys that a cluster has lost disappear while the mirror catches up, before it is current again.
        if (mirror.isCurrent() && mirror.asMap().isEmpty()) {
            emptiedByDelete.add(resource);
        } else {
            emptiedByDelete.remove(resource);
        }
        lastChangeNanos = System.nanoTime();
        reportSoon();
    }

    private void reportSoon() {
        if (reportIsDue.compareAndSet(false, true)) {
            var unused = thread.schedule(this::report, GATHER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void report() {
        reportIsDue.set(false);
        mustReadAgain = false;
        try {
            read().ifPresent(this::reportUnlessRestoring);
        } catch (RuntimeException e) {
            awaitsRestore |= e instanceof ImportedProperties.EmptyImportException;
            if (!thread.isShutdown()) {
                LOG.error(
                        "The new configuration in Kvorum cannot be applied. The previous configuration stays in"
                                + " effect until you fix the error",
                        e);
            }
        }
    }

    private Optional<List<ImportedProperties>> read() {
        try {
            List<ImportedProperties> read = ImportedProperties.reread(applied.get(), kv, emptiedByDelete::contains);
            isUnreadable = false;
            return Optional.of(read);
        } catch (KvorumException e) {
            if (!isUnreadable && !thread.isShutdown()) {
                LOG.warn("Cannot read the configuration from Kvorum (will retry). {}", e.getMessage());
            }
            isUnreadable = true;
            mustReadAgain = true;
            return Optional.empty();
        }
    }

    private void reportUnlessRestoring(List<ImportedProperties> read) {
        if (awaitsRestore
                && !keys(read).containsAll(keys(applied.get()))
                && System.nanoTime() - lastChangeNanos < RESTORE_QUIET_NANOS) {
            mustReadAgain = true;
            return;
        }
        awaitsRestore = false;
        listener.accept(read);
        mustReadAgain = read.stream().anyMatch(this::differsFromMirror);
    }

    private static Set<String> keys(List<ImportedProperties> sources) {
        return sources.stream()
                .flatMap(source -> Stream.of(source.getPropertyNames()).map(source.resource.prefix::concat))
                .collect(Collectors.toSet());
    }

    /** With a small quorum, a read can miss the change that the mirror has reported. */
    private boolean differsFromMirror(ImportedProperties source) {
        Mirror mirror = mirrors.get(source.resource);
        return mirror != null
                && mirror.isCurrent()
                && !source.with(mirror.asMap().values()).getSource().equals(source.getSource());
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try (kv) {
            if (!thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("Shutting down even though a configuration refresh is still running");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
