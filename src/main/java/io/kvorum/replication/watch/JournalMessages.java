package io.kvorum.replication.watch;

import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.RecordDigest;
import java.util.List;
import java.util.Objects;

/** What a node that serves watches asks a member's journal, and the answers. Their components are also their form on the wire. */
public final class JournalMessages {
    private JournalMessages() {}

    /** A question to a journal. */
    public sealed interface Request {}

    /** What a journal answers; each kind belongs to one kind of request. */
    public sealed interface Answer {}

    /**
     * An answer, and who gives it.
     *
     * @param journal the random name of the member's journal; positions mean something only with it
     * @param held while the member receives key ranges, those that it answers reads of, as {@link KeyRanges} writes them; else null
     */
    public record Reply(long journal, String held, Answer answer) {
        public Reply {

            Objects.requireNonNull(answer, "answer");
        }
    }

    /**
     * What a member holds of a key at the position of the answer.
     *
     * @param digest of its durable record; null when only a quorum read can tell what to show, and from builds before 0.5.0
     */
    public record Notice(String key, long fingerprint, RecordDigest digest) {
        public Notice {
            Objects.requireNonNull(key, "key");
        }

        /** Without a digest. */
        public Notice(String key, long fingerprint) {
            this(key, fingerprint, null);
        }
    }

    /**
     * Begin or renew this node's subscriptions, and tell the position.
     *
     * @param nowMillis the asker's time, by which values have ended
     */
    public record Subscribe(String node, List<KeyFilter> filters, long nowMillis) implements Request {
        public Subscribe {
            Objects.requireNonNull(node, "node");
            filters = List.copyOf(filters);
        }
    }

    /**
     * The answer to {@link Subscribe}.
     *
     * @param lastChange the position of the last change that the asker's polls bring
     * @param subscriptions one for each filter, in their order
     */
    public record Subscribed(long position, long lastChange, List<Renewed> subscriptions) implements Answer {
        public Subscribed {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /**
     * One subscription.
     *
     * @param since stays the same while the subscription lasts without a break
     * @param fingerprint of the key, if the filter is exact; that saves the sweep
     */
    public record Renewed(long since, long fingerprint) {}

    /**
     * What changed behind this position of this journal? Waits so long for the first change. A member with another journal answers at once,
     * from where the asker's polls left off.
     */
    public record Poll(String node, long journal, long after, long waitMillis) implements Request {
        public Poll {
            Objects.requireNonNull(node, "node");
        }
    }

    /** The answer to {@link Poll}, as {@link io.kvorum.storage.journal.Journal.Page} describes it. */
    public record Polled(List<Notice> notices, long position, long next, long droppedUpTo) implements Answer {
        public Polled {
            notices = List.copyOf(notices);
        }
    }

    /**
     * The next keys of a prefix that have a value at the asker's time.
     *
     * @param after null for the first page
     */
    public record Sweep(String prefix, String after, long nowMillis) implements Request {
        public Sweep {
            Objects.requireNonNull(prefix, "prefix");
        }
    }

    /**
     * The answer to {@link Sweep}.
     *
     * @param upTo how far the member has looked; null when there are no more keys
     */
    public record Swept(List<Notice> notices, long position, String upTo) implements Answer {
        public Swept {
            notices = List.copyOf(notices);
        }
    }

    /** A place in one member's journal. */
    public record Position(long journal, long position) {}

    /** Which keys changed since the member's own one among these positions, or have a value that ended between these times? */
    public record Replay(KeyFilter filter, List<Position> since, long endedAfterMillis, long nowMillis)
            implements Request {
        public Replay {
            Objects.requireNonNull(filter, "filter");
            since = List.copyOf(since);
        }
    }

    /**
     * The answer to {@link Replay}.
     *
     * @param whole false when the journal cannot tell; then there are no keys
     */
    public record Replayed(boolean whole, List<String> keys) implements Answer {
        public static final Replayed GAP = new Replayed(false, List.of());

        public Replayed {
            keys = List.copyOf(keys);
        }
    }
}
