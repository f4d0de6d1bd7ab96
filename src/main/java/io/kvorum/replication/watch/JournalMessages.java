package io.kvorum.replication.watch;

import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** The messages between a node that serves watches and a member's journal. */
public final class JournalMessages {
    private JournalMessages() {}

    /** A request to a journal. */
    public sealed interface Request {}

    /** A journal's response. Each type of response belongs to one type of request. */
    public sealed interface Answer {
        /** Gives each notice of a reserved key its voter list, or drops its digest if the function returns null. */
        default Answer withVoterLists(UnaryOperator<String> listOfKey) {
            return this;
        }
    }

    /**
     * A response, together with the journal that gave it.
     *
     * @param journal the random name of the member's journal. Positions are meaningful only within one journal
     * @param held while the member is receiving key ranges, the ranges that it serves, in the text form of
     *     {@link KeyRanges}; otherwise null
     */
    public record Reply(long journal, String held, Answer answer) {
        public Reply {

            Objects.requireNonNull(answer, "answer");
        }
    }

    /**
     * A member's state of a key, as of the position in the response.
     *
     * @param digest the digest of the member's durable record. Null if only a quorum read can tell what to show
     * @param isReserved whether the digest is that of a reserved record. It then counts only with a voter list, because
     *     a mere copy of such a record is no Paxos vote
     * @param voterList the list under which the member had a vote on the reserved key while it read the record. Null
     *     if it had none, and for plain keys
     * @param record the record that has the digest. Null unless a sweep has requested {@link Detail#RECORDS}
     */
    public record Notice(
            String key, long fingerprint, RecordDigest digest, boolean isReserved, String voterList, Record record) {
        public Notice {
            Objects.requireNonNull(key, "key");
        }

        /** Creates a notice without a digest. */
        public Notice(String key, long fingerprint) {
            this(key, fingerprint, null);
        }

        /** Creates a notice of a plain key. */
        public Notice(String key, long fingerprint, RecordDigest digest) {
            this(key, fingerprint, digest, false, null, null);
        }

        private Notice asVoteUnder(String listOrNull) {
            return listOrNull == null
                    ? new Notice(key, fingerprint)
                    : new Notice(key, fingerprint, digest, true, listOrNull, record);
        }
    }

    private static List<Notice> asVotes(List<Notice> notices, UnaryOperator<String> listOfKey) {
        return notices.stream()
                .map(notice -> notice.isReserved() ? notice.asVoteUnder(listOfKey.apply(notice.key())) : notice)
                .toList();
    }

    /**
     * A request to start or renew a node's subscriptions, and to report the journal's position.
     *
     * @param nowMillis the caller's time, which determines which values have expired
     */
    public record Subscribe(String node, List<KeyFilter> filters, long nowMillis) implements Request {
        public Subscribe {
            Objects.requireNonNull(node, "node");
            filters = List.copyOf(filters);
        }
    }

    /**
     * The response to {@link Subscribe}.
     *
     * @param lastChange the position of the last change that the caller's polls will deliver
     * @param subscriptions one for each filter, in the same order
     */
    public record Subscribed(long position, long lastChange, List<Renewed> subscriptions) implements Answer {
        public Subscribed {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /**
     * The state of one subscription.
     *
     * @param since stays the same as long as the subscription is uninterrupted
     * @param fingerprint the key's fingerprint if the filter is exact, which saves the sweep
     */
    public record Renewed(long since, long fingerprint) {}

    /**
     * A long poll for the changes after a position in a journal. It waits up to {@code waitMillis} for the first
     * change. A member with a different journal responds immediately, from where the caller's polls left off.
     */
    public record Poll(String node, long journal, long after, long waitMillis) implements Request {
        public Poll {
            Objects.requireNonNull(node, "node");
        }
    }

    /**
     * The response to {@link Poll}, as described by {@link io.kvorum.storage.journal.Journal.Page}.
     *
     * @param listSteps how far the member has got with a long listing, for which sweeps must wait; 0 if there is none.
     *     Its first listing sorts all its keys
     */
    public record Polled(List<Notice> notices, long position, long next, long droppedUpTo, long listSteps)
            implements Answer {
        public Polled {
            notices = List.copyOf(notices);
        }

        @Override
        public Polled withVoterLists(UnaryOperator<String> listOfKey) {
            return new Polled(asVotes(notices, listOfKey), position, next, droppedUpTo, listSteps);
        }
    }

    /** How much the notices of small records say. Each constant adds to the one before it. */
    public enum Detail {
        FINGERPRINTS,
        DIGESTS,
        RECORDS
    }

    /**
     * A request for the next keys of a prefix that have a value at the caller's time.
     *
     * @param after null for the first page
     */
    public record Sweep(String prefix, String after, long nowMillis, Detail detail) implements Request {
        public Sweep {
            Objects.requireNonNull(prefix, "prefix");
        }
    }

    /**
     * The response to {@link Sweep}.
     *
     * @param upTo how far the member has scanned; null if there are no more keys
     */
    public record Swept(List<Notice> notices, long position, String upTo) implements Answer {
        public Swept {
            notices = List.copyOf(notices);
        }

        @Override
        public Swept withVoterLists(UnaryOperator<String> listOfKey) {
            return new Swept(asVotes(notices, listOfKey), position, upTo);
        }
    }

    /** A position in one member's journal. */
    public record Position(long journal, long position) {}

    /**
     * A request for the keys that changed after the member's own position in {@code since}, or whose value expired
     * between the two times.
     */
    public record Replay(KeyFilter filter, List<Position> since, long endedAfterMillis, long nowMillis)
            implements Request {
        public Replay {
            Objects.requireNonNull(filter, "filter");
            since = List.copyOf(since);
        }
    }

    /**
     * The response to {@link Replay}.
     *
     * @param whole false if the journal cannot tell, in which case there are no keys
     */
    public record Replayed(boolean whole, List<String> keys) implements Answer {
        public static final Replayed GAP = new Replayed(false, List.of());

        public Replayed {
            keys = List.copyOf(keys);
        }
    }
}
