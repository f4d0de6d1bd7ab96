package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterState;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Scope;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Fetches the Paxos state of the keys that one voter list newly assigns to this node, and then lets it vote on them.
 *
 * <p>A new acceptor that voted with an empty memory could help to overturn a value that the former acceptors have chosen.
 * So it first copies their <i>reserved</i> keys, which are those with a promise. It needs each key from a majority of the
 * former replicas, each of which has stopped voting under the former list. That majority overlaps every one that chose a
 * value, and the rest can choose nothing more. The first list has no predecessor, so there all other voters must deliver.
 *
 * <p>Each {@link #advance} pulls what these <i>sources</i> offer, page by page, counts the deliveries, and saves the right
 * to vote on the ranges that have enough. The transfer continues when later lists arrive, because their new replicas may
 * have no other source. Records without a promise come separately, by the <i>range transfer</i>. Used on the
 * coordinator's loop.
 */
final class ReservedKeyTransfer {
    private static final long FIRST_LIST = 1;

    /** Open until the transfer ends. A page that arrives later is dropped. */
    private final Scope scope;
    /** This node when the transfer began. A loss of data makes it another voter, for which no earlier delivery counts. */
    private final Voter voter;
    /** The list's place in the sequence of voter lists. */
    private final long listNumber;
    /** The list's id, because lists that were founded independently can have the same number. */
    private final String listId;

    private final VoterFile file;
    private final VoterPorts ports;
    /** Asks for another {@link #advance}, after a source has delivered its last page. */
    private final Runnable whenDelivered;
    /** The sources by node id. */
    private final Map<String, Source> sources = new TreeMap<>();

    private Count count = Count.DUE;

    /** Whether the deliveries so far have been turned into voting rights. */
    private enum Count {
        /** The voter file may lack rights that the deliveries justify. */
        DUE,
        /** Enough sources have delivered every key, but the rights must wait for the range transfer. */
        AWAITING_RANGES,
        /** All rights that the deliveries justify are in the voter file, or on their way there. */
        DONE
    }

    /** The state of the pull from one source. At most one page of a source is under way. */
    private sealed interface PullState {
        /** No pull has begun, or the last one delivered all its keys. */
        record Idle() implements PullState {}

        /** A page has been requested, and is not stored yet. */
        record Pulling() implements PullState {}

        /**
         * The last pull did not deliver all its keys.
         *
         * @param interrupted the request for the failed page, while its cursor may still be valid; otherwise null
         */
        record Failed(String trouble, Pull interrupted) implements PullState {}

        /** The first page after a failure is under way. The trouble is still reported until that page is stored. */
        record Retrying(String trouble) implements PullState {}

        /** What went wrong, for operators; null if nothing did. */
        default String trouble() {
            return null;
        }

        default boolean awaitsPage() {
            return this instanceof Pulling || this instanceof Retrying;
        }
    }

    /** What this node has fetched from one other voter. */
    private static final class Source {
        private PullState state = new PullState.Idle();

        /** The ranges of which this node has stored every reserved key that the source holds. They only grow. */
        private KeyRanges delivered = KeyRanges.NONE;

        /**
         * The source's report when its offer was last examined, or null to examine it again. Only a different report can
         * offer more keys.
         */
        private Report examined;

        /**
         * The request with which a pull begins: the failed page, if it asked the same voter for the same keys, and
         * otherwise the first page.
         */
        Pull resume(Pull first) {
            Pull interrupted = state instanceof PullState.Failed failed ? failed.interrupted() : null;
            return interrupted != null && interrupted.at(null).equals(first) ? interrupted : first;
        }
    }

    /** Creates the transfer for the voter list with the given number. */
    ReservedKeyTransfer(Scope parent, long listNumber, VoterFile file, VoterPorts ports, Runnable whenDelivered) {
        this.scope = parent.child();
        this.voter = file.state().voter();
        this.listNumber = listNumber;
        this.listId = file.state().lists().id(listNumber);
        this.file = file;
        this.ports = ports;
        this.whenDelivered = whenDelivered;
    }

    /** Whether the given state still has the same voter and list, and still lacks keys under that list. */
    private boolean isNeededBy(VoterState state) {
        return state != null
                && state.voter().equals(voter)
                && listId.equals(state.lists().id(listNumber))
                && !state.rights().lacks(listNumber).isEmpty();
    }

    /** Whether pages are arriving, or only the range transfer remains. */
    boolean isFlowing() {
        return count == Count.AWAITING_RANGES
                || sources.values().stream().anyMatch(source -> source.state instanceof PullState.Pulling);
    }

    /** Whether a page has been requested, and is not stored yet. */
    boolean isPulling() {
        return sources.values().stream().anyMatch(source -> source.state.awaitsPage());
    }

    /** The reasons why pages failed. */
    Stream<String> troubles() {
        return sources.values().stream().map(source -> source.state.trouble()).filter(Objects::nonNull);
    }

    /** Makes the next {@link #advance} ask the failed sources again. */
    void tryAgain() {
        sources.values().stream()
                .filter(source -> source.state instanceof PullState.Failed)
                .forEach(source -> source.examined = null);
    }

    /** Ends the transfer if the given state no longer needs it, and returns whether it has ended. */
    boolean endUnlessNeededBy(VoterState state) {
        if (!isNeededBy(state)) {
            scope.close();
        }
        return !scope.isOpen();
    }

    /**
     * Asks each source for the keys that it offers and has not yet delivered, and takes up the vote on keys that enough
     * sources have delivered.
     *
     * @param lacksRanges whether the range transfer is still running. The vote then waits, under every list but the
     *     first. Once all voters have their votes, a departed node removes its reserved keys, and the other sources may
     *     lack the plain writes to those keys
     */
    void advance(StatusTally tally, Placement placement, boolean lacksRanges) {
        KeyRanges lacking = tally.own().rights().lacks(listNumber);
        for (Voter from : tally.sources(listNumber)) {
            Source source = sources.computeIfAbsent(from.id(), first -> new Source());
            if (!source.state.awaitsPage() && !Objects.equals(source.examined, tally.reportOf(from))) {
                source.examined = tally.reportOf(from);
                KeyRanges keys =
                        tally.offer(from, listNumber, placement).within(lacking).minus(source.delivered);
                if (!keys.isEmpty()) {
                    pull(source, source.resume(new Pull(from, listNumber, listId, keys, null)));
                }
            }
        }
        if (count == Count.DONE) {
            return;
        }
        KeyRanges received = KeyRanges.inAtLeast(
                tally.sourcesNeeded(listNumber, placement),
                sources.values().stream().map(source -> source.delivered).toList());
        if (listNumber == FIRST_LIST || !lacksRanges) {
            saveRights(received, placement);
        } else {
            count = lacking.minus(received).isEmpty() ? Count.AWAITING_RANGES : Count.DUE;
        }
    }

    private void saveRights(KeyRanges received, Placement placement) {
        count = Count.DONE;
        // The change waits its turn, and this node may have become another voter by then.
        file.change(state -> isNeededBy(state)
                        ? state.with(state.rights().received(listNumber, received, placement))
                        : state)
                .onFailure(notSaved -> countAgain());
    }

    private void countAgain() {
        if (count == Count.DONE) {
            count = Count.DUE;
        }
    }

    private void pull(Source source, Pull pull) {
        source.state = source.state instanceof PullState.Failed failed
                ? new PullState.Retrying(failed.trouble())
                : new PullState.Pulling();
        Future<TransferPage> asked = scope.guard(ports.pull(pull));
        asked.compose(page -> page == null
                        ? Future.<TransferPage>failedFuture(pull.from().id() + " is not ready to send keys")
                        : ports.receive(page.records()).map(page))
                .onComplete(page -> merged(source, pull, page), failure -> {
                    boolean isCursorVoid = asked.succeeded()
                            ? asked.result() == null
                            : ReplicaFailures.is(failure, FailureCode.INVALID_REQUEST);
                    source.state =
                            new PullState.Failed(String.valueOf(failure.getMessage()), isCursorVoid ? null : pull);
                });
    }

    private void merged(Source source, Pull pull, TransferPage page) {
        if (page.cursor() != null) {
            pull(source, pull.at(page.cursor()));
            return;
        }
        source.delivered = source.delivered.plus(pull.keys().minus(page.unreadable()));
        source.state = page.unreadable().isEmpty()
                ? new PullState.Idle()
                : new PullState.Failed(
                        pull.from().id() + " cannot read some keys because its data files are corrupt", null);
        countAgain();
        whenDelivered.run();
    }
}
