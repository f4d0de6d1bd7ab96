package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.Utf8;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.request.ListedValue;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.RingMembers;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** What each node holds; calls end at once, pages have {@link #PAGE} records. */
public final class InstantReplicas implements Replicas {
    private static final int PAGE = 100;

    public final Map<String, TreeMap<String, Record>> held = new TreeMap<>();
    private final String self;
    /** How a node answers instead of doing what it is told. */
    public final Map<String, FailureCode> failing = new HashMap<>();

    /** Nodes that never answer a list. */
    public final Set<String> hanging = new HashSet<>();

    /** The records that come with a page whose values are wanted. */
    public final Map<String, Record> sentWithPages = new HashMap<>();

    /** Nodes that were asked to list their keys, once for each time. */
    public int lists;

    /** While a node receives key ranges: the nodes among which it holds its keys. */
    public final Map<String, RingMembers> among = new HashMap<>();

    /** A page of keys ends after so many records without a value, as that of a real node does among values that have ended. */
    public int maxPassedOver = Integer.MAX_VALUE;

    /** Nodes that have no room for any record. */
    public final Set<String> full = new HashSet<>();

    public String refusing = "node2";
    public String refusedKey;
    public FailureCode refusal = FailureCode.TOO_LARGE;
    public Consumer<String> atEachFetch = key -> {};
    public Consumer<KeysRequest> atEachList = request -> {};
    public boolean gateClosed;
    private int digestsAsked;
    public int stillCounting;
    public boolean withoutDigests;

    /** @param self the node that asks */
    public InstantReplicas(String self, String... others) {
        this.self = self;
        held.put(self, new TreeMap<>());
        List.of(others).forEach(node -> held.put(node, new TreeMap<>()));
    }

    /** The record with the digest by which it is compared. */
    public static DigestedRecord held(Record record) {
        return new DigestedRecord(record, new RecordDigest(record.hashCode(), 0));
    }

    public void put(String node, Record record) {
        held.get(node).put(record.key(), record);
    }

    public Future<RecordWalk.Page> walk(Predicate<String> wanted, String cursor) {
        List<Record> left = List.copyOf(
                held.get(self).tailMap(cursor == null ? "" : cursor, false).values());
        List<Record> looked = left.subList(0, Math.min(left.size(), PAGE));
        List<DigestedRecord> page = looked.stream()
                .filter(record -> wanted == null || wanted.test(record.key()))
                .map(InstantReplicas::held)
                .toList();
        boolean isLast = looked.size() == left.size();
        return Future.succeededFuture(
                new RecordWalk.Page(page, isLast ? null : looked.get(PAGE - 1).key()));
    }

    private <T> Future<T> unlessFailing(String node, T answer) {
        return failing.containsKey(node)
                ? Future.failedFuture(new KvorumException(failing.get(node), node + " fails"))
                : Future.succeededFuture(answer);
    }

    @Override
    public Future<Lookup> lookup(String key, long maxBytes, boolean digested, long deadlineNanos) {
        Record record = held.get(self).get(key);
        RecordDigest digest = record == null ? null : new RecordDigest(record.hashCode(), 0);
        return Future.succeededFuture(gateClosed ? Lookup.UNKNOWN : new Lookup(true, record, digest, 0));
    }

    @Override
    public Future<Record> fetch(String node, String key, DigestedRecord own, long deadlineNanos) {
        atEachFetch.accept(key);
        return unlessFailing(node, held.get(node).get(key));
    }

    @Override
    public Future<Void> store(String node, Record record, long deadlineNanos) {
        if (node.equals(refusing) && record.key().equals(refusedKey)) {
            return Future.failedFuture(new KvorumException(refusal, node + " takes no such record"));
        }
        if (full.contains(node)) {
            return Future.failedFuture(new KvorumException(FailureCode.DISK_FULL, node + " is full"));
        }
        if (!failing.containsKey(node)) {
            Record before = held.get(node).get(record.key());
            put(node, before == null ? record : Versions.merged(before, record));
        }
        return unlessFailing(node, null);
    }

    /** As a {@link io.kvorum.replication.digest.DigestSource}. */
    public Future<long[]> digests(String node, Buckets buckets) {
        if (withoutDigests && !node.equals(self)) {
            return Future.failedFuture(new KvorumException(FailureCode.OVERLOADED, node + " has no time"));
        }
        digestsAsked++;
        if (digestsAsked <= stillCounting) {
            return Future.succeededFuture(null);
        }
        long[] digests = new long[buckets.count()];
        held.get(node).values().stream()
                .filter(record -> buckets.ranges().contains(record.key()))
                .forEach(record -> digests[buckets.at(KeyHash.hash(record.key()))] ^= record.hashCode());
        return unlessFailing(node, digests);
    }

    @Override
    public Future<KeysResponse> keys(String node, KeysRequest request, long deadlineNanos) {
        lists++;
        atEachList.accept(request);
        if (hanging.contains(node)) {
            return Promise.<KeysResponse>promise().future();
        }
        return unlessFailing(
                node,
                new KeysResponse(
                        page(node, request), among.get(node), null, request.withRecords() ? sentWithPages : Map.of()));
    }

    private ListedPage page(String node, KeysRequest request) {
        List<Record> behind = held.get(node).values().stream()
                .filter(record -> record.key().startsWith(request.prefix())
                        && (request.after() == null || Utf8.compare(record.key(), request.after()) > 0))
                .sorted((one, other) -> Utf8.compare(one.key(), other.key()))
                .toList();
        List<ListedKey> keys = new ArrayList<>();
        String done = subdirectoryOf(request.after(), request);
        String last = null;
        int passedOver = 0;
        for (Record record : behind) {
            if (done != null && record.key().startsWith(done)) {
                continue;
            }
            boolean hasValue = !record.versioned().values().isEmpty();
            if ((hasValue && keys.size() == request.maxKeys()) || passedOver == maxPassedOver) {
                return new ListedPage(keys, last);
            }
            if (hasValue) {
                keys.add(listed(record));
                done = subdirectoryOf(record.key(), request);
            } else {
                passedOver++;
            }
            last = record.key();
        }
        return new ListedPage(keys, null);
    }

    private static String subdirectoryOf(String key, KeysRequest request) {
        return key == null || request.directory() == null
                ? null
                : request.directory().subdirectoryOf(key);
    }

    public static ListedKey listed(Record record) {
        return new ListedKey(
                record.key(),
                record.versioned().hashCode(),
                record.versioned().values().stream()
                        .map(sibling -> new ListedValue(
                                sibling.timestamp(),
                                sibling.value().bytes().length,
                                sibling.value().contentType(),
                                sibling.expiresMillis()))
                        .toList());
    }

    @Override
    public boolean isUp(String node) {
        return failing.get(node) != FailureCode.UNAVAILABLE;
    }

    @Override
    public Future<Minted> mint(WriteRequest request) {
        throw new AssertionError("nobody writes here");
    }

    @Override
    public Future<Void> repair(String node, String key, long deadlineNanos) {
        throw new AssertionError("no replica refuses an old record here");
    }

    @Override
    public Future<WriteAnswer> forward(String node, WriteRequest request) {
        throw new AssertionError("nobody writes here");
    }
}
