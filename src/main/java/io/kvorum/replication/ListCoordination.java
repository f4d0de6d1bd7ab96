package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.ListCandidate.Subdirectory;
import io.kvorum.replication.ListTally.Merged;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ListedValue;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * One page of a list under way. The members are asked again and again until the page is full or there are no more keys: one
 * question may yield little, for what seems to be there to some replicas may turn out to be deleted.
 *
 * <p>The cursor is the last key, and nothing is remembered from page to page. So the next one may be asked of another node, after
 * restarts, and under another member list.
 *
 * <p>With a delimiter, each member sends only its first key of each subdirectory. One such key with a value proves the subdirectory.
 * That none has a value proves nothing, because they hide the keys behind them: such a subdirectory is probed ({@link KeyProbe}).
 */
final class ListCoordination {
    /** What the keys and values of a page take together; one entry may take more. */
    static final int MAX_BYTES = 1 << 20;

    private static final int MAX_KEYS = 10_000;
    /** What a key takes on its way, beside its text. */
    private static final long ENTRY_BYTES = 64;

    /** A call that ends at the deadline knows better why the list failed, and gets this time to say so. */
    private static final long LATE_MILLIS = 20;

    private final ListRequest request;
    private final ToIntFunction<QuorumSpec> required;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Cluster cluster;
    private final Shared shared;
    private final int limit;
    private final KeyProbe probe;
    private final List<ListEntry> entries = new ArrayList<>();
    private final Promise<ListAnswer> answer = Promise.promise();
    private String after;
    private long bytes;
    private boolean incomplete;

    /** What all lists of one coordinator have in common. */
    record Shared(HedgeDelay hedgeDelay, PageTurns turns) {}

    /**
     * The cluster as a list sees it.
     *
     * @param layout the one in force
     * @param order in which its members are asked
     * @param reader reads a key under a quorum
     */
    record Cluster(
            Supplier<Layout> layout,
            Function<Layout, List<String>> order,
            Function<ReadRequest, Future<ReadAnswer>> reader) {}

    ListCoordination(
            ListRequest request, ReplicationSettings settings, ReplicationPorts ports, Cluster cluster, Shared shared) {
        this.request = request;
        ToIntFunction<QuorumSpec> r = Layout.required(request.options().get(RequestFields.R), QuorumSpec::r);
        this.required = spec -> holders(r.applyAsInt(spec), spec, settings);
        this.settings = settings;
        this.ports = ports;
        this.cluster = cluster;
        this.shared = shared;
        this.limit = Math.min(request.limit(), MAX_KEYS);
        this.after = request.after();
        this.probe = new KeyProbe(cluster.layout(), this::ask, this::readByQuorum);
    }

    /** A value that one read shows must not be missing in the next, so then as many must have it as a read would bring it to. */
    private static int holders(int required, QuorumSpec spec, ReplicationSettings settings) {
        boolean blocking =
                settings.repair() == RepairMode.BLOCKING && QuorumSpec.isStrict(spec.n(), spec.w(), required);
        return blocking ? Math.max(required, spec.w()) : required;
    }

    Future<ListAnswer> start() {
        long most = request.values() ? MAX_BYTES : Math.min(MAX_BYTES, 4 * ENTRY_BYTES * limit);
        return shared.turns().take(most, request.deadlineNanos(), () -> {
            // The members' calls end at the deadline, but what their answers tell of a later member list may still have
            // to be learnt.
            Scheduler.Cancellable alarm =
                    ports.scheduler().after(ports.millisUntil(request.deadlineNanos()) + LATE_MILLIS, this::expired);
            next();
            return answer.future().onComplete(ended -> alarm.cancel());
        });
    }

    /** Asks for what the page still has room for. */
    private void next() {
        if (answer.future().isComplete()) {
            return;
        }
        Layout asOf = cluster.layout().get();
        KeysRequest question = new KeysRequest(
                request.prefix(),
                after,
                share(limit - entries.size(), asOf),
                MAX_BYTES - bytes,
                request.directory(),
                request.values());
        ask(question, asOf)
                .compose(this::read)
                .onSuccess(part -> {
                    // Its answers may speak of replicas that are none any more.
                    if (cluster.layout().get().ring() == asOf.ring()) {
                        add(part, 0);
                    } else {
                        next();
                    }
                })
                .onFailure(failure -> {
                    if (cluster.layout().get().version() == asOf.version() || ports.isOver(request.deadlineNanos())) {
                        fail(failure);
                    } else {
                        next();
                    }
                });
    }

