package io.kvorum.replication.paxos.voters;

import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Exchanges reports with other nodes. One call to each is under way at a time, so an older answer never replaces a newer one. */
final class StatusExchange {
    private final BiFunction<String, Report, Future<Report>> exchange;
    private final Runnable whenHeard;
    private final Map<String, Contact> contacts = new TreeMap<>();

    private static final class Contact {
        /** What the node was sent last; null when it is to be asked again anyway. */
        private Report sent;

        /** Its answer to the last call that has ended; null when there was none. */
        private Report heard;

        private boolean calling;
    }

    /** @param exchange yields null for a node that does not answer */
    StatusExchange(BiFunction<String, Report, Future<Report>> exchange, Runnable whenHeard) {
        this.exchange = exchange;
        this.whenHeard = whenHeard;
    }

    /** Calls those of the nodes that were not sent this report yet, and forgets all other nodes. */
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

    /** The next {@link #tell} calls these nodes although this one has no news for them. */
    void askAgain(Predicate<String> which) {
        contacts.forEach((node, contact) -> {
            if (!contact.calling && which.test(node)) {
                contact.sent = null;
            }
        });
    }

    /** Another node has called. Its call may have been long under way, so news in it is only a reason to ask. */
    void calledBy(Report theirs) {
        Contact contact = contacts.get(theirs.voter().id());
        if (contact != null && !theirs.equals(contact.heard)) {
            contact.sent = null;
        }
    }

    /** What the nodes that answer said last, beside this node's own report. */
    StatusTally tally(Report own) {
        return StatusTally.of(
                own, contacts.values().stream().map(contact -> contact.heard).toList());
    }
}
