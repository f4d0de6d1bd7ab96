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
 * Transfers to this voter the reserved keys that one voter list assigned to it, including their promises. The transfer
 * continues when later lists arrive, because their new replicas may have no other source. Records without a promise
 * come by the range transfer, for which the read gate waits.
 */
final class ReservedKeyTransfer {
    private final Scope scope;
    private final Voter voter;
    private final long number;
    private final String list;
    private final VoterFile file;
    private final VoterPorts ports;
    private final Runnable whenGiven;
    private final Map<String, Source> sources = new TreeMap<>();
    private boolean counted;
    /** Whether enough sources have delivered everything, so that only the range transfer remains. */
    private boolean awaitsRanges;

    /** The progress of the pull from one source. */
    private static final class Source {
        private KeyRanges given = KeyRanges.NONE;

        /** The source's report when it was last asked. Only a different report can offer more keys. */
        private Report askedBy;

        private boolean pulling;

        /** Why the last page failed; null if it arrived. */
        private String trouble;
        /** The request for the failed page, while its cursor may still be valid; otherwise null. */
        private Pull interrupted;

        /**
         * The request with which a pull begins: the failed page, if it asked the same voter for the same keys, and
         * otherwise the first page.
         */
        Pull resume(Pull first) {
            return interrupted != null && interrupted.at(null).equals(first) ? interrupted : first;
        }
    }

    /** Creates the transfer for the voter list with the given number. */
    ReservedKeyTransfer(Scope parent, long number, VoterFile file, VoterPorts ports, Runnable whenGiven) {
        this.scope = parent.child();
        this.voter = file.state().voter();
        this.number = number;
        this.list = file.state().lists().id(number);
        this.file = file;
        this.ports = ports;
        this.whenGiven = whenGiven;
    }

    /** Whether the given state still has the same voter and list, and still lacks keys under that list. */
    private boolean isNeededBy(VoterState state) {
        return state != null
                && state.voter().equals(voter)
                && list.equals(state.lists().id(number))
                && !state.rights().lacks(number).isEmpty();
    }

    /** Whether pages are arriving, or only the range transfer remains. */
    boolean isFlowing() {
        return awaitsRanges || sources.values().stream().anyMatch(source -> source.pulling && source.trouble == null);
    }

    /** Whether a page has been requested, and is not stored yet. */
    boolean isPulling() {
        return sources.values().stream().anyMatch(source -> source.pulling);
    }

    /** The reasons why pages failed. */
    Stream<String> troubles() {
        return sources.values().stream().map(source -> source.trouble).filter(Objects::nonNull);
    }

    /** Makes the next {@link #advance} ask the failed sources again. */
    void tryAgain() {
        sources.values().stream()
                .filter(source -> source.trouble != null && !source.pulling)
                .forEach(source -> source.askedBy = null);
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
     * @param lacksRanges whether the range transfer is still running. An elected list must not settle meanwhile,
     *     because a departed node would then remove its reserved keys, and the other sources may lack the plain writes
     *     to those keys
     */
    void advance(StatusTally tally, Placement placement, boolean lacksRanges) {
        KeyRanges lacking = tally.own().rights().lacks(number);
        for (Voter from : tally.sources(number)) {
            Source source = sources.computeIfAbsent(from.id(), first -> new Source());
            if (!source.pulling && !Objects.equals(source.askedBy, tally.reportOf(from))) {
                source.askedBy = tally.reportOf(from);
                KeyRanges keys =
                        tally.offer(from, number, placement).within(lacking).minus(source.given);
                if (!keys.isEmpty()) {
                    pull(source, source.resume(new Pull(from, number, list, keys, null)));
                }
            }
        }
        if (counted) {
            return;
        }
        KeyRanges received = KeyRanges.inAtLeast(
                tally.sourcesNeeded(number, placement),
                sources.values().stream().map(source -> source.given).toList());
        counted = number == 1 || !lacksRanges;
        awaitsRanges = !counted && lacking.minus(received).isEmpty();
        if (counted) {
            file.change(state -> isNeededBy(state)
                            ? state.with(state.rights().received(number, received, placement))
                            : state)
                    .onFailure(notSaved -> counted = false);
        }
    }

    private void pull(Source source, Pull pull) {
        source.pulling = true;
        source.interrupted = null;
        Future<TransferPage> asked = scope.guard(ports.pull(pull));
        asked.compose(page -> page == null
                        ? Future.<TransferPage>failedFuture(pull.from().id() + " is not ready to send keys")
                        : ports.receive(page.records()).map(page))
                .onComplete(page -> merged(source, pull, page), failure -> {
                    source.pulling = false;
                    boolean isVoid = asked.succeeded()
                            ? asked.result() == null
                            : ReplicaFailures.is(failure, FailureCode.INVALID_REQUEST);
                    source.interrupted = isVoid ? null : pull;
                    source.trouble = String.valueOf(failure.getMessage());
                });
    }

    private void merged(Source source, Pull pull, TransferPage page) {
        source.trouble = null;
        if (page.cursor() != null) {
            pull(source, pull.at(page.cursor()));
            return;
        }
        source.pulling = false;
        source.given = source.given.plus(pull.keys().minus(page.unreadable()));
        if (!page.unreadable().isEmpty()) {
            source.trouble = pull.from().id() + " cannot read some keys because its data files are corrupt";
        }
        counted = false;
        whenGiven.run();
    }
}