    private Future<ListTally.Part> ask(KeysRequest question, Layout asOf) {
        List<String> order = cluster.order().apply(asOf);
        ListFanOut asking = new ListFanOut(
                question, request.deadlineNanos(), asOf, order, required, settings, ports, shared.hedgeDelay());
        if (request.partial()) {
            asking.allowPartial(() -> incomplete = true);
        }
        return asking.start();
    }

    /**
     * In a large cluster each node holds few of the keys: so many that all together mostly hold enough. But each may hold a key of
     * every subdirectory.
     */
    private int share(int wanted, Layout asOf) {
        int members = asOf.ring().nodes().size();
        int n = asOf.spec().n();
        return members <= n || request.directory() != null
                ? wanted
                : (int) Math.min(wanted, 4 + wanted * 5L * n / (4L * members));
    }

    /**
     * Entries of the page.
     *
     * @param found for each candidate; null for a key without a value, and for a subdirectory that has yet to be probed
     * @param last where they end, if that is not the end of all; else null
     * @param fills whether the next key has no room in the page
     */
    private record Found(List<ListCandidate> candidates, List<ListEntry> found, String last, boolean fills) {}

    /** Gets as many entries as the page has room for. */
    private Future<Found> read(ListTally.Part part) {
        List<Future<ListEntry>> reads = new ArrayList<>();
        long room = MAX_BYTES - bytes;
        String last = part.upTo();
        boolean fills = false;
        List<ListCandidate> candidates = ListCandidate.of(part, request.directory());
        for (ListCandidate candidate : candidates) {
            room -= size(candidate);
            fills = reads.size() + entries.size() == limit || (room < 0 && reads.size() + entries.size() > 0);
            if (fills) {
                last = reads.isEmpty()
                        ? after
                        : candidates.get(reads.size() - 1).name();
                break;
            }
            reads.add(
                    candidate instanceof ListCandidate.Key key ? entry(key.merged()) : entry((Subdirectory) candidate));
        }
        Found found = new Found(candidates, new ArrayList<>(reads.size()), last, fills);
        return Future.all(reads).map(all -> {
            reads.forEach(read -> found.found().add(read.result()));
            return found;
        });
    }

    private long size(ListCandidate candidate) {
        long size = ENTRY_BYTES + candidate.name().length();
        if (request.values() && candidate instanceof ListCandidate.Key key) {
            for (ListedValue value : key.merged().said().values()) {
                size += value.bytes();
            }
        }
        return size;
    }

    private Future<ListEntry> entry(Subdirectory subdirectory) {
        Future<Boolean> hasKey =
                subdirectory.isCertain() ? Future.succeededFuture(true) : probe.anyOf(subdirectory.firstKeys());
        return hasKey.map(has -> has ? ListEntry.ofPrefix(subdirectory.name()) : null);
    }

    private Future<ListEntry> entry(Merged key) {
        if (!key.isAlike()) {
            return readByQuorum(key.key());
        }
        if (!request.values()) {
            return Future.succeededFuture(new ListEntry(key.key(), key.said().values(), null));
        }
        // The replicas agree on it, so one of them can tell for all what it is.
        return key.record() != null
                ? entryOf(key, key.record())
                : fetch(key).transform(fetched -> entryOf(key, fetched.result()));
    }

    /** @param record null when the holder could not show it */
    private Future<ListEntry> entryOf(Merged key, Record record) {
        ListEntry entry = record == null
                ? null
                : ListEntry.of(
                        key.key(), record.versioned().shownAt(ports.clock().wallMillis()), true);
        return entry != null && saysTheSame(key.said().values(), entry.values())
                ? Future.succeededFuture(entry)
                : readByQuorum(key.key());
    }

    /** Fails when the holder falls silent, which it can do right after it has listed the key. */
    private Future<Record> fetch(Merged key) {
        if (key.holder().equals(settings.self())) {
            return ports.replicas().fetch(key.holder(), key.key(), null, request.deadlineNanos());
        }
        Promise<Record> fetched = Promise.promise();
        // Reads share the lane of this call, so it must not stay in flight for as long as a list may take.
        ports.replicas()
                .fetch(key.holder(), key.key(), null, ports.nanosIn(settings.peerTimeoutMillis()))
                .onComplete(fetched::tryComplete, fetched::tryFail);
        failOnceSuspected(key.holder(), fetched);
        return fetched.future();
    }

