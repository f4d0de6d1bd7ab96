package io.kvorum.http.server;

/** The kind of caller that a path serves, which determines the limits that apply to it. */
public enum Audience {
    /** Clients that read and write keys: limited in number, and served only once the node is ready. */
    DATA(true, true),
    /** Operators who inspect or change the cluster: limited in number. */
    CLUSTER(true, false),
    /** Browsers that load the console, which is not part of the API: limited in number. */
    BROWSERS(true, false),
    /**
     * Other nodes: unlimited, because they limit themselves, and a node at capacity must still accept what it has
     * acknowledged elsewhere.
     */
    NODES(false, false),
    /** Health probes and metrics scrapers: unlimited, because they matter most when the node is in trouble. */
    PROBES(false, false);

    private final boolean bounded;
    private final boolean needsReady;

    Audience(boolean bounded, boolean needsReady) {
        this.bounded = bounded;
        this.needsReady = needsReady;
    }

    public boolean isBounded() {
        return bounded;
    }

    public boolean needsReady() {
        return needsReady;
    }
}
