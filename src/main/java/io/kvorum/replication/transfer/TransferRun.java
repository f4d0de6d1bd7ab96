package io.kvorum.replication.transfer;

import io.kvorum.cluster.Member;
import io.kvorum.failure.FailureCode;
import io.kvorum.replication.ReplicaFailures;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One pull of key ranges from all sources side by side. Each source has one page under way, and is asked for the next
 * when that one is on this node's disk; a page that fails is asked for again after a backoff. The pull from a source begins anew only
 * when its cursor is void ({@link TransferCursors}).
 *
 * <p>When only nodes are missing that have left and do not answer, the members are asked a second time: they may have received by
 * now all that those had. What they gave the first time may be older than that.
 */
final class TransferRun {
    /** About five minutes. A node that left and does not answer for so long is not coming back. */
    private static final int GIVE_UP_ATTEMPTS = 60;

    private final TransferRequest request;
    private final Map<String, Pull> pulls = new TreeMap<>();
    private final RangeTransfer.Ports ports;
    private final Function<String, Member> member;
    private final Runnable whenReceived;
    private final Sources successors;

    private final Predicate<String> suffices;

    /** Whether nodes that are no sources may have what the sources lack. */
    private final boolean othersMayHaveMore;
    /** The second pull, from the successors; null before it begins. */
    private TransferRun instead;

    /** Runs when a source turns out not to hold all that it should. */
    private Runnable whenIncomplete = this::askDeferred;

    private int needed;
    private int done;
    private long records;
    private boolean sufficed;
    private boolean missesSource;
    private boolean received;
    private boolean stopped;

    /** How far one source has come. */
    private static final class Pull {
        private final Member lastKnown;
        private String cursor;
        private long count;
        /** Those that cost no progress are forgiven with the next page, or a long pull would give up a source that answers. */
        private int failures;

        private int firstPages;
        /** Whether it gave all that it has, which is not all that it will have. */
        private boolean receiving;
        /** Whether this source has left, and is asked only if the members cannot stand in for it. */
        private boolean deferred;

        Pull(Member lastKnown) {
            this.lastKnown = lastKnown;
        }
    }

    /**
     * Members of which enough must give: those that stand in for nodes which have left, or the sources of a move.
     *
     * @param request of which only those count who hold all that the member list in force gives them
     * @param needed how many of them must
     */
    record Sources(TransferRequest request, List<Member> members, int needed) {}

    /**
     * @param needed sources that must have given everything, unless no other has more
     * @param successors null when nobody can stand in for one that has left
     * @param suffices told of each source that has given everything; says whether that is enough although fewer than {@code needed} have
     * @param member where a node is asked now; null when it is no member any more
     * @param whenReceived called once when so many have
     */
    TransferRun(
            TransferRequest request,
            List<Member> sources,
            int needed,
            Sources successors,
            Predicate<String> suffices,
            RangeTransfer.Ports ports,
            Function<String, Member> member,
            Runnable whenReceived) {
        this.request = request;
        this.needed = needed;
        this.successors = successors;
        this.suffices = suffices;
        this.ports = ports;
        this.member = member;
        this.whenReceived = whenReceived;
        this.othersMayHaveMore = false;
        sources.forEach(source -> pulls.put(source.id(), new Pull(source)));
    }

    /** A pull in which only sources count that hold all their ranges. */
    TransferRun(Sources sources, RangeTransfer.Ports ports, Function<String, Member> member, Runnable whenReceived) {
        this.request = sources.request();
        this.needed = sources.needed();
        this.successors = null;
        this.suffices = node -> false;
        this.ports = ports;
        this.member = member;
        this.whenReceived = whenReceived;
        this.othersMayHaveMore = true;
        sources.members().forEach(source -> pulls.put(source.id(), new Pull(source)));
    }

    TransferRequest request() {
        return request;
    }

    /** Whether enough sources have given everything; the others are still asked. */
    boolean isReceived() {
        return received;
    }

    /** Whether no source is asked any more. */
    boolean isOver() {
        return received && pulls.isEmpty();
    }

    /** Whether a source is still asked that is no member any more. */
    boolean asksDeparted() {
        return pulls.keySet().stream().anyMatch(node -> member.apply(node) == null);
    }

    /** The sources that have yet to give all that they have now. */
    Set<String> awaited() {
        Set<String> awaited = instead == null ? new TreeSet<>() : instead.awaited();
        pulls.values().stream()
                .filter(pull -> !pull.receiving && !pull.deferred)
                .forEach(pull -> awaited.add(pull.lastKnown.id()));
        return awaited;
    }

    /** Whether a source was given up or passed over, so that this node may never get what that source acknowledged. */
    boolean missesSource() {
        return missesSource;
    }