    private void failOnceSuspected(String node, Promise<Record> fetched) {
        Scheduler.Cancellable check = ports.scheduler().after(settings.busy().silenceMillis() / 2, () -> {
            if (ports.replicas().suspects(node)) {
                fetched.tryFail("Node " + node + " is not responding");
            } else {
                failOnceSuspected(node, fetched);
            }
        });
        fetched.future().onComplete(ended -> check.cancel());
    }

    /** Whether what was read is still what was listed. */
    private static boolean saysTheSame(List<ListedValue> listed, List<ListedValue> read) {
        boolean isSame = listed.size() == read.size();
        for (int i = 0; isSame && i < listed.size(); i++) {
            isSame = listed.get(i).timestamp().equals(read.get(i).timestamp());
        }
        return isSame;
    }

    /** Yields null when the key has no value. */
    private Future<ListEntry> readByQuorum(String key) {
        return read(key, request.options().get(RequestFields.R))
                .recover(failure -> withoutQuorum(failure, () -> read(key, QuorumLevel.ONE)))
                .recover(failure -> withoutQuorum(failure, Future::succeededFuture));
    }

    /** A partial list takes what one replica has, and goes on without a key that has none left. */
    private Future<ListEntry> withoutQuorum(Throwable failure, Supplier<Future<ListEntry>> instead) {
        if (!request.partial()
                || !ReplicaFailures.is(failure, FailureCode.READ_QUORUM_UNAVAILABLE)
                || ports.isOver(request.deadlineNanos())) {
            return Future.failedFuture(failure);
        }
        incomplete = true;
        return instead.get();
    }

    private Future<ListEntry> read(String key, QuorumLevel r) {
        RequestOptions options = RequestOptions.NONE.with(RequestFields.R, r);
        return cluster.reader()
                .apply(new ReadRequest(key, options, request.deadlineNanos()))
                .map(read -> AnswerJson.isFound(read) ? ListEntry.of(key, read.versioned(), request.values()) : null);
    }

    /** Adds the entries from an index on. Probes run one at a time, so a failure leaves a page of all that came before. */
    private void add(Found part, int from) {
        for (int i = from; i < part.found().size(); i++) {
            ListEntry entry = part.found().get(i);
            if (entry != null) {
                add(entry);
            } else if (part.candidates().get(i) instanceof Subdirectory subdirectory) {
                int rest = i + 1;
                addIfNotEmpty(subdirectory.name(), () -> add(part, rest));
                return;
            }
        }
        after = part.last();
        boolean isFull = entries.size() == limit || (part.fills() && !entries.isEmpty());
        if (after == null || isFull) {
            end();
        } else {
            next();
        }
    }

    private void addIfNotEmpty(String subdirectory, Runnable then) {
        // The list's prefix is the longer one when the caller may read only a part of the subdirectory.
        String readable = subdirectory.length() > request.prefix().length() ? subdirectory : request.prefix();
        probe.anyWith(readable)
                .onSuccess(hasKey -> {
                    if (hasKey) {
                        add(ListEntry.ofPrefix(subdirectory));
                    }
                    then.run();
                })
                .onFailure(this::fail);
    }

    private void add(ListEntry entry) {
        entries.add(entry);
        bytes += ENTRY_BYTES + entry.key().length() + (request.values() ? entry.valueBytes() : 0);
        after = entry.key();
    }

    private void end() {
        boolean isLast = after == null || entries.isEmpty();
        answer.tryComplete(new ListAnswer(
                List.copyOf(entries),
                isLast ? null : entries.get(entries.size() - 1).key(),
                incomplete));
    }

    private void expired() {
        fail(new KvorumException(
                FailureCode.READ_QUORUM_UNAVAILABLE, "Timed out waiting for enough members to respond"));
    }

    /** What is there is a page too; the next one will meet the failure at its beginning if it lasts. */
    private void fail(Throwable failure) {
        if (entries.isEmpty()) {
            answer.tryFail(failure);
        } else {
            end();
        }
    }
}
