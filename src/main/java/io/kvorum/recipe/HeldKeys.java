package io.kvorum.recipe;

import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.kvorum.port.Scheduler;
import io.kvorum.runtime.PlainJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uses one watch to track which leased keys have a value. This is only a hint for when to try one. Used on the loop. */
final class HeldKeys {
    /** What a watch shows of a lock. */
    enum State {
        HELD,
        FREE,
        /** The watch has not begun, is behind, or was refused. */
        UNKNOWN
    }

    /** The delay before retrying a rejected watch, which an upgrade or a new permission may allow. */
    static final long REOPEN_MILLIS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(HeldKeys.class);

    private final Loop loop;
    private final WatchOptions options;
    private final Set<String> held = new HashSet<>();
    private final Map<String, Runnable> listeners = new HashMap<>();

    private WatchStream stream;
    private Scheduler.Cancellable reopening = () -> {};
    private boolean current;

    HeldKeys(Loop loop, WatchOptions options) {
        this.loop = loop;
        this.options = options.state(true);
    }

    State state(String key) {
        if (!current) {
            return State.UNKNOWN;
        }
        return held.contains(key) ? State.HELD : State.FREE;
    }

    /** The watch runs while it has listeners. A listener is called when its key was written, or its state has changed. */
    void add(String key, Runnable listener) {
        listeners.put(key, listener);
        if (listeners.size() == 1) {
            open();
        }
    }

    void remove(String key) {
        listeners.remove(key);
        if (listeners.isEmpty()) {
            reopening.cancel();
            WatchStream closing = stream;
            forget();
            if (closing != null) {
                closing.close();
            }
        }
    }

    private void open() {
        try {
            WatchStream opened = loop.client().watch(options);
            stream = opened;
            opened.exceptionHandler(failure -> ended(opened, failure.getMessage()))
                    .endHandler(end -> ended(opened, "The client was closed"))
                    .handler(this::heard);
        } catch (RuntimeException cannotWatch) {
            ended(stream, cannotWatch.getMessage());
        }
    }

    @SuppressWarnings(
            "ReferenceEquality") // a stream that was closed here may report its end after the next one has been opened
    private void ended(WatchStream which, String reason) {
        if (which == stream) {
            LOG.debug("Cannot watch {}, polling instead: {}", PlainJson.text(options.prefix()), reason);
            reopening = loop.scheduler().after(REOPEN_MILLIS, this::open);
            forget();
        }
    }

    private void forget() {
        stream = null;
        held.clear();
        setCurrent(false);
    }

    private void heard(WatchEvent event) {
        switch (event.type()) {
            case PUT -> {
                held.add(event.key());
                changed(event.key());
            }
            case DELETE, EXPIRE -> {
                held.remove(event.key());
                changed(event.key());
            }
            case RESYNC -> {
                held.clear();
                setCurrent(false);
            }
            case STALE -> setCurrent(false);
            case SYNCED -> setCurrent(true);
        }
    }

    private void changed(String key) {
        if (current && listeners.containsKey(key)) {
            listeners.get(key).run();
        }
    }

    private void setCurrent(boolean now) {
        if (current != now) {
            current = now;
            List.copyOf(listeners.values()).forEach(Runnable::run);
        }
    }
}
