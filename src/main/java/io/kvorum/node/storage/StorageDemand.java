package io.kvorum.node.storage;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Proposal;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.watch.JournalMessages;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import java.util.List;
import java.util.stream.Stream;

/**
 * The resources that a request needs from a disk store, by which {@link StorageQueue} orders and limits requests.
 *
 * @param keys the distinct keys whose records the request reads. Empty for a scan, which does its own prefetching
 * @param bytes the heap that the request holds while it waits
 */
record StorageDemand(List<String> keys, long bytes) {

    /**
     * The demand of a request that reads no record. Such a request is never refused, because it may concern a write
     * that is already in the log.
     */
    static final StorageDemand NONE = new StorageDemand(List.of(), 0);

    private static final int MESSAGE_BYTES = 512;
    private static final int KEY_BYTES = 128;

    static StorageDemand of(BusMessage<?> message) {
        if (message instanceof StorageMessages.AwaitDurable || message instanceof StorageMessages.MintDot) {
            return NONE;
        } else if (message instanceof StorageMessages.UnlessAbandoned guarded) {
            return of(guarded.write());
        } else if (message instanceof StorageMessages.Write write) {
            return ofKey(write.key(), write.value());
        } else if (message instanceof StorageMessages.ChangeExpiry change) {
            return ofKey(change.key(), change.value());
        } else if (message instanceof BusMessage.AboutKey<?> about) {
            return ofKey(about.key(), null);
        } else if (message instanceof BusMessage.AboutKeys<?> about) {
            return ofSeveral(about);
        }
        boolean scans = message instanceof StorageMessages.ListKeys
                || message instanceof StorageMessages.FetchAdjacent
                || message instanceof StorageMessages.GetRangeDigests
                || message instanceof StorageMessages.ScanBuckets
                || message instanceof StorageMessages.NextExpired
                || message instanceof StorageMessages.DropExpiredValues;
        // StoreWalks limits the other scans.
        return scans ? ofKeys(Stream.empty(), 0) : NONE;
    }

    private static StorageDemand ofSeveral(BusMessage.AboutKeys<?> message) {
        if (message instanceof StorageMessages.Fetch fetch) {
            return ofKeys(fetch.wanted().stream().map(StorageMessages.Wanted::key), 0);
        } else if (message instanceof StorageMessages.Merge merge) {
            return ofRecords(merge.records());
        } else if (message instanceof StorageMessages.MergeOfDeparted merge) {
            return ofRecords(merge.records());
        } else if (message instanceof StorageMessages.Receive receive) {
            return ofRecords(receive.records());
        } else if (message instanceof StorageMessages.StoreVotes votes) {
            return ofKeys(
                    votes.messages().stream().map(PaxosMessage::key),
                    length(votes.messages().stream()
                            .filter(Proposal.class::isInstance)
                            .map(paxos -> ((Proposal) paxos).record())));
        } else if (message instanceof StorageMessages.Purge purge) {
            return ofKeys(purge.request().tombstones().stream().map(PurgeRequest.Tombstone::key), 0);
        } else if (message instanceof StorageMessages.PurgeReserved purge) {
            return ofKeys(purge.request().keys().stream(), 0);
        } else if (message instanceof StorageMessages.AskJournal ask) {
            return ofKeys(filters(ask.request()).filter(KeyFilter::exact).map(KeyFilter::prefix), 0);
        }
        throw new IllegalArgumentException(
                "Unknown storage message type " + message.getClass().getName() + ". Report this as a bug");
    }

    private static Stream<KeyFilter> filters(JournalMessages.Request request) {
        if (request instanceof JournalMessages.Subscribe subscribe) {
            return subscribe.filters().stream();
        }
        return request instanceof JournalMessages.Replay replay ? Stream.of(replay.filter()) : Stream.empty();
    }

    private static StorageDemand ofKey(String key, Value valueOrNull) {
        long valueBytes = valueOrNull == null ? 0 : valueOrNull.bytes().length;
        return new StorageDemand(List.of(key), MESSAGE_BYTES + KEY_BYTES + valueBytes);
    }

    private static StorageDemand ofRecords(List<Record> records) {
        return ofKeys(records.stream().map(Record::key), length(records.stream()));
    }

    private static long length(Stream<Record> records) {
        return records.mapToLong(record -> record.line().length).sum();
    }

    private static StorageDemand ofKeys(Stream<String> keys, long payloadBytes) {
        List<String> distinct = keys.distinct().toList();
        return new StorageDemand(distinct, MESSAGE_BYTES + (long) KEY_BYTES * distinct.size() + payloadBytes);
    }
}
