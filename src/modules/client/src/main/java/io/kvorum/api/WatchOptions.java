package io.kvorum.api;

import java.time.Duration;

/** Options that select the keys of a watch or mirror. Instances are immutable; each setter returns a modified copy. */
public final class WatchOptions {
    private final io.kvorum.client.WatchOptions options;
    private final boolean isOptional;

    private WatchOptions(io.kvorum.client.WatchOptions options, boolean isOptional) {
        this.options = options;
        this.isOptional = isOptional;
    }

    /** Returns options that watch the keys with the given prefix, including their values. */
    public static WatchOptions prefix(String prefix) {
        return new WatchOptions(io.kvorum.client.WatchOptions.ofPrefix(prefix).values(true), false);
    }

    /** Returns options that watch a single key, including its values. */
    public static WatchOptions key(String key) {
        return new WatchOptions(io.kvorum.client.WatchOptions.ofKey(key).values(true), false);
    }

    /** Starts the watch with a {@code PUT} for each existing key. A mirror always does this. */
    public WatchOptions state() {
        return new WatchOptions(options.state(true), isOptional);
    }

    /** Omits the values from entries. */
    public WatchOptions withoutValues() {
        return new WatchOptions(options.values(false), isOptional);
    }

    /** Resumes an earlier watch of the same keys after the event with this {@link WatchEvent#id() id}. */
    public WatchOptions since(String id) {
        return new WatchOptions(options.since(id), isOptional);
    }

    /**
     * Sets how long to look for a node that serves the watch; by default the client's timeout. Once started, a watch
     * survives any outage.
     */
    public WatchOptions timeout(Duration timeout) {
        return new WatchOptions(options.timeout(timeout), isOptional);
    }

    /**
     * Lets an application start while the cluster is down. If an outage outlasts the timeout, {@code mirror} returns an
     * empty mirror that is not current. That fills when the cluster is back, and calls its listeners. A refusal, such as
     * that of a wrong token, still throws.
     */
    public WatchOptions optional() {
        return new WatchOptions(options, true);
    }

    boolean isOptional() {
        return isOptional;
    }

    io.kvorum.client.WatchOptions forWatch() {
        return options;
    }
}
