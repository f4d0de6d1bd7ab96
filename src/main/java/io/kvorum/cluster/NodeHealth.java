package io.kvorum.cluster;

/**
 * The holder of a node's diagnosis of its own health. The home loop writes the diagnosis, and any thread may read it.
 */
public final class NodeHealth {
    private volatile Diagnosis diagnosis = Diagnosis.HEALTHY;
    private volatile boolean hadRequest;

    /**
     * What is wrong with the node, at two degrees of certainty. Clients are told of a mere suspicion, because avoiding
     * a healthy node costs them little. Operators are told only of a sickness that has persisted.
     *
     * @param suspected null while nothing is suspected or confirmed
     * @param confirmed null while nothing is confirmed
     * @param shedsTraffic whether load balancers should take the node out of rotation
     */
    public record Diagnosis(Sickness suspected, Sickness confirmed, boolean shedsTraffic) {
        public static final Diagnosis HEALTHY = new Diagnosis(null, null, false);
    }

    public Diagnosis diagnosis() {
        return diagnosis;
    }

    public void publish(Diagnosis next) {
        diagnosis = next;
    }

    /** Records that a client is using the node, which makes frequent health checks worth their cost. */
    public void noteRequest() {
        // Reading first keeps the event loops from writing to a shared cache line on every request.
        if (!hadRequest) {
            hadRequest = true;
        }
    }

    /** Whether a client has used the node since the last call. */
    public boolean pollRequests() {
        boolean had = hadRequest;
        hadRequest = false;
        return had;
    }
}
