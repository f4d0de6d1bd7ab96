package io.kvorum.sim.cluster;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.check.History;
import io.kvorum.check.Registers;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.peer.Wire;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.RepairMode;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.sim.clients.SimProxy;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.sim.runtime.SimNetwork;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.Rings;
import io.kvorum.version.Attribute;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A simulated cluster: its {@link SimNode}s, their network and virtual time, and the {@link History} of client operations. A test creates
 * one, starts its nodes, advances {@link #time()}, and finally verifies {@link #history()}.
 *
 * <p>The cluster observes all messages, to trace them, count coverage and check invariants. It also knows facts that no node does, such as
 * which disks were lost, from which checkers decide whether a guarantee applies to a request.
 */
public final class SimCluster implements SimWire.WireSpy {
    private static final byte[] RECORD_PREFIX = "{\"key\":".getBytes(StandardCharsets.US_ASCII);

    private static final int MAX_LOGGED_CHARS = 700;

    private final SimSettings settings;
    private final SimTime time;
    private final Coverage coverage = new Coverage();
    private final SimNetwork network;
    private final WriteOverlaps overlaps;
    private final History history;
    private final ResourceLimitChecker limitChecker = new ResourceLimitChecker(this);
    private final LostVotes lostVotes = new LostVotes(this);
    private final LostDisks lostDisks = new LostDisks(this);
    private final FutureBuildWriter futureBuildWriter;
    /** The global view of moves, or null if the run does not track them. */
    private final MoveHistory moves;

    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<String, SimNode> byId = new HashMap<>();
    private final Map<String, SimNode> byAddress = new HashMap<>();
    /** The first write seen with each dot. All later records must agree with it. */
    private final Map<Dot, Written> writesByDot = new HashMap<>();
    /** The nodes whose removal was requested, whether or not it succeeded. */
    private final Set<String> leaveRequested = new TreeSet<>();
    /** The founders whose removal was acknowledged, and that must stay out. Spare nodes are exempt, because they rejoin on restart. */
    private final Set<String> removed = new TreeSet<>();
    /** The nodes whose disk was lost or rolled back, and that have not yet learned so from a peer. */
    private final Set<String> undetectedLosses = new TreeSet<>();
    /** Those of {@link #undetectedLosses} that a peer may wrongly vouch for, because it has not seen them since their files were copied. */
    private final Set<String> vouchedFor = new TreeSet<>();
    /** Whether too many disks were lost at once for reliable detection. It is cleared when all those losses have been detected. */
    private boolean tooManyLosses;

    /** The number of calls delivered to each path. */
    private final Map<String, Long> calls = new HashMap<>();

    private final List<Consumer<String>> reservedPurgeListeners = new ArrayList<>();
    private BiConsumer<Wire.Call, Wire.Reply> replyListener = (call, reply) -> {};
    private BiConsumer<SimNode, BusMessage<?>> busListener = (node, message) -> {};
    private long lastLossNanos = -1;
    /** The transfer cursors seen so far, to recognize retried pages. */
    private final Set<String> requestedCursors = new HashSet<>();
    /** Another cluster that wrong addresses can reach; null if there is none. */
    private SimCluster neighbour;

    /** Whether the run injects no faults, so that requests must not fail. */
    private boolean isFaultFree;

    private Tuning tuning = Tuning.NONE;
    private SimProxy proxy;
    private long tickMillis = NodeTimers.DEFAULT.tickMillis();
    /** Receives the event log, or is null if logging is off. */
    private final Consumer<String> log;

    /** The write that a dot identifies. The value is null for a tombstone. */
    private record Written(String key, Value value, Attributes attributes) {}

    /**
     * Creates a cluster whose nodes have not been started.
     *
     * @param builds the initial build of each node, including the spares
     * @param log receives the event log; null disables logging
     */
    public SimCluster(SimSettings settings, List<SimBuild> builds, long seed, Consumer<String> log) {
        this(settings, new JsonObject(), builds, seed, log);
    }

    /** Creates a cluster with extra configuration, which overrides the settings on every node. */
    public SimCluster(
            SimSettings settings, JsonObject extraConfig, List<SimBuild> builds, long seed, Consumer<String> log) {
        this(settings, extraConfig, builds, false, seed, log);
    }

    /** Creates a cluster that optionally tracks moves, as the checkers require if an operator changes the layout. */
    public SimCluster(
            SimSettings settings,
            JsonObject extraConfig,
            List<SimBuild> builds,
            boolean moves,
            long seed,
            Consumer<String> log) {
        this(settings, extraConfig, builds, moves, new SimTime(), seed, log);
    }

    private SimCluster(
            SimSettings settings,
            JsonObject extraConfig,
            List<SimBuild> builds,
            boolean moves,
            SimTime time,
            long seed,
            Consumer<String> log) {
        this.time = time;
        this.overlaps = new WriteOverlaps(time, settings.policy());
        this.settings = settings;
        this.moves = moves ? new MoveHistory(this) : null;
        this.log = log;
        this.network = new SimNetwork(time, new Random(seed + 1), coverage);
        this.history = new History(
                        settings.policy(),
                        checkedQuorum().n(),
                        settings.repair() == RepairMode.BLOCKING
                                ? checkedQuorum().w()
                                : 0)
                .ofEnding(new History.Ends(
                        checkedQuorum().w(), 3 * SimSettings.MAX_SKEW_MILLIS, new SimClock(time)::wallMillis));
        this.futureBuildWriter = new FutureBuildWriter(this, new Random(seed + 4));
        KvorumConfig defaults = KvorumConfig.defaults();
        for (int i = 0; i < settings.nodes() + settings.spare(); i++) {
            KvorumConfig config = defaults.with(settings.config(i).mergeIn(extraConfig, true));
            SimNode node = new SimNode(this, SimSettings.id(i), builds.get(i), config, new Random(seed + 100 + i));
            nodes.add(node);
            byId.put(node.id(), node);
            byAddress.put(SimSettings.address(node.id()), node);
        }
        limitChecker.checkPeriodically();
    }

    /** Adds a cluster with the same name and node ids to the network. Its nodes still need addresses of their own. */
    public SimCluster addNeighbour(long seed) {
        List<SimBuild> builds = nodes.stream().map(SimNode::build).toList();
        neighbour = new SimCluster(
                settings,
                new JsonObject(),
                builds,
                false,
                time,
                seed,
                log == null ? null : line -> log.accept("neighbour " + line));
        neighbour.neighbour = this;
        return neighbour;
    }

    public SimSettings settings() {
        return settings;
    }

    private void countScans(Wire.Call call) {
        if (call.path().equals("/internal/bucket-digests")) {
            coverage.count("sections split");
        } else if (call.path().equals("/internal/transfer-digests")) {
            coverage.count("transfer compared buckets");
        } else if (call.path().equals("/internal/reserved")) {
            coverage.count("page of reserved keys asked");
        } else if (call.path().equals("/internal/transfer")) {
            String cursor = TransferCodec.decodeRequest(call.body().getBytes()).cursor();
            if (cursor != null && !requestedCursors.add(cursor)) {
                coverage.count("transfer page repeated");
            }
        } else if (call.path().equals("/internal/purge") && isEarly(call.body().toString())) {
            coverage.count("tombstones purged early");
        }
    }

    private boolean isEarly(String tombstones) {
        // Leave a quarter of the retention period as a margin for clock skew.
        long due = new SimClock(time).wallMillis() - settings.keepSeconds() * 1_000L * 3 / 4;
        return tombstones.lines().anyMatch(line -> new JsonObject(line).getLong("millis") > due);
    }

    public Tuning tuning() {
        return tuning;
    }

    /** Lets the writes with ids that need a round pass through this proxy. */
    public void putBehind(SimProxy repeating) {
        proxy = repeating;
    }

    /** Null unless clients reach the nodes through a proxy. */
    public SimProxy proxy() {
        return proxy;
    }

    /** Sets the tuning, which each node picks up at its next start. */
    public void tune(Tuning newTuning) {
        tuning = newTuning;
    }

    /**
     * Sets the tick interval of nodes that start from now on. Each tick pings all peers, which dominates the cost of a large idle cluster.
     */
    public void setTickMillis(long millis) {
        tickMillis = millis;
    }

    NodeTimers withTick(NodeTimers base) {
        return new NodeTimers(
                tickMillis,
                base.farewellMillis(),
                base.peerStartupWaitMillis(),
                base.warmUpMillis(),
                base.applicationStopMillis());
    }

    public SimTime time() {
        return time;
    }

    public Coverage coverage() {
        return coverage;
    }

    public SimNetwork network() {
        return network;
    }

    public History history() {
        return history;
    }

    public LostVotes lostVotes() {
        return lostVotes;
    }

    public FutureBuildWriter futureBuildWriter() {
        return futureBuildWriter;
    }

    /** Returns the global view of moves, or null if the run does not track them. */
    public MoveHistory moves() {
        return moves;
    }

    /**
     * Returns the N, W and R that the history is checked against. Runs with moves use fixed values: all their layouts have W + R > N, and
     * therefore give the same guarantees.
     */
    public QuorumSpec checkedQuorum() {
        return moves == null ? settings.spec() : Rings.DEFAULT_QUORUM;
    }

    /** Returns the current N, W and R, followed by those of a move in progress if it sets any. */
    public List<QuorumSpec> quorums() {
        return moves == null ? List.of(settings.spec()) : moves.quorums();
    }

    /** Declares the run fault-free, so that a failed request is a violation from now on. */
    public void expectNoFailure() {
        isFaultFree = true;
    }

    public boolean isFaultFree() {
        return isFaultFree;
    }

    public WriteOverlaps overlaps() {
        return overlaps;
    }

    /** Whether clients send requests to the node. In runs with moves, they use only nodes that have found their cluster. */
    boolean isClientTarget(SimNode node) {
        return moves == null || moves.serves(node);
    }

    /** Picks a random node for a client's request. The node may be down. */
    public SimNode randomTarget(Random random) {
        List<SimNode> targets = nodes.stream().filter(this::isClientTarget).toList();
        return targets.isEmpty() ? nodes.get(0) : targets.get(random.nextInt(targets.size()));
    }

    /** Returns the running nodes that clients send requests to. */
    public List<SimNode> running() {
        return nodes.stream()
                .filter(node -> node.isRunning() && isClientTarget(node))
                .toList();
    }

    /** Whether every node that runs knows that all members hold only the keys that they replicate. */
    public boolean haveAllCleanedUp() {
        return running().stream()
                .allMatch(node -> node.isUp()
                        && !node.process().topology().layout().isMoving()
                        && node.process().coordinator().formerReplicas().haveAllCleanedUp());
    }

    /** Returns all nodes, including spares that have not joined. */
    public List<SimNode> nodes() {
        return nodes;
    }

    public SimNode node(String id) {
        return byId.get(id);
    }

    /** Moves the node to a new address, and frees its old one. */
    public void changeAddress(SimNode node, String address) {
        byAddress.values().remove(node);
        byAddress.put(address, node);
    }

    /** Returns the node at an address in this cluster or its neighbour, or null if there is none. */
    public SimNode nodeAt(String address) {
        return byAddress.getOrDefault(address, neighbour == null ? null : neighbour.byAddress.get(address));
    }

    /** Returns the key's replicas under a topology, in preference order. */
    public List<SimNode> replicas(Topology topology, String key) {
        return Layout.of(topology, settings.spec(), settings.vnodes()).ring().replicas(key).nodes().stream()
                .map(this::node)
                .toList();
    }

    /**
     * Whether the node knows every topology change that any running node knows. Comparing epochs is not enough, because both sides of a
     * partition may have made a change.
     */
    public boolean hasLatestTopology(SimNode node) {
        SimProcess process = node.process();
        if (process == null || process.topology() == null) {
            return false;
        }
        for (SimNode other : nodes) {
            Topology known = other.process() == null ? null : other.process().topology();
            if (known != null
                    && !known.equals(process.topology())
                    && isOutdated(process.topology(), process.topology().merge(known))) {
                coverage.count("coordinated by an old member list");
                return false;
            }
        }
        return true;
    }

    /** Missing a move does not make a topology outdated, because its quorums must still overlap with those of the other nodes. */
    private boolean isOutdated(Topology own, Topology newest) {
        return moves == null ? !newest.equals(own) : moves.lacksUnelectedChange(own, newest);
    }

    /** Counts the nodes that all running members regard as members, excluding those whose removal was requested. */
    public int agreedMemberCount() {
        Set<String> members = new TreeSet<>(nodes.stream().map(SimNode::id).toList());
        for (SimNode node : nodes) {
            SimProcess process = node.process();
            if (process != null
                    && process.topology() != null
                    && process.topology().isMember(node.id())) {
                members.retainAll(process.topology().memberIds());
            }
        }
        members.removeAll(leaveRequested);
        return members.size();
    }

    /** Records that the node's removal was requested. It may take effect at any later time. */
    public void recordLeaveRequest(String id) {
        leaveRequested.add(id);
        lostVotes.recordLeaveRequest();
    }

    public boolean wasLeaveRequested() {
        return !leaveRequested.isEmpty();
    }

    /** Records that the node's removal was acknowledged. */
    public void recordRemoval(String id) {
        coverage.count("node let go");
        if (nodes.indexOf(node(id)) < settings.nodes()) {
            removed.add(id);
        }
    }

    /** Stops counting departed nodes as holders of writes once all members have their ranges. The operator may then wipe them. */
    private void recordHandovers() {
        SimProcess newest = running().stream()
                .map(SimNode::process)
                .filter(process -> process != null && process.topology() != null)
                .max(Comparator.comparingLong(process -> process.topology().epoch()))
                .orElse(null);
        if (newest != null && newest.topology().settledAt() >= newest.topology().lastChange()) {
            for (String departed : newest.topology().departed()) {
                history.keys().forEach(key -> history.handedOver(key, departed, newest.replicasOf(key)));
            }
        }
    }

    /** Records that a node lost data. Its disk may have held the only record of a removal, so earlier removals are no longer checked. */
    void recordDiskLoss(String id, boolean undetectable) {
        recordHandovers();
        history.lostDisk(id, undetectable ? History.NOTHING : checkedQuorum().w());
        lostVotes.recordDiskLoss(id);
        lostDisks.recordLoss(node(id));
        lastLossNanos = time.nowNanos();
        removed.clear();
        vouchedFor.remove(id);
        if (!undetectable) {
            undetectedLosses.add(id);
            updateTooManyLosses();
        }
    }

    /**
     * Records that a disk was rolled back, and finds the losses that may now go undetected. A peer that has been down since the files were
     * copied sees nothing wrong with them, and the restored node has itself forgotten what it learned about others.
     */
    void recordRestore() {
        for (String id : undetectedLosses) {
            if (nodes.stream().anyMatch(other -> mayVouch(other, id))) {
                vouchedFor.add(id);
            }
        }
    }

    /** Whether the node's next incarnation would be consistent with what the witness remembers of it. */
    private boolean mayVouch(SimNode witness, String id) {
        Incarnations incarnations = node(id).incarnationsOnDisk();
        Incarnations theirs = witness.incarnationsOnDisk();
        String known = theirs == null ? null : theirs.knownText(id);
        if (incarnations == null || known == null) {
            return false;
        }
        Incarnations next = incarnations.startedAgain(() -> 0);
        return next.own().follows(Incarnation.parse(known)) && !next.isBehind(Incarnation.parse(known));
    }

    /** Records that the node was excluded. It then counts as a lost disk for the writes that no majority has acknowledged. */
    void recordExclusion(String id) {
        history.lostDisk(id, checkedQuorum().majority());
    }

    /** Records that the node has learned from a peer that it lost data. */
    void recordLossDetected(String id) {
        undetectedLosses.remove(id);
        tooManyLosses &= !undetectedLosses.isEmpty();
        vouchedFor.remove(id);
    }

    /** Notes if so many losses are undetected that the affected nodes can confirm each other as new; see {@code IncarnationMonitor}. */
    private void updateTooManyLosses() {
        int w = checkedQuorum().w();
        long others = nodes.stream()
                        .filter(SimNode::isRunning)
                        .map(node -> node.process().topology())
                        .filter(topology ->
                                topology != null && topology.members().size() > 1)
                        .mapToInt(topology -> topology.members().size())
                        .min()
                        .orElse(settings.nodes())
                - 1L;
        long witnesses = Math.min(others, Math.max(1, Math.max(w - 1, others - (w - 1))));
        // The flag is sticky: a node that learns of its own loss still remembers nothing about the others.
        tooManyLosses |= undetectedLosses.size() > witnesses;
    }

    /** Whether a read may legitimately miss a write, because too many disks were lost or a peer may vouch for a rolled-back one. */
    public boolean mayHaveUndetectedLoss() {
        updateTooManyLosses();
        boolean may = tooManyLosses || !vouchedFor.isEmpty();
        if (may) {
            coverage.count("read while a loss may go unseen");
        }
        return may;
    }

    /** Checks that no removed node is a member of the topology. */
    public void requireRemovedNodesAbsent(Topology topology) {
        for (String id : removed) {
            if (topology.isMember(id)) {
                reportViolation(new Violation(Promise.CHANGES_OF_MEMBERS_STAY, id + " has left and is in " + topology));
            }
        }
    }

    /** Returns the time of the latest disk loss, or -1 if there was none. */
    public long lastLossNanos() {
        return lastLossNanos;
    }

    /** Counts the calls delivered to these paths under {@code /internal/}. */
    public long calls(String... paths) {
        return Arrays.stream(paths)
                .mapToLong(path -> calls.getOrDefault("/internal/" + path, 0L))
                .sum();
    }

    /** Counts the election calls, cheaply enough to be polled after every event. */
    long electionCalls() {
        return calls.getOrDefault("/internal/elect", 0L);
    }

    SimWire.WireSpy spy() {
        return this;
    }

    public void log(Supplier<String> line) {
        if (log != null) {
            log.accept(String.format(Locale.ROOT, "%10.4f  %s", time.nowNanos() / 1e9, line.get()));
        }
    }

    /** Adds a node's event to both the trace hash and the log. */
    public void trace(String event, String node) {
        time.trace(event, node.hashCode());
        log(() -> node + ": " + event);
    }

    /** Records an invariant violation. It is thrown when the history is next verified. */
    public void reportViolation(Violation violation) {
        log(violation::getMessage);
        history.broken(violation);
    }

    @Override
    public void onCallArrived(String to, Wire.Call call) {
        log(() -> "  " + call.headers().get(InternalHeaders.NODE) + " > " + to + " " + call.path() + " life "
                + call.headers().get(InternalHeaders.INCARNATION) + " knows "
                + call.headers().get(InternalHeaders.KNOWS) + " " + truncate(call.body()));
        int size = call.body() == null ? 0 : call.body().length();
        time.trace(call.path(), to.hashCode() * 31L + size);
        calls.merge(call.path(), 1L, Long::sum);
        limitChecker.checkBatch(to, call);
        countScans(call);
        if (call.path().equals("/internal/replicate") || call.path().equals("/internal/vote")) {
            checkDots(call.body());
        }
        if (call.path().equals("/internal/vote") && call.body().toString().contains("\"afterValue\"")) {
            coverage.count("combined step");
        }
        if (call.path().equals("/internal/purge-reserved")) {
            recordReservedPurge(call.body().toString());
        } else if (call.path().startsWith("/internal/purge")) {
            for (String line : call.body().toString().lines().toList()) {
                JsonObject tombstone = new JsonObject(line);
                String key = tombstone.getString("key");
                boolean removes = call.path().equals("/internal/purge");
                if (!key.startsWith(Registers.PREFIX)) {
                    recordPurge(key, tombstone.getLong("millis"), removes);
                    continue;
                }
                coverage.count("purge of a register asked");
                // A reserved key that has had a plain write without a TTL leaves as an ordinary tombstone.
                if (removes) {
                    reservedPurgeListeners.forEach(listener -> listener.accept(key));
                }
            }
        }
    }

    LostDisks lostDisks() {
        return lostDisks;
    }

    /** Records events that never cross the network: values being set aside, and purges by a sole member after a move. */
    void recordBusMessage(SimNode node, BusMessage<?> message) {
        busListener.accept(node, message);
        if (message instanceof StorageMessages.SetAside aside) {
            aside.records().stream().filter(record -> hasHistory(record.key())).forEach(record -> record.versioned()
                    .values()
                    .forEach(value ->
                            history.setAside(record.key(), value.value().asText())));
        }
        if ((message instanceof StorageMessages.Purge plain
                        && plain.request().remove()
                        && plain.request().without() != null)
                || (message instanceof StorageMessages.PurgeReserved reserved
                        && reserved.request().remove()
                        && reserved.request().without() != null)) {
            coverage.count("purged without a member");
        }
        if (message instanceof StorageMessages.RemoveNext) {
            coverage.count("bulk removal");
        }
        if (moves != null && message instanceof StorageMessages.Purge purge) {
            PurgeRequest request = purge.request();
            request.tombstones()
                    .forEach(tombstone -> recordPurge(tombstone.key(), tombstone.millis(), request.remove()));
        }
    }

    private void recordPurge(String key, long deletedMillis, boolean gone) {
        if (hasHistory(key)) {
            history.purge(key, deletedMillis, gone);
            futureBuildWriter.recordPurge(key, deletedMillis);
        }
    }

    /** Whether the history covers the key. Registers and watched keys have their own checkers. */
    private boolean hasHistory(String key) {
        return !key.startsWith(Registers.PREFIX) && !WatchedKeys.ALL.contains(key);
    }

    @Override
    public void onReplySent(String from, Wire.Call call, Wire.Reply reply) {
        log(() -> "  " + call.headers().get(InternalHeaders.NODE) + " < " + from + " " + call.path() + " life "
                + reply.header(InternalHeaders.INCARNATION) + " knows " + reply.header(InternalHeaders.KNOWS) + " "
                + reply.status() + " "
                + truncate(reply.body()));
        replyListener.accept(call, reply);
        time.trace("reply", from.hashCode() * 31L + reply.status());
        if (reply.status() == 500) {
            reportViolation(
                    new Violation(Promise.NO_SURPRISE, from + " answered " + call.path() + " with " + reply.body()));
        }
        if (call.path().equals("/internal/fetch") && reply.status() == 200) {
            checkDots(reply.body());
        }
    }

    /** Sets the listener that sees each response between nodes as it is sent. */
    public void onReply(BiConsumer<Wire.Call, Wire.Reply> listener) {
        replyListener = listener;
    }

    /** Sets the listener that sees each event bus message inside a node as it is sent. */
    public void onBusMessage(BiConsumer<SimNode, BusMessage<?>> listener) {
        busListener = listener;
    }

    private static String truncate(Buffer body) {
        String text = String.valueOf(body);
        return text.length() > MAX_LOGGED_CHARS ? text.substring(0, MAX_LOGGED_CHARS) : text;
    }

    private void checkDots(Buffer lines) {
        byte[] bytes = lines.getBytes();
        int from = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i == bytes.length || bytes[i] == '\n') {
                if (i - from > RECORD_PREFIX.length
                        && Arrays.equals(
                                bytes, from, from + RECORD_PREFIX.length, RECORD_PREFIX, 0, RECORD_PREFIX.length)) {
                    checkDots(Arrays.copyOfRange(bytes, from, i));
                }
                from = i + 1;
            }
        }
    }

    /** Adds a listener that receives each reserved key that a replica is told to purge. */
    public void onReservedPurge(Consumer<String> listener) {
        reservedPurgeListeners.add(listener);
    }

    private void recordReservedPurge(String body) {
        if (!body.contains("\"remove\":true")) {
            coverage.count("purge of reserved keys asked");
            return;
        }
        coverage.count("reserved keys purged");
        body.lines()
                .skip(1)
                .map(line -> new JsonObject(line).getString("key"))
                .forEach(key -> reservedPurgeListeners.forEach(listener -> listener.accept(key)));
    }

    /** A node with old files leaves a tombstone under the dot of each value that it sets aside. */
    private boolean isSetAside(Sibling tombstone) {
        Written known = writesByDot.get(tombstone.dot());
        return known != null && known.value() != null && coverage.times("values set aside") > 0;
    }

    /** Checks an encoded record against the invariant that a dot identifies exactly one write of one key. */
    public void checkDots(byte[] line) {
        try {
            var record = RecordCodec.decode(line);
            futureBuildWriter.requireAttributesPreserved(record);
            for (Sibling sibling : record.versioned().siblings()) {
                if (sibling.isTombstone()
                        && (record.versioned().isReserved()
                                || sibling.expiresMillis() != Expiry.NEVER_MILLIS
                                || isSetAside(sibling))) {
                    // A value that expires or is set aside legitimately becomes a tombstone with the same dot.
                    continue;
                }
                Written written = new Written(
                        record.key(),
                        sibling.value(),
                        sibling.attributes().without(Attribute.ROUND).without(Attribute.RECEIPTS));
                Written known = writesByDot.putIfAbsent(sibling.dot(), written);
                if (known != null && !known.equals(written)) {
                    reportViolation(new Violation(
                            Promise.ONE_DOT_ONE_VALUE, sibling.dot() + " is " + known + " and " + written));
                }
            }
        } catch (MalformedRecordException e) {
            reportViolation(new Violation(Promise.NO_SURPRISE, "A node sent a broken record: " + e.getMessage(), e));
        }
    }
}
