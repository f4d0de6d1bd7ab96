package io.kvorum.replication.list;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.HedgeDelay;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.list.ListCandidate.Subdirectory;
import io.kvorum.replication.list.ListTally.Merged;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.KnownVersions;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ListedValue;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.Packer;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Coordinates one page of a list. The members are asked repeatedly until the page is full or there are no more keys. A
 * single request may yield few entries, because keys that some replicas report can turn out to be deleted.
 *
 * <p>The cursor is the last key, and no state is kept between pages. A client can therefore request the next page from
 * another node, after restarts, and under another member list.
 *
 * <p>With a delimiter, each member sends only its first key of each subdirectory. If one of those keys has a value, the
 * subdirectory exists. If none has, nothing is proven, because stale keys hide the keys after them. Such a subdirectory
 * is scanned by a {@link KeyProbe}.
 *
 * <p>A backup's page is the same list, except that no value is read for a key on whose {@link KnownVersions known version} the replicas
 * agree.
 *
 * <p>A node that is still receiving counts only for the ranges that it holds. If a node fails or is slow, the rest are
 * asked until every key has R responses. A page is rebuilt if the members change meanwhile.
 */
final class ListCoordination {
    /** The maximum total size of a page's keys and values. A single entry may exceed it. */
    static final int MAX_BYTES = 1 << 20;

    /** The same for a backup. Each page costs a round of calls to the members, whatever its size. */
    private static final int MAX_BACKUP_BYTES = 4 << 20;

    /** So that {@link PageTurns} admits other lists beside a backup's page, also on a small heap. */
    private static final int BACKUP_PART_OF_READS = 48;

    private static final int MAX_KEYS = 10_000;
    /** The overhead of a key in transit, in addition to its text. */
    private static final long ENTRY_BYTES = 64;

    /** The grace period after the deadline, in which a call that timed out can still report a more specific failure. */
    private static final long LATE_MILLIS = 20;

    private final ListRequest request;
    private final ToIntFunction<QuorumSpec> required;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Cluster cluster;
    private final Shared shared;
    private final int limit;
    private final int maxBytes;
    private final KeyProbe probe;
    private final List<ListEntry> entries = new ArrayList<>();
    private final Promise<ListAnswer> answer = Promise.promise();
    private String after;
    private long bytes;
    private boolean incomplete;

    /** The state that all lists of one coordinator share. */
    record Shared(HedgeDelay hedgeDelay, PageTurns turns) {}

    /**
     * A list's access to the cluster.
     *
     * @param layout supplies the current layout
     * @param order the order in which a layout's members are asked
     * @param reader does a quorum read of a key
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
        this.maxBytes = request.known() == null
                ? MAX_BYTES
                : backupBytes(settings.readBytes().getAsLong());
        this.after = request.after();
        this.probe = new KeyProbe(cluster.layout(), this::ask, this::readByQuorum);
    }

    static int backupBytes(long readBytes) {
        return (int) Math.max(MAX_BYTES, Math.min(MAX_BACKUP_BYTES, readBytes / BACKUP_PART_OF_READS));
    }

    /**
     * The number of replicas per key that must respond. With blocking repair, a value that one read shows must not be
     * missing from the next, so a listed value must be on as many replicas as a read would repair it to.
     */
    private static int holders(int required, QuorumSpec spec, ReplicationSettings settings) {
        boolean blocking =
                settings.repair() == RepairMode.BLOCKING && QuorumSpec.isStrict(spec.n(), spec.w(), required);
        return blocking ? Math.max(required, spec.w()) : required;
    }

    Future<ListAnswer> start() {
        long expectedBytes = request.values() ? maxBytes : Math.min(maxBytes, 4 * ENTRY_BYTES * limit);
        return shared.turns().take(expectedBytes, request.deadlineNanos(), () -> {
            // The calls to the members end at the deadline, but a response that names a newer member list may still
            // have to wait until this node has learned that list.
            Scheduler.Cancellable alarm =
                    ports.scheduler().after(ports.millisUntil(request.deadlineNanos()) + LATE_MILLIS, this::expired);
            next();
            return answer.future().onComplete(ended -> alarm.cancel());
        });
    }

