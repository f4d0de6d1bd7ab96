package io.kvorum.peer;

/**
 * The limit on one event loop's {@linkplain io.kvorum.cluster.Pipelining pipelined} calls. Each occupies a connection,
 * so there is a limit for each peer, and one for all peers that does not grow with the cluster.
 */
public final class PipelinePermits {
    public static final int PER_PEER = 16;

    static final int PER_LOOP = 64;

    /** The loop's permits, against which a peer's permits also count; null in the loop's own instance. */
    private final PipelinePermits parent;

    private int free;

    private PipelinePermits(PipelinePermits parent, int free) {
        this.parent = parent;
        this.free = free;
    }

    static PipelinePermits ofLoop() {
        return new PipelinePermits(null, PER_LOOP);
    }

    /** Creates the permits for one peer, which also count against these. */
    PipelinePermits forPeer() {
        return new PipelinePermits(this, PER_PEER);
    }

    boolean has(int permits) {
        return permits <= free && (parent == null || parent.has(permits));
    }

    void take(int permits) {
        free -= permits;
        if (parent != null) {
            parent.take(permits);
        }
    }

    void release(int permits) {
        take(-permits);
    }
}
