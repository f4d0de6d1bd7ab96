package io.kvorum.bus;

import io.kvorum.bus.BusMessage.AboutKey;
import io.kvorum.bus.BusMessage.AboutKeys;
import io.kvorum.bus.BusMessage.AboutNode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.replication.repair.BucketDigests;
import io.kvorum.replication.watch.JournalMessages;
import io.kvorum.request.Abandonment;
import io.kvorum.storage.engine.Appended;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.KeyPage;
import io.kvorum.version.Attributes;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import java.util.List;
import java.util.function.Predicate;

/** What the storage verticle is asked, and what it answers. Each question is one of these itself. */
public sealed interface StorageMessages {
    /**
     * Mint a write; answered at once, before it is on disk.
     *
     * @param attributes what stands beside the value
     * @param expiry when the value ends, null when the client did not say
     */
    public record Write(
            String key, Value value, ContextToken context, Attributes attributes, Expiry expiry, Window window)
            implements StorageMessages, AboutKey<Appended> {
        /** A plain value, which lasts. */
        public Write(String key, Value value, ContextToken context) {
            this(key, value, context, Attributes.NONE, null, Window.ANY);
        }
    }

    /**
     * Write a value once more that ends at another time; answered as {@link Write}, with what is there when the value has been replaced.
     *
     * @param repeated the write that brought the value
     * @param context what was seen of the key with it
     */
    public record ChangeExpiry(
            String key, Value value, Attributes attributes, Dot repeated, ContextToken context, Expiry expiry)
            implements StorageMessages, AboutKey<Appended> {}

    /** A {@link Write} or {@link ChangeExpiry} that is refused if its caller has given up by the time the store gets to it. */
    public record UnlessAbandoned(AboutKey<Appended> write, Abandonment abandonment)
            implements StorageMessages, AboutKey<Appended> {
        @Override
        public String key() {
            return write.key();
        }
    }

    /**
     * Answered when the key's writes up to the sequence are on disk.
     *
     * @param sequence that {@link Write} was answered with
     */
    public record AwaitDurable(String key, long sequence) implements StorageMessages, AboutKey<Void> {}

    /** Mint a dot for a write that a round makes. */
    public record MintDot(String key) implements StorageMessages, AboutKey<Dot> {}

    /**
     * Take steps of rounds; answered when what they change is on disk.
     *
     * @param maxBytes steps are refused once the records in the votes before them are so long
     */
    public record TakeSteps(List<Step> steps, long maxBytes) implements StorageMessages, AboutKeys<List<Vote>> {}

    /** Merge records of other replicas; answered when they are on disk. */
    public record Merge(List<Record> records) implements StorageMessages, AboutKeys<MergeResults> {}

    /** Merge records that a node offers which has left: the old ones are refused. Answered as {@link Merge}. */
    public record MergeOfDeparted(List<Record> records) implements StorageMessages, AboutKeys<MergeResults> {}

    /** Merge records of key ranges that this node takes over; answered as {@link Merge}. */
    public record Receive(List<Record> records) implements StorageMessages, AboutKeys<MergeResults> {}

    /** One entry for each record merged: null, or why it was not. */
    public record MergeResults(List<KvorumException> failures) {}

    /**
     * Read this node's own state.
     *
     * @param maxBytes what the lines of the records that are looked at may have together; the first is looked at anyway
     */
    public record Fetch(List<Wanted> wanted, long maxBytes) implements StorageMessages, AboutKeys<Fetched> {
        /** Whatever this node has of a key. */
        public static Fetch of(String key) {
            return new Fetch(List.of(new Wanted(key, null)), Long.MAX_VALUE);
        }
    }

    /**
     * A key to read.
     *
     * @param held digest of what the asker holds of it, which need not be sent; null when it holds nothing
     */
    public record Wanted(String key, RecordDigest held) {}

    /** One entry for each key. */
    public record Fetched(List<Found> found) {}

    /**
     * What this node has of a key.
     *
     * @param record null when the node never heard of the key, holds the same as the asker, or put the record off
     * @param same whether it is what the asker holds
     * @param putOff whether there was no room to look at it
     */
    public record Found(Record record, boolean same, boolean putOff) {
        public static final Found NOTHING = new Found(null, false, false);
        public static final Found SAME = new Found(null, true, false);
        public static final Found PUT_OFF = new Found(null, false, true);

        /** The record, to be sent. */
        public static Found of(Record record) {
            return new Found(record, false, false);
        }
    }

    /**
     * Read this node's own state of a key.
     *
     * @param maxBytes a record whose line is longer stays where it is
     * @param digested whether its digest is wanted too
     */
    public record Look(String key, long maxBytes, boolean digested) implements StorageMessages, AboutKey<Looked> {}

    /**
     * What this node has of a key.
     *
     * @param record null when the node never heard of the key, or the record's line is too long
     * @param digest of the record, null where that is null or none was wanted
     * @param heldBack length of the record's line, when it is too long; else 0
     */
    public record Looked(Record record, RecordDigest digest, long heldBack) {}

    /** Write a snapshot if one is due; answered when that is done. */
    public record TakeSnapshot() implements StorageMessages, AboutNode<Void> {}

