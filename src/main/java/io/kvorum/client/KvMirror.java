package io.kvorum.client;

import io.kvorum.client.MirrorStatus.State;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.watch.WatchAnswers;
import io.kvorum.client.watch.WatchFailover;
import io.kvorum.client.watch.WatchTransport;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A local, read-only map of the keys under a prefix, kept up to date by a watch. It may be read from any thread, and
 * reads never contact a node. While the cluster is unreachable, the mirror keeps its entries, even those that have
 * since expired, and {@link #status()} reports that it is stale.
 *
 * <p>If a node refuses the account, reads throw that {@link RejectedException} instead of returning old values. The mirror keeps
 * reconnecting, and is readable again once a node serves it. After any other permanent failure, reads throw it for good.
 *
 * <p>The mirror is empty until its first load is complete. Then keys are updated individually, so writes to different keys
 * may appear out of order. A mirror that would fill a quarter of the heap fails with the code {@code too_large}.
 *
 * <p>Listeners are called one at a time. For {@link KvClient#mirror}, they run on the Vert.x context that created the
 * mirror. For a {@link KvConnection}, they run on a thread that may block, and the mirror waits for them.
 */
public final class KvMirror implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvMirror.class);
    /** The estimated heap size of one entry, apart from its key and value. */
    private static final int ENTRY_BYTES = 600;

    private final Runnable stop;
    private final Clock clock;
    private final long maxBytes;
    private final ListenerLag lag;
    private final NavigableMap<String, KeyEntry> entries = new ConcurrentSkipListMap<>();
    private final NavigableMap<String, KeyEntry> view =
            CheckedView.of(Collections.unmodifiableNavigableMap(entries), this::requireReadable);
    private final Promise<KvMirror> ready = Promise.promise();
    private final List<Consumer<MirrorChange>> changeListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<MirrorStatus>> statusListeners = new CopyOnWriteArrayList<>();

    private volatile MirrorStatus status = new MirrorStatus(State.LOADING, null, "The keys are being loaded", null);
    private volatile long syncedNanos;
    private volatile boolean closed;

    /** What reads throw: a refusal that still holds, or the failure that ended the mirror. Otherwise null. */
    private volatile RuntimeException unreadable;

    /** Whether the last event was anything but the report of an outage. A load that makes progress is awaited, however long it takes. */
    private volatile boolean receiving;

    /**
     * Whether a node has sent new keys or reported progress since an optional mirror's timeout last began. A load that starts
     * over repeats its keys, and may never finish.
     */
    private final AtomicBoolean hasProgressed = new AtomicBoolean();

    /**
     * During a resync, the keys that it has not delivered yet; otherwise null. Like {@link #bytes}, this is confined to
     * the thread that applies events.
     */
    private Set<String> unnamed;

    /** The keys of the first load, which are hidden until they are complete; null from then on. Confined to the same thread. */
    private Map<String, KeyEntry> firstLoad = new LinkedHashMap<>();

    private long bytes;

    /** Creates a mirror. {@code stop} ends the watch that feeds it. */
    KvMirror(Runnable stop) {
        this(stop, new SystemClock(), Runtime.getRuntime().maxMemory() / 4);
    }

    KvMirror(Runnable stop, Clock clock, long maxBytes) {
        this.stop = stop;
        this.clock = clock;
        this.maxBytes = maxBytes;
        this.lag = new ListenerLag(clock.nanoTime());
    }

    /** Returns the options of the watch that feeds a mirror. */
    static WatchOptions watchOf(WatchOptions options) {
        if (options.since() != null) {
            throw new IllegalArgumentException("A mirror always loads all keys and cannot resume; do not set since()");
        }
        return options.state(true);
    }

    /** Returns a mirror that the stream feeds on its own context. */
    static KvMirror of(WatchStream stream) {
        KvMirror mirror = new KvMirror(stream::close);
        stream.exceptionHandler(mirror::end).endHandler(v -> mirror.end(null)).handler(mirror::apply);
        return mirror;
    }

    /** Makes the mirror optional, by limiting the wait for {@link #ready()}. */
    KvMirror limitWait(Vertx vertx, WatchOptions options, Duration defaultTimeout) {
        waitUntilStalled(vertx, Objects.requireNonNullElse(options.timeout(), defaultTimeout));
        return this;
    }

    private void waitUntilStalled(Vertx vertx, Duration timeout) {
        long timer = vertx.setTimer(timeout.toMillis(), due -> {
            if (!timedOut()) {
                waitUntilStalled(vertx, timeout);
            }
        });
        ready().onComplete(ended -> vertx.cancelTimer(timer));
    }

    /** Ends the wait when the timeout has passed, unless the load is making progress. Returns whether it did. */
    boolean timedOut() {
        if (hasProgressed.getAndSet(false) || receiving) {
            return false;
        }
        if (ready.tryComplete(this)) {
            LOG.warn(
                    "An optional mirror has started without its keys, and keeps trying to load them. {}",
                    status.reason());
        }
        return true;
    }

    /** Returns the entry for a key, or null if the key has no value. The key must include the prefix. */
    public KeyEntry get(String key) {
        requireReadable();
        return entries.get(key);
    }

    private void requireReadable() {
        RuntimeException cause = unreadable;
        if (cause != null) {
            throw cause;
        }
    }

    /**
     * Returns the value of a key as text, or null if it has none.
     *
     * @throws IllegalStateException if the key has several values, or the value is not valid UTF-8
     * @throws java.util.NoSuchElementException if the mirror was created without values
     */
    public String text(String key) {
        KeyEntry entry = get(key);
        return entry == null ? null : entry.text();
    }

    /** Returns an unmodifiable live view of all keys. It is safe to iterate while the mirror changes. */
    public NavigableMap<String, KeyEntry> asMap() {
        requireReadable();
        return view;
    }

    /**
     * Returns a future that completes when the mirror is first fully loaded, or fails if the mirror ends before then.
     * Without a {@link WatchOptions#timeout(java.time.Duration) timeout}, it waits for as long as the cluster is
     * unreachable. An {@link KvClient#optionalMirror optional} mirror is also ready if an outage outlasts the timeout.
     */
    public Future<KvMirror> ready() {
        return ready.future();
    }

    /** Returns whether {@link #status()} is {@code CURRENT}. */
    public boolean isCurrent() {
        return status().current();
    }

    /** Returns whether the mirror is current and, if not, since when and why. */
    public MirrorStatus status() {
        MirrorStatus known = status;
        if (closed && known.state() != State.ENDED) {
            return ended(null);
        }
        // No event reports the staleness if the process was suspended, or if a listener is holding up the events.
        return known.current() && isOverdue() ? unconfirmed(known.syncedAt()) : known;
    }

    private boolean isOverdue() {
        return clock.nanoTime() - syncedNanos > WatchTransport.SILENCE.toNanos();
    }

    private static MirrorStatus unconfirmed(Instant syncedAt) {
        String reason = "The mirror may be stale: it last synchronized over " + WatchTransport.SILENCE.toSeconds()
                + " seconds ago. Check whether a slow listener is delaying updates";
        return new MirrorStatus(State.STALE, syncedAt, reason, null);
    }

    /** Adds a listener for changes once the mirror is ready. The map is updated before the listener is called. */
    public KvMirror onChange(Consumer<MirrorChange> listener) {
        changeListeners.add(listener);
        return this;
    }

    /** Adds a listener that is called when the mirror becomes current, becomes stale, or ends. */
    public KvMirror onStatus(Consumer<MirrorStatus> listener) {
        statusListeners.add(listener);
        return this;
    }

    /** Ends the watch. Keys that were readable remain so. Closing again has no effect. */
    @Override
    public void close() {
        closed = true;
        stop.run();
    }

    /** Applies an event. Calls must not overlap with each other or with {@link #end}. */
    void apply(WatchEvent event) {
        if (status.state() == State.ENDED) {
            return;
        }
        if (WatchAnswers.isProgress(event)) {
            hasProgressed.set(true);
            return;
        }
        receiving = event.type() != WatchEvent.Type.STALE;
        if (receiving) {
            unreadable = null;
        }
        switch (event.type()) {
            case PUT, DELETE, EXPIRE -> set(event.key(), event.entry());
            case RESYNC -> {
                unnamed = new HashSet<>(applied().keySet());
                behind("The keys are being loaded", null);
            }
            case SYNCED -> synced();
            case STALE -> stale(event.problem());
        }
    }

    private Map<String, KeyEntry> applied() {
        return firstLoad == null ? entries : firstLoad;
    }

    private void stale(KvClientException problem) {
        if (!WatchFailover.isRefusal(problem)) {
            // An outage does not lift a refusal.
            KvClientException cause = unreadable instanceof KvClientException refusal ? refusal : problem;
            behind(cause.detail(), cause);
        } else if (ready().succeeded()) {
            if (unreadable == null) {
                LOG.warn("A mirror was refused, and cannot be read until it reconnects. {}", problem.detail());
            }
            unreadable = problem;
            behind(problem.detail(), problem);
        } else {
            fail(problem);
        }
    }

    private void fail(KvClientException failure) {
        end(failure);
        stop.run();
    }

    private void set(String key, KeyEntry after) {
        if (unnamed != null) {
            unnamed.remove(key);
        }
        KeyEntry before = applied().get(key);
        if (isSame(before, after)) {
            return;
        }
        bytes += size(after) - size(before);
        if (bytes > maxBytes) {
            String detail = "The mirrored data exceeds the limit of " + maxBytes
                    + " bytes (a quarter of the heap). Use a more specific prefix, omit the values, or increase -Xmx";
            fail(new RejectedException(Failure.of(FailureCode.TOO_LARGE, detail)));
            return;
        }
        if (after == null) {
            applied().remove(key);
        } else {
            applied().put(key, after);
        }
        if (firstLoad == null) {
            tell(changeListeners, new MirrorChange(key, before, after));
        } else if (before == null) {
            hasProgressed.set(true);
        }
    }

    /**
     * Events can repeat, and the timestamp of a conditional write can differ between nodes. An equal ETag is not enough,
     * because a single node that goes back to a copy of its files issues the same ETags again.
     */
    private static boolean isSame(KeyEntry before, KeyEntry after) {
        if (!hasOneVersion(before) || !hasOneVersion(after)) {
            return Objects.equals(before, after);
        }
        return after.etag().equals(before.etag())
                && Objects.equals(
                        after.siblings().get(0).value(),
                        before.siblings().get(0).value())
                && Objects.equals(after.expires(), before.expires());
    }

    /** False in a mirror without values, where only the timestamp can reveal a reused ETag. */
    private static boolean hasOneVersion(KeyEntry entry) {
        return entry != null && entry.etag() != null && entry.siblings().size() == 1;
    }

    /** Estimates the heap size of an entry, which holds its value twice: as bytes, and in the response. */
    private static long size(KeyEntry entry) {
        return entry == null
                ? 0
                : ENTRY_BYTES + 2L * entry.key().length() + (entry.siblings().isEmpty() ? 0 : 2 * entry.bytes());
    }

    private void synced() {
        Set<String> gone = unnamed;
        unnamed = null;
        if (gone != null) {
            gone.forEach(key -> set(key, null));
        }
        if (firstLoad != null) {
            showFirstLoad();
        }
        long now = clock.nanoTime();
        long lagNanos = lag.synced(now);
        syncedNanos = now - lagNanos;
        Instant syncedAt = Instant.ofEpochMilli(clock.wallMillis()).minusNanos(lagNanos);
        publish(isOverdue() ? unconfirmed(syncedAt) : new MirrorStatus(State.CURRENT, syncedAt, null, null));
        ready.tryComplete(this);
    }

    private void showFirstLoad() {
        Map<String, KeyEntry> loaded = firstLoad;
        firstLoad = null;
        entries.putAll(loaded);
        // An optional mirror may have started without them.
        if (ready().succeeded()) {
            loaded.values().stream()
                    .takeWhile(entry -> !closed)
                    .forEach(entry -> tell(changeListeners, new MirrorChange(entry.key(), null, entry)));
        }
    }

    private void behind(String reason, KvClientException problem) {
        Instant syncedAt = status.syncedAt();
        publish(new MirrorStatus(syncedAt == null ? State.LOADING : State.STALE, syncedAt, reason, problem));
    }

    /** Ends the mirror. {@code failure} is null if the watch was closed. */
    void end(Throwable failure) {
        if (status.state() == State.ENDED) {
            return;
        }
        if (failure != null) {
            unreadable = failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure);
            if (ready().succeeded()) {
                LOG.warn("A mirror has failed, and can no longer be read. {}", failure.getMessage());
            }
        }
        publish(ended(failure));
        ready.tryFail(failure != null ? failure : WatchAnswers.passing(status.reason(), null));
    }

    private MirrorStatus ended(Throwable failure) {
        String reason = failure == null ? "The mirror or its client was closed" : failure.getMessage();
        return new MirrorStatus(
                State.ENDED, status.syncedAt(), reason, failure instanceof KvClientException known ? known : null);
    }

    private void publish(MirrorStatus next) {
        State before = status.state();
        status = next;
        if (next.state() != before) {
            tell(statusListeners, next);
        }
    }

    private <T> void tell(List<Consumer<T>> listeners, T news) {
        long startNanos = clock.nanoTime();
        for (Consumer<T> listener : listeners) {
            try {
                listener.accept(news);
            } catch (RuntimeException | AssertionError thrown) {
                LOG.warn("A mirror listener threw an exception; the mirror is still running", thrown);
            }
        }
        lag.listenersTook(clock.nanoTime() - startNanos);
    }
}
