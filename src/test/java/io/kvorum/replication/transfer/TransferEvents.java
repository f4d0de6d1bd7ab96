package io.kvorum.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Topology;
import java.util.List;

/** Adds a line to a list for each event of a transfer. */
record TransferEvents(List<String> events) implements TransferListener {
    @Override
    public void behind(Incarnation remembered) {
        events.add("behind " + remembered);
    }

    @Override
    public void started(Topology topology, double share, List<String> sources, int needed) {
        assertThat(share).isBetween(0.001, 1.0);
        events.add("started " + sources + " needed " + needed);
    }

    @Override
    public void received(int records) {}

    @Override
    public void sourceFailed(String node, Throwable failure, long retryMillis) {
        events.add("failed " + node);
    }

    @Override
    public void sourceGivenUp(String node) {
        events.add("given up " + node);
    }

    @Override
    public void finished(Topology topology, long records) {
        events.add("finished " + records);
    }

    @Override
    public void notSaved(Throwable failure) {
        events.add("not saved");
    }
}
