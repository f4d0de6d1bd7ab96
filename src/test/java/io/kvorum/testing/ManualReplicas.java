package io.kvorum.testing;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.KeysResponse;
import io.kvorum.replication.Minted;
import io.kvorum.replication.Replicas;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A mock of {@link Replicas} for coordinator tests. It records each call and leaves it pending until the test completes or fails it. A
 * node can also be stubbed to respond immediately, before the call returns.
 */
public final class ManualReplicas implements Replicas {
    private static final long START_MILLIS = 1_763_846_033_123L;

    private final List<Call<Record, Void>> stores = new ArrayList<>();
    private final List<Call<FetchArguments, Record>> fetches = new ArrayList<>();
    private final List<Call<WriteRequest, WriteAnswer>> forwards = new ArrayList<>();

    /** The nodes whose stores and fetches fail immediately, with the code of the failure. */
    private final Map<String, FailureCode> immediateFailures = new HashMap<>();

    /** The nodes whose fetches complete immediately, with the record that they return. */
    private final Map<String, Record> immediateRecords = new HashMap<>();

    /** The nodes that acknowledge stores immediately. */
    private final Set<String> immediateAcks = new TreeSet<>();

    private final Set<String> down = new TreeSet<>();

    /** The local fsync, which all new versions share. */
    private final Promise<Void> durable = Promise.promise();

    /** The stubbed result of {@link #mint}. Without one, each call creates a new version. */
    private Future<Minted> stubbedMint;

    private int mints;
    private final List<LookupArguments> lookups = new ArrayList<>();

    /** The result of a lookup of the local record. */
    private Lookup lookupResult = new Lookup(false, null, null, 0);

    /** The result of a lookup whose size limit is high enough for a large record. */
    private Future<Lookup> largeLookupResult = Future.succeededFuture(lookupResult);

    /** The arguments of a fetch: the key, and the coordinator's own copy, which is null if it supplied none. */
    public record FetchArguments(String key, DigestedRecord held) {}

    /** The arguments of a lookup of the local record. */
    public record LookupArguments(long maxBytes, boolean digested) {}

    /** A recorded call to a node, with the promise of its response. */
    public record Call<I, O>(String node, I payload, long deadlineNanos, Promise<O> promise) {}

    @Override
    public Future<Minted> mint(WriteRequest request) {
        mints++;
        if (stubbedMint != null) {
            return stubbedMint;
        }
        Dot dot = new Dot("self@1", mints);
        HybridTimestamp timestamp = HybridTimestamp.ofMillis(START_MILLIS + mints);
        Versioned written =
                Versioned.empty().write(dot, timestamp, VectorClock.empty(), request.value(), ConflictPolicy.LWW);
        return Future.succeededFuture(new Minted(Record.of(request.key(), written), timestamp, durable.future()));
    }

    @Override
    public Future<Void> store(String node, Record record, long deadlineNanos) {
        Call<Record, Void> call = new Call<>(node, record, deadlineNanos, Promise.promise());
        stores.add(call);
        if (immediateFailures.containsKey(node)) {
            call.promise().fail(failure(node, immediateFailures.get(node)));
        } else if (immediateAcks.contains(node)) {
            call.promise().complete();
        }
        return call.promise().future();
    }

    @Override
    public Future<Record> fetch(String node, String key, DigestedRecord held, long deadlineNanos) {
        Call<FetchArguments, Record> call =
                new Call<>(node, new FetchArguments(key, held), deadlineNanos, Promise.promise());
        fetches.add(call);
        if (immediateFailures.containsKey(node)) {
            call.promise().fail(failure(node, immediateFailures.get(node)));
        } else if (immediateRecords.containsKey(node)) {
            call.promise().complete(immediateRecords.get(node));
        }
        return call.promise().future();
    }

    @Override
    public Future<Lookup> lookup(String key, long maxBytes, boolean digested, long deadlineNanos) {
        lookups.add(new LookupArguments(maxBytes, digested));
        return lookupResult.omittedBytes() > 0 && lookupResult.omittedBytes() <= maxBytes
                ? largeLookupResult
                : Future.succeededFuture(lookupResult);
    }

    @Override
    public Future<KeysResponse> keys(String node, KeysRequest request, long deadlineNanos) {
        throw new AssertionError("Unexpected call: this mock does not support listing keys");
    }

    @Override
    public Future<Void> repair(String node, String key, long deadlineNanos) {
        throw new AssertionError("Unexpected repair: this mock never refuses an old record");
    }

