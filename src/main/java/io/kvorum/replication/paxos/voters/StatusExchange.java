package io.kvorum.replication.paxos.voters;

import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Exchanges voter reports with the other nodes. At most one call to each node is in flight, so an older response never
 * replaces a newer one.
 */
final class StatusExchange {
    private final BiFunction<String, Report, Future<Report>> exchange;
    private final Runnable whenHeard;
    private final Map<String, Contact> contacts = new TreeMap<>();

    /** The state of the exchange with one node. */
    private static final class Contact {
        /** The report last sent to the node; null if the node should be asked again regardless. */
        private Report sent;

        /** The node's response to the last completed call; null if it gave none. */
        private Report heard;

        private boolean calling;
    }

    /**
     * Creates the exchange without any contacts.
     *
     * @param exchange sends a report to a node, and yields the node's own report, or null if it does not respond
     */
    StatusExchange(BiFunction<String, Report, Future<Report>> exchange, Runnable whenHeard) {
        this.exchange = exchange;
        this.whenHeard = whenHeard;
    }

    /**
     * Sends the report to those of the given nodes that have not been sent it yet, and drops all nodes that are not
     * given.
     */
    void tell(Set<String> nodes, Report own) {
        contacts.keySet().retainAll(nodes);
        for (String node : nodes) {
            Contact contact = contacts.computeIfAbsent(node, first -> new Contact());
            if (!contact.calling && !own.equals(contact.sent)) {
                contact.calling = true;
                contact.sent = own;
                exchange.apply(node, own).onComplete(answer -> {
                    contact.calling = false;
                    contact.heard = answer.result();
                    whenHeard.run();
                });
            }
        }
    }

    /** Makes the next {@link #tell} call the matching nodes, even if this node has no news for them. */
    void askAgain(Predicate<String> which) {
        contacts.forEach((node, contact) -> {
            if (!contact.calling && which.test(node)) {
                contact.sent = null;
            }
        });
    }

    /**
     * Notes a call from another node. That call may have been in transit for a long time, so news in it only prompts
     * this node to ask.
     */
    void calledBy(Report theirs) {
        Contact contact = contacts.get(theirs.voter().id());
        if (contact != null && !theirs.equals(contact.heard)) {
            contact.sent = null;
        }
    }

    /** The latest reports of the responding nodes, together with this node's own report. */
    StatusTally tally(Report own) {
        return StatusTally.of(
                own, contacts.values().stream().map(contact -> contact.heard).toList());
    }
}
