package io.kvorum.node.meters;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.node.state.NodeView;
import io.kvorum.replication.transfer.TransferListener;
import io.kvorum.text.NodeNames;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the events of incoming key range transfers into the {@code kvorum_transfer_*} metrics, and into log lines for
 * the operator.
 */
public final class TransferMeters implements TransferListener {
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.transfer");

    private final Counter records;
    private final Counter losses;
    /** The last logged failure of a few sources of the current transfer. Retries would otherwise fill the log. */
    private final Map<String, String> loggedCauses = new HashMap<>();

    public TransferMeters(MeterRegistry registry, NodeView view) {
        records = Counter.builder("kvorum.transfer.records")
                .description("Records received in key range transfers after a membership change")
                .register(registry);
        losses = Counter.builder("kvorum.data.losses")
                .description("Number of times this node detected that it had lost data")
                .register(registry);
        Gauge.builder("kvorum.transfer.pending", view, shown -> shown.isTransferring() ? 1 : 0)
                .description("1 while this node is joining, taking part in a layout change, or not yet able to serve"
                        + " all its key ranges")
                .register(registry);
    }

    /** Counts the loss of a node that has always been alone, which is never {@link #behind} another. */
    public void countOwnLoss(StartingState starting) {
        if (starting.lostRecords() && starting.alwaysAlone()) {
            losses.increment();
        }
    }

    @Override
    public void behind(Incarnation remembered) {
        losses.increment();
        LOG.warn(
                "This node has lost data because its disk was replaced, rolled back or corrupted."
                        + " The node will automatically copy its keys from the other replicas,"
                        + " and will not serve reads of those keys until the copy is complete (diagnostic id {})",
                remembered);
    }

    @Override
    public void started(Topology topology, double share, List<String> sources, int needed) {
        loggedCauses.clear();
        LOG.info(
                "Copying {}% of the key space to this node from at least {} of the following nodes: {} (membership epoch {})",
                String.format(Locale.ROOT, "%.1f", 100 * share), needed, NodeNames.join(sources), topology.epoch());
    }

    @Override
    public void received(int count) {
        records.increment(count);
    }

    @Override
    public void sourceFailed(String node, Throwable failure, long retryMillis) {
        String cause = String.valueOf(failure.getMessage());
        boolean isLogged = loggedCauses.containsKey(node) || loggedCauses.size() < NodeNames.EXAMPLES;
        if (isLogged && !cause.equals(loggedCauses.put(node, cause))) {
            LOG.info("Transfer from {} failed; retrying in {} ms. Cause: {}", node, retryMillis, cause);
        }
    }

    @Override
    public void sourceGivenUp(String node) {
        LOG.warn(
                "Giving up on the transfer from {}, which has left the cluster and is not responding. Any records stored only on that node are lost",
                node);
    }

    @Override
    public void finished(Topology topology, long count) {
        LOG.info(
                "Transfer complete: this node now has the data for all its key ranges (membership epoch {}, {} records received)",
                topology.epoch(),
                count);
    }

    @Override
    public void notSaved(Throwable failure) {
        LOG.warn(
                "The data transfer finished, but could not be marked as complete. It will be repeated if the node"
                        + " restarts. Cause: {}",
                failure.getMessage());
    }
}
