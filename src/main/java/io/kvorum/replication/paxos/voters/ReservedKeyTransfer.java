package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterState;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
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
 * Brings one voter the reserved keys that one list gave it, with their promises. It goes on when later lists come, for their new
 * replicas may have nobody else to receive from. Records without a promise come by the range transfer, for which the read gate waits.
 */
final class ReservedKeyTransfer {
    private final Voter voter;
    private final long number;
    private final String list;
    private final VoterFile file;
    private final VoterPorts ports;
    private final Runnable whenGiven;
    private final Map<String, Source> sources = new TreeMap<>();
    private boolean counted;
    /** Whether enough sources have given everything, and only the range transfer is waited for. */
    private boolean awaitsRanges;

    private boolean stopped;

    /** How far one source has come. */
    private static final class Source {
        private KeyRanges given = KeyRanges.NONE;

        /** The report by which it was asked last. Only another report can offer more. */
        private Report askedBy;

        private boolean pulling;

        /** Why its last page did not come; null when it did. */
        private String trouble;
        /** The request for that page, while its cursor may still be valid; else null. */
        private Pull interrupted;

        /** Where a pull begins: at the page that failed, if it asks the same voter for the same keys. */
        Pull resume(Pull first) {
            return interrupted != null && interrupted.at(null).equals(first) ? interrupted : first;
        }
    }

    /** @param number of the list */
    ReservedKeyTransfer(long number, VoterFile file, VoterPorts ports, Runnable whenGiven) {
        this.voter = file.state().voter();
        this.number = number;
        this.list = file.state().lists().id(number);
        this.file = file;
        this.ports = ports;
        this.whenGiven = whenGiven;
    }

    /** Whether the same voter still lacks keys by the same list. */
    boolean isNeededBy(VoterState state) {
        return state != null
                && state.voter().equals(voter)
                && list.equals(state.lists().id(number))
                && !state.rights().lacks(number).isEmpty();
    }

    /** Whether pages are coming, or the range transfer is all that is left. */
    boolean isFlowing() {
        return awaitsRanges || sources.values().stream().anyMatch(source -> source.pulling && source.trouble == null);
    }

    /** Why pages did not come. */
    Stream<String> troubles() {
        return sources.values().stream().map(source -> source.trouble).filter(Objects::nonNull);
    }

    /** The next {@link #advance} asks the sources again that failed. */
    void tryAgain() {
        sources.values().stream()
                .filter(source -> source.trouble != null && !source.pulling)
                .forEach(source -> source.askedBy = null);
    }

    void stop() {
        stopped = true;
    }

    /**
     * Asks each source for what it offers and has not given yet, and takes the vote on what enough have given.
     *
     * @param lacksRanges whether the range transfer is under way. An elected list must not settle then: a node that has left would remove
     *     its reserved keys, and the other sources may lack their plain writes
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
        Future<TransferPage> asked = ports.pull(pull);
        asked.compose(page -> page == null || stopped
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
        source.given = source.given.plus(pull.keys());
        counted = false;
        whenGiven.run();
    }
}