    /** Replace a file of cluster state in the data directory; answered when it is on disk. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, and never compared
    public record SaveFile(String name, byte[] content) implements StorageMessages, AboutNode<Void> {}

    /** Walk the records that have a promise; as {@link NextSlice}. */
    public record NextReserved(Predicate<String> wanted, boolean digested, String cursor)
            implements StorageMessages, AboutNode<Slice> {}

    /** Prepare the data directory for forms of this level; answered when builds that do not know it open it no more. */
    public record RaiseLevel(int level) implements StorageMessages, AboutNode<Void> {}

    /** It is on disk that this node lacks what recovery found lost; answered when the next start goes by that. */
    public record ForgetLoss() implements StorageMessages, AboutNode<Void> {}

    /** Mint under a new actor from now on. */
    public record RenewActor() implements StorageMessages, AboutNode<Void> {}

    /**
     * Walk the store.
     *
     * @param wanted the keys whose records are to be shown; of the first message of a walk only
     * @param deletedBefore only records that were written before are to be shown, in milliseconds since 1970, and of these only such
     *     as have no value or whose values have ended; 0 to show all; of the first message of a walk only
     * @param digested whether to add the records' digests
     * @param cursor of the slice before; null begins a walk
     */
    public record NextSlice(Predicate<String> wanted, long deletedBefore, boolean digested, String cursor)
            implements StorageMessages, AboutNode<Slice> {}

    /**
     * Look for records that nobody has to know of any more: see {@link io.kvorum.version.Versioned#neededUntilMillis}.
     *
     * @param untilMillis those that are needed until then at the latest, in milliseconds since 1970
     * @param cursor null at first, and then the cursor of the slice before
     */
    public record NextExpired(Expired kind, long untilMillis, Predicate<String> wanted, String cursor)
            implements StorageMessages, AboutNode<Slice> {}

    /**
     * Some encoded records of a walk.
     *
     * @param digests one for each line; empty where none were wanted
     * @param cursor asks for the next; null when this was the last
     * @param total records of all slices so far
     */
    public record Slice(List<byte[]> lines, List<RecordDigest> digests, String cursor, long total) {}

    /** List this node's keys that hold a value. */
    public record ListKeys(KeysRequest request) implements StorageMessages, AboutNode<KeyPage> {}

    /**
     * Ask what tells this node's records from those of another. Answered with 64 bits for each of the ring's sections, or with
     * nothing while they are made: each message is a part of that work.
     */
    public record GetDigests() implements StorageMessages, AboutNode<long[]> {}

    /** Begin or continue a scan for the digests of some buckets. */
    public record ScanBuckets(BucketDigests.Request request) implements StorageMessages, AboutNode<BucketDigests> {}

    /** See {@link io.kvorum.replication.watch.MemberJournal#answer}. */
    public record AskJournal(JournalMessages.Request request, long generation, long maxBytes)
            implements StorageMessages, AboutKeys<JournalMessages.Reply> {}

    /**
     * Remove the record of a key that other nodes keep, unless it has changed; answered with whether it was removed.
     *
     * @param digest of the record as it was last seen
     */
    public record Remove(String key, RecordDigest digest) implements StorageMessages, AboutKey<Boolean> {}

    /** Remove the record of a key that nobody has to know of any more, unless it has changed; answered as {@link Remove}. */
    public record Forget(String key, RecordDigest digest) implements StorageMessages, AboutKey<Boolean> {}

    /** Remove tombstones, or say whether they may be removed: answered as {@link PurgeRequest} says. */
    public record Purge(PurgeRequest request) implements StorageMessages, AboutKeys<List<Boolean>> {}

    /** Remove reserved keys, or say whether they may be removed: answered as {@link ReservedPurgeRequest} says. */
    public record PurgeReserved(ReservedPurgeRequest request) implements StorageMessages, AboutKeys<List<Boolean>> {}

    /** See {@link io.kvorum.replication.purge.ReservedRecords#dropExpiredValues}. */
    public record DropExpiredValues(Expired kind, long untilMillis, String cursor)
            implements StorageMessages, AboutNode<String> {}

    /** Ask for the number of the log's last group commit. */
    public record GetLastCommit() implements StorageMessages, AboutNode<Long> {}

    /** See {@link io.kvorum.storage.engine.Capacity#checkRoom}. */
    public record CheckRoom(List<String> downMembers) implements StorageMessages, AboutNode<List<String>> {}

    /** Ask how far this node has purged. */
    public record GetPurgeHorizon() implements StorageMessages, AboutNode<PurgeHorizon> {}

    /** Adopt another node's purge horizon as far as it reaches further. */
    public record InheritPurgeHorizon(PurgeHorizon horizon) implements StorageMessages, AboutNode<Void> {}

    /** See {@link io.kvorum.storage.engine.Metadata#setAside}. */
    public record SetAside(List<Record> records) implements StorageMessages, AboutNode<Void> {}

    /** Write a snapshot that has none of the records which were removed so far. */
    public record PersistRemovals() implements StorageMessages, AboutNode<Void> {}

    /** Ask how much there is. */
    public record GetStats() implements StorageMessages, AboutNode<Stats> {}

    /**
     * Figures of the storage.
     *
     * @param keys keys that hold a value
     */
    public record Stats(int keys) {}
}
