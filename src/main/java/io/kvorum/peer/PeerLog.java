package io.kvorum.peer;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.text.NodeNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log lines about the other nodes. In a small cluster each event has its own line at once. In a large one the events
 * of a round of pings share a line, and first contacts have none, so that a node's log does not grow with the members.
 * Callable from any thread.
 */
final class PeerLog {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLog.class);

    private final Supplier<Topology> topology;
    /** The events that {@link #flush} has yet to log, by node. */
    private final SortedMap<String, Outage> failed = new TreeMap<>(NodeNames.ORDER);

    private final SortedMap<String, String> recoveredAt = new TreeMap<>(NodeNames.ORDER);
    private List<Member> loggedMembers = List.of();

    private record Outage(String address, String reason) {}

    PeerLog(Supplier<Topology> topology) {
        this.topology = topology;
    }

    private boolean isSmall() {
        return topology.get().members().size() <= NodeNames.MAX_NAMED;
    }

    /** Reports a peer that may not have started yet. */
    void notYetReachable(String node, String address, String reason) {
        if (isSmall()) {
            LOG.info("Node {} at {} is not reachable yet (retrying): {}", node, address, reason);
        }
    }

    /** Reports the first response of a peer that was {@link #notYetReachable}. */
    void reachable(String node, String address) {
        if (isSmall()) {
            LOG.info("Node {} at {} is reachable", node, address);
        }
    }

    synchronized void unavailable(String node, String address, String reason) {
        if (recoveredAt.containsKey(node)) {
            flush();
        }
        failed.put(node, new Outage(address, reason));
        if (isSmall()) {
            flush();
        }
    }

    /** Reports the end of an outage that was reported as {@link #unavailable}. */
    synchronized void reachableAgain(String node, String address) {
        recoveredAt.put(node, address);
        if (isSmall()) {
            flush();
        }
    }

    /** Logs the outages that have begun since the last call, and then those that have ended. */
    synchronized void flush() {
        if (!failed.isEmpty()) {
            String node = failed.firstKey();
            Outage first = failed.get(node);
            if (failed.size() == 1) {
                LOG.warn(
                        "Node {} at {} is unavailable (retrying with backoff): {}",
                        node,
                        first.address(),
                        first.reason());
            } else {
                LOG.warn(
                        "{} are unavailable (retrying with backoff). {} at {}: {}",
                        several(failed.keySet()),
                        node,
                        first.address(),
                        first.reason());
            }
        }
        if (recoveredAt.size() == 1) {
            LOG.info(
                    "Node {} at {} is reachable again",
                    recoveredAt.firstKey(),
                    recoveredAt.get(recoveredAt.firstKey()));
        } else if (!recoveredAt.isEmpty()) {
            LOG.info("{} are reachable again", several(recoveredAt.keySet()));
        }
        failed.clear();
        recoveredAt.clear();
    }

    /** Names several nodes as the subject of a sentence, with their zone if they share one. */
    private String several(Set<String> nodes) {
        Map<String, String> zones = topology.get().namedZones(nodes);
        Set<String> distinct = Set.copyOf(zones.values());
        boolean shareZone = zones.size() == nodes.size() && distinct.size() == 1;
        return nodes.size() + " nodes"
                + (shareZone ? " in zone " + distinct.iterator().next() : "") + " (" + NodeNames.format(nodes) + ")";
    }

    /** Logs the members if they or their addresses have changed. Most new member lists change only attributes. */
    synchronized void members(Topology after) {
        List<Member> before = loggedMembers;
        loggedMembers = after.members();
        if (before.equals(loggedMembers)) {
            return;
        }
        if (loggedMembers.size() <= NodeNames.MAX_NAMED) {
            LOG.info("The members at epoch {} are {}", after.epoch(), loggedMembers);
            return;
        }
        List<Member> added = new ArrayList<>(loggedMembers);
        added.removeAll(Set.copyOf(before));
        List<String> removed = before.stream()
                .map(Member::id)
                .filter(id -> !after.isMember(id))
                .toList();
        LOG.info(
                "The cluster has {} members at epoch {}{}{}",
                loggedMembers.size(),
                after.epoch(),
                before.isEmpty()
                        ? ""
                        : naming(
                                "; new or at a new address: ",
                                added.stream().map(Member::toString).collect(Collectors.toSet())),
                naming("; removed: ", removed));
    }

    private static String naming(String lead, Collection<String> nodes) {
        return nodes.isEmpty() ? "" : lead + NodeNames.format(nodes);
    }
}