    @Override
    public Future<WriteAnswer> forward(String node, WriteRequest request) {
        Call<WriteRequest, WriteAnswer> call = new Call<>(node, request, request.deadlineNanos(), Promise.promise());
        forwards.add(call);
        return call.promise().future();
    }

    @Override
    public boolean isUp(String node) {
        return !down.contains(node);
    }

    private static KvorumException failure(String node, FailureCode code) {
        return new KvorumException(code, node + " said " + code.code());
    }

    /** Marks the node as down. Any store or fetch that is still sent to it fails immediately. */
    public void markDown(String node) {
        down.add(node);
        immediateFailures.put(node, FailureCode.UNAVAILABLE);
    }

    /** Marks the node as up again. */
    public void markUp(String node) {
        down.remove(node);
        immediateFailures.remove(node);
    }

    /** Makes later stores and fetches at the node fail immediately. */
    public void failImmediately(String node, FailureCode code) {
        immediateFailures.put(node, code);
    }

    /** Makes the node acknowledge later stores immediately. */
    public void ackImmediately(String node) {
        immediateFailures.remove(node);
        immediateAcks.add(node);
    }

    /** Makes the node respond to later fetches immediately. A null record means that it does not have the key. */
    public void respondImmediately(String node, Record recordOrNull) {
        immediateFailures.remove(node);
        immediateRecords.put(node, recordOrNull);
    }

    /** Stubs the result of local lookups. */
    public void stubLookup(Lookup result) {
        lookupResult = result;
    }

    /** Stubs a large local record. A lookup gets the given result if its size limit allows, and otherwise only the record's length. */
    public void stubLargeLookup(long lineBytes, Future<Lookup> result) {
        lookupResult = new Lookup(false, null, null, lineBytes);
        largeLookupResult = result;
    }

    /** Stubs the result of later calls of {@link #mint}. */
    public void stubMint(Future<Minted> result) {
        stubbedMint = result;
    }

    /** Completes the local fsync of the new version. */
    public void completeLocalSync() {
        durable.complete();
    }

    /** Fails the local fsync of the new version. */
    public void failLocalSync(FailureCode code) {
        durable.fail(failure("self", code));
    }

    /** Acknowledges all pending stores at the node. */
    public void ack(String node) {
        for (Call<Record, Void> call : List.copyOf(stores)) {
            if (call.node().equals(node)) {
                call.promise().tryComplete();
            }
        }
    }

    /** Fails all pending stores at the node. */
    public void failStore(String node, FailureCode code) {
        for (Call<Record, Void> call : List.copyOf(stores)) {
            if (call.node().equals(node)) {
                call.promise().tryFail(failure(node, code));
            }
        }
    }

    /** Completes all pending fetches at the node. A null record means that it does not have the key. */
    public void completeFetch(String node, Record recordOrNull) {
        for (Call<FetchArguments, Record> call : List.copyOf(fetches)) {
            if (call.node().equals(node)) {
                call.promise().tryComplete(recordOrNull);
            }
        }
    }

    /** Fails all pending fetches at the node. */
    public void failFetch(String node, FailureCode code) {
        for (Call<FetchArguments, Record> call : List.copyOf(fetches)) {
            if (call.node().equals(node)) {
                call.promise().tryFail(failure(node, code));
            }
        }
    }

    /** Fails the most recent forwarded write. */
    public void failForward(FailureCode code) {
        Call<WriteRequest, WriteAnswer> last = forwards.get(forwards.size() - 1);
        last.promise().fail(failure(last.node(), code));
    }

    /** Completes the most recent forwarded write. */
    public void completeForward(WriteAnswer response) {
        forwards.get(forwards.size() - 1).promise().complete(response);
    }

    /** Returns the target node of each store, in call order. */
    public List<String> storedAt() {
        return stores.stream().map(Call::node).toList();
    }

    /** Returns the target node of each fetch, in call order. */
    public List<String> fetchedFrom() {
        return fetches.stream().map(Call::node).toList();
    }

    /** Returns the target node of each forwarded write, in call order. */
    public List<String> forwardedTo() {
        return forwards.stream().map(Call::node).toList();
    }

    /** Returns all stores, pending or completed. */
    public List<Call<Record, Void>> stores() {
        return stores;
    }

    /** Returns all fetches, pending or completed. */
    public List<Call<FetchArguments, Record>> fetches() {
        return fetches;
    }

    /** Returns all lookups of the local record. */
    public List<LookupArguments> lookups() {
        return lookups;
    }

    /** Returns the number of calls of {@link #mint}. */
    public int mints() {
        return mints;
    }
}