    /** Requests as many keys as still fit into the page. */
    private void next() {
        if (answer.future().isComplete()) {
            return;
        }
        Layout asOf = cluster.layout().get();
        KeysRequest keysRequest = new KeysRequest(
                request.prefix(),
                after,
                share(limit - entries.size(), asOf),
                maxBytes - bytes,
                request.directory(),
                request.values(),
                request.known());
        ask(keysRequest, asOf)
                .compose(this::read)
                .onSuccess(part -> {
                    // If the ring changed, the responses may come from nodes that are no longer replicas.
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

    private Future<ListTally.Part> ask(KeysRequest keysRequest, Layout asOf) {
        List<String> order = cluster.order().apply(asOf);
        ListFanOut asking = new ListFanOut(
                keysRequest, request.deadlineNanos(), asOf, order, required, settings, ports, shared.hedgeDelay());
        if (request.partial()) {
            asking.allowPartial(() -> incomplete = true);
        }
        return asking.start();
    }

    /**
     * The number of keys to request from each member. In a large cluster each node holds only a fraction of the keys,
     * so each is asked for a share that usually adds up to enough. That does not apply to directories, because each
     * node may hold a key of every subdirectory.
     */
    private int share(int wanted, Layout asOf) {
        int members = asOf.ring().nodes().size();
        int n = asOf.spec().n();
        return members <= n || request.directory() != null
                ? wanted
                : (int) Math.min(wanted, 4 + wanted * 5L * n / (4L * members));
    }

    /**
     * The entries that one part of the list contributes to the page.
     *
     * @param found the entry of each candidate; null for a key without a value, and for a subdirectory that has yet to
     *     be probed
     * @param last the key at which the entries end; null at the end of the whole list
     * @param fills whether the next key does not fit into the page
     */
    private record Found(List<ListCandidate> candidates, List<ListEntry> found, String last, boolean fills) {}

    /** Resolves as many candidates to entries as fit into the page. */
    private Future<Found> read(ListTally.Part part) {
        List<Future<ListEntry>> reads = new ArrayList<>();
        long room = maxBytes - bytes;
        String last = part.upTo() == null || isPastEnd(part.upTo()) ? null : part.upTo();
        boolean fills = false;
        List<ListCandidate> candidates = ListCandidate.of(part, request.directory());
        for (ListCandidate candidate : candidates) {
            if (isPastEnd(candidate.name())) {
                break;
            }
            ListEntry unchanged = unchangedOrNull(candidate);
            room -= size(candidate, request.values() && unchanged == null);
            fills = reads.size() + entries.size() == limit || (room < 0 && reads.size() + entries.size() > 0);
            if (fills) {
                last = reads.isEmpty()
                        ? after
                        : candidates.get(reads.size() - 1).name();
                break;
            }
            reads.add(unchanged != null ? Future.succeededFuture(unchanged) : entry(candidate));
        }
        Found found = new Found(candidates, new ArrayList<>(reads.size()), last, fills);
        return Future.all(reads).map(all -> {
            reads.forEach(read -> found.found().add(read.result()));
            return found;
        });
    }

    private boolean isPastEnd(String key) {
        return request.known() != null && request.known().endsBefore(key);
    }

    private ListEntry unchangedOrNull(ListCandidate candidate) {
        if (request.known() == null
                || !(candidate instanceof ListCandidate.Key key)
                || !key.merged().isAlike()) {
            return null;
        }
        ListedKey listed = key.merged().entry();
        long version = listed.version();
        return request.known().contains(version)
                ? new ListEntry(listed.key(), listed.values(), null, false, version, null)
                : null;
    }

    private static long size(ListCandidate candidate, boolean withValues) {
        long size = ENTRY_BYTES + candidate.name().length();
        if (withValues && candidate instanceof ListCandidate.Key key) {
            for (ListedValue value : key.merged().entry().values()) {
                size += value.bytes();
            }
        }
        return size;
    }

    private Future<ListEntry> entry(ListCandidate candidate) {
        return candidate instanceof ListCandidate.Key key ? entry(key.merged()) : entry((Subdirectory) candidate);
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
            return Future.succeededFuture(new ListEntry(key.key(), key.entry().values(), null));
        }
        // The replicas agree on the key, so the record of any one of them will do.
        return key.record() != null
                ? entryOf(key, key.record())
                : fetch(key).transform(fetched -> entryOf(key, fetched.result()));
    }

    /**
     * Makes an entry from the holder's record, or falls back to a quorum read if that record is not what was listed.
     *
     * @param record null if the holder could not supply it
     */
    private Future<ListEntry> entryOf(Merged key, Record record) {
        ListEntry entry = record == null
                ? null
                : ListEntry.of(
                        key.key(), record.versioned().shownAt(ports.clock().wallMillis()), true);
        return entry != null && saysTheSame(key.entry().values(), entry.values())
                ? Future.succeededFuture(withVersion(entry, record, key.entry()::dots))
                : readByQuorum(key.key());
    }

    /** Adds the version if a backup needs it. It covers the values as they were read, which may be later than they were listed. */
    private ListEntry withVersion(ListEntry entry, Record source, LongSupplier dots) {
        return request.known() == null
                ? entry
                : entry.withVersion(KnownVersions.versionOf(entry.key(), dots.getAsLong(), entry.values()), source);
    }

    /**
     * Fetches the key's record from its holder. Fails once the holder is suspected, since it can freeze right after
     * listing the key.
     */
    private Future<Record> fetch(Merged key) {
        if (key.holder().equals(settings.self())) {
            return ports.replicas().fetch(key.holder(), key.key(), null, request.deadlineNanos());
        }
        Promise<Record> fetched = Promise.promise();
        // This call shares its batcher with reads, so it must not stay in flight for as long as a list may take.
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

    /** Whether the values that were read are still the values that were listed. */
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

    /**
     * Runs a fallback if a partial list lacks a key's quorum. Such a list accepts one replica's state, and skips a key
     * with no replica left.
     */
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
                .map(read -> AnswerJson.isFound(read) ? entryOf(Record.of(key, read.versioned())) : null);
    }

    private ListEntry entryOf(Record read) {
        return withVersion(ListEntry.of(read.key(), read.versioned(), request.values()), read, () -> new Packer()
                .hashOfDots(read));
    }

    /**
     * Adds the entries from an index on. Probes run one at a time, so that after a failure the page still holds all
     * earlier entries.
     */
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
        // The list's prefix is longer than the subdirectory's name if the caller may read only part of the
        // subdirectory.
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
        bytes += ENTRY_BYTES + entry.key().length() + (entry.versioned() != null ? entry.valueBytes() : 0);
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

    /**
     * Returns the entries found so far as a short page, or fails if there are none. A lasting failure will hit the
     * start of the next page.
     */
    private void fail(Throwable failure) {
        if (entries.isEmpty()) {
            answer.tryFail(failure);
        } else {
            end();
        }
    }
}