    long records() {
        return instead == null ? records : records + instead.records;
    }

    /** Leaves out the sources that have left, unless the successors turn out to lack something. To be called before {@link #start}. */
    void deferDeparted() {
        pulls.forEach((node, pull) -> pull.deferred = member.apply(node) == null);
    }

    void start() {
        pulls.values().stream().filter(pull -> !pull.deferred).toList().forEach(this::next);
        endWhenReceived();
    }

    private void askDeferred() {
        for (Pull pull : List.copyOf(pulls.values())) {
            if (pull.deferred) {
                pull.deferred = false;
                next(pull);
            }
        }
    }

    void stop() {
        stopped = true;
        if (instead != null) {
            instead.stop();
        }
    }

    private void next(Pull pull) {
        if (stopped) {
            return;
        }
        Member current = member.apply(pull.lastKnown.id());
        Member source = current == null ? pull.lastKnown : current;
        ports.source()
                .next(source, request, pull.cursor)
                .compose(page -> stopped
                        ? Future.succeededFuture(page)
                        : take(source, page).map(page))
                .onComplete(page -> merged(pull, page), failure -> failed(pull, failure));
    }

    /** A source has given everything only with its purge horizon, which explains the records that it no longer has. */
    private Future<Void> take(Member source, TransferPage page) {
        Future<Void> merged = ports.merge().apply(page.records());
        return page.cursor() == null
                ? merged.compose(done -> ports.inheritHorizon().apply(source))
                : merged;
    }

    private void merged(Pull pull, TransferPage page) {
        if (stopped) {
            return;
        }
        records += page.records().size();
        pull.count += page.records().size();
        ports.listener().received(page.records().size());
        pull.firstPages += pull.cursor == null ? 1 : 0;
        pull.cursor = page.cursor();
        if (page.cursor() != null) {
            pull.failures = pull.firstPages - 1;
            next(pull);
        } else if (page.total() != pull.count) {
            failed(
                    pull,
                    new IllegalStateException("Expected " + page.total() + " records, but received " + pull.count));
        } else if (page.state() == TransferPage.State.RECEIVING) {
            pull.receiving = true;
            whenIncomplete.run();
            failed(pull, new IllegalStateException("The source node is itself still receiving data"));
        } else {
            if (page.state() == TransferPage.State.WHOLE) {
                done++;
                sufficed |= !received && suffices.test(pull.lastKnown.id());
            } else {
                missesSource = true;
                whenIncomplete.run();
            }
            pulls.remove(pull.lastKnown.id());
            endWhenReceived();
        }
    }

    private void failed(Pull pull, Throwable failure) {
        if (stopped) {
            return;
        }
        String node = pull.lastKnown.id();
        if (!TransferCursors.isRepeatable(pull.cursor) || ReplicaFailures.is(failure, FailureCode.INVALID_REQUEST)) {
            pull.cursor = null;
            pull.count = 0;
        }
        pull.failures++;
        if (pull.failures >= GIVE_UP_ATTEMPTS && member.apply(node) == null) {
            pulls.remove(node);
            missesSource = true;
            needed = Math.min(needed, done + pulls.size());
            ports.listener().sourceGivenUp(node);
            endWhenReceived();
            return;
        }
        long delay = ports.backoff().delayMillis(pull.failures);
        ports.listener().sourceFailed(node, failure, delay);
        ports.scheduler().after(delay, () -> next(pull));
        endWhenReceived();
    }

    /** When nobody is silent, those who are not whole need not be waited for: nobody has more than was given. */
    private void endWhenReceived() {
        if (stopped || received) {
            return;
        }
        boolean allGave = !othersMayHaveMore && pulls.values().stream().allMatch(pull -> pull.receiving);
        if (done >= needed || allGave || sufficed) {
            end();
        } else if (successors != null && instead == null && onlyDepartedAreSilent()) {
            instead = new TransferRun(successors, ports, member, this::end);
            instead.whenIncomplete = this::askDeferred;
            instead.start();
        }
    }

    private void end() {
        received = true;
        pulls.values().removeIf(pull -> pull.deferred);
        if (instead != null) {
            instead.stop();
        }
        whenReceived.run();
    }

    /** Whether enough members have given what they have, and no one that has left answers. */
    private boolean onlyDepartedAreSilent() {
        List<Pull> departed = pulls.values().stream()
                .filter(pull -> member.apply(pull.lastKnown.id()) == null)
                .toList();
        int membersLeft = pulls.size() - departed.size();
        return !departed.isEmpty()
                && departed.stream().allMatch(pull -> pull.deferred || pull.failures > 0)
                && successors.members().size() - membersLeft >= successors.needed();
    }
}
