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

/** All nodes of one simulation, and what lies between them. */
public final class SimCluster implements SimWire.WireSpy {
    private static final byte[] RECORD = "{\"key\":".getBytes(StandardCharsets.US_ASCII);

    private static final int BRIEF = 700;

    private final SimSettings settings;
    private final SimTime time;
    private final Coverage coverage = new Coverage();
    private final SimNetwork network;
    private final WriteOverlaps overlaps;
    private final History history;
    private final Bounds bounds = new Bounds(this);
    private final LostVotes lostVotes = new LostVotes(this);
    private final LostDisks lostDisks = new LostDisks(this);
    private final LaterWrites later;
    /** Null when no operator changes the layout. */
    private final MoveHistory moves;

    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<String, SimNode> byId = new HashMap<>();
    private final Map<String, SimNode> byAddress = new HashMap<>();
    private final Map<Dot, Written> writtenUnder = new HashMap<>();
    /** Nodes that may have left, for somebody asked for it. */
    private final Set<String> askedToGo = new TreeSet<>();
    /** Nodes that somebody was told have left, and that do not join anew whenever they start. */
    private final Set<String> letGo = new TreeSet<>();
    /** Nodes whose disk was lost or put back, and to whom nobody has told it yet. */
    private final Set<String> forgetful = new TreeSet<>();
    /** Those of them that somebody will take for whole who was away while they did what they have lost. */
    private final Set<String> vouchedFor = new TreeSet<>();
    /** Whether more of them were lost at once than can be noticed, and somebody was not told yet. */
    private boolean lostTogether;

    private final Map<String, Long> calls = new HashMap<>();
    private final List<Consumer<String>> reservedPurgeListeners = new ArrayList<>();
    private BiConsumer<Wire.Call, Wire.Reply> replyListener = (call, reply) -> {};
    private BiConsumer<SimNode, BusMessage<?>> busListener = (node, message) -> {};
    private long lastLossNanos = -1;
    private final Set<String> pagesAskedFor = new HashSet<>();
    /** Another cluster that wrong addresses can reach; null if there is none. */
    private SimCluster neighbour;

    private boolean isCalm;
    private Tuning tuning = Tuning.NONE;
    private long tickMillis = NodeTimers.DEFAULT.tickMillis();
    /** Null when nobody reads it. */
    private final Consumer<String> log;

    /** What a dot is the birth mark of; a value of null is a tombstone. */
    private record Written(String key, Value value, Attributes attributes) {}

    /**
     * @param builds of all nodes, by their number
     * @param log gets what a person who looks into one run wants to read; null when nobody does
     */
    public SimCluster(SimSettings settings, List<SimBuild> builds, long seed, Consumer<String> log) {
        this(settings, new JsonObject(), builds, seed, log);
    }

    /** @param more settings of all nodes beside the drawn ones */
    public SimCluster(SimSettings settings, JsonObject more, List<SimBuild> builds, long seed, Consumer<String> log) {
        this(settings, more, builds, false, seed, log);
    }

    /** @param moves whether an operator changes the layout, so that the judges must follow it */
    public SimCluster(
            SimSettings settings,
            JsonObject more,
            List<SimBuild> builds,
            boolean moves,
            long seed,
            Consumer<String> log) {
        this(settings, more, builds, moves, new SimTime(), seed, log);
    }

    private SimCluster(
            SimSettings settings,
            JsonObject more,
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
                        judgedQuorum().n(),
                        settings.repair() == RepairMode.BLOCKING
                                ? judgedQuorum().w()
                                : 0)
                .ofEnding(new History.Ends(
                        judgedQuorum().w(), 3 * SimSettings.MAX_SKEW_MILLIS, new SimClock(time)::wallMillis));
        this.later = new LaterWrites(this, new Random(seed + 4));
        KvorumConfig defaults = KvorumConfig.defaults();
        for (int i = 0; i < settings.nodes() + settings.spare(); i++) {
            KvorumConfig config = defaults.with(settings.config(i).mergeIn(more, true));
            SimNode node = new SimNode(this, SimSettings.id(i), builds.get(i), config, new Random(seed + 100 + i));
            nodes.add(node);
            byId.put(node.id(), node);
            byAddress.put(SimSettings.address(node.id()), node);
        }
        bounds.watch();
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
            if (cursor != null && !pagesAskedFor.add(cursor)) {
                coverage.count("transfer page repeated");
            }
        } else if (call.path().equals("/internal/purge") && isEarly(call.body().toString())) {
            coverage.count("tombstones purged early");
        }
    }

    private boolean isEarly(String tombstones) {
        // The last quarter allows for clocks that differ.
        long due = new SimClock(time).wallMillis() - settings.keepSeconds() * 1_000L * 3 / 4;
        return tombstones.lines().anyMatch(line -> new JsonObject(line).getLong("millis") > due);
    }

    public Tuning tuning() {
        return tuning;
    }

    /** Holds for each node from its next start on. */
    public void tune(Tuning other) {
        tuning = other;
    }

    /** Sets the tick of nodes that start from now on. Each tick pings all peers, which is most of the work of a large cluster at rest. */
    public void tickEvery(long millis) {
        tickMillis = millis;
    }

    NodeTimers ticking(NodeTimers usual) {
        return new NodeTimers(
                tickMillis,
                usual.farewellMillis(),
                usual.peerStartupWaitMillis(),
                usual.warmUpMillis(),
                usual.applicationStopMillis());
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

    public LaterWrites later() {
        return later;
    }

    /** Null when no operator changes the layout. */
    public MoveHistory moves() {
        return moves;
    }

    /**
     * The scale on which the history counts replicas. Where N, W and R change, each layout has W + R > N, and so makes the promises of
     * any other such layout.
     */
    public QuorumSpec judgedQuorum() {
        return moves == null ? settings.spec() : Rings.USUAL;
    }

    /** N, W and R in force, and those of a move under way. */
    public List<QuorumSpec> quorums() {
        return moves == null ? List.of(settings.spec()) : moves.quorums();
    }

    /** From now on a request that fails breaks a promise. */
    public void expectNoFailure() {
        isCalm = true;
    }

    public boolean isCalm() {
        return isCalm;
    }

    public WriteOverlaps overlaps() {
        return overlaps;
    }

    /** Whether clients know of the node. Where nodes come and go by moves, they call only those that have found their cluster. */
    boolean isCalled(SimNode node) {
        return moves == null || moves.serves(node);
    }

    /** Any node that clients know of, whether it runs or not. */
    public SimNode anyCalled(Random random) {
        List<SimNode> called = nodes.stream().filter(this::isCalled).toList();
        return called.isEmpty() ? nodes.get(0) : called.get(random.nextInt(called.size()));
    }

    /** The nodes that run, and that clients know of. */
    public List<SimNode> running() {
        return nodes.stream().filter(node -> node.isRunning() && isCalled(node)).toList();
    }

    /** Whether every node that runs knows that all members hold only the keys that they replicate. */
    public boolean haveAllCleanedUp() {
        return running().stream()
                .allMatch(node -> node.isUp()
                        && !node.process().topology().layout().isMoving()
                        && node.process().coordinator().formerReplicas().haveAllCleanedUp());
    }

    /** All nodes, those that have not joined yet included. */
    public List<SimNode> nodes() {
        return nodes;
    }

    public SimNode node(String id) {
        return byId.get(id);
    }

    /** From now on the node is reached only at this address. */
    public void changeAddress(SimNode node, String address) {
        byAddress.values().remove(node);
        byAddress.put(address, node);
    }

    /** The node at the address, null where there is none. */
    public SimNode nodeAt(String address) {
        return byAddress.getOrDefault(address, neighbour == null ? null : neighbour.byAddress.get(address));
    }

    /** The nodes that hold the key by this member list, in preference order. */
    public List<SimNode> replicas(Topology topology, String key) {
        return Layout.of(topology, settings.spec(), settings.vnodes()).ring().replicas(key).nodes().stream()
                .map(this::node)
                .toList();
    }

    /** Whether no node knows of a change of the member list of which this one does not: two halves may each have made one. */
    public boolean knowsNewestMembers(SimNode node) {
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

    /** A node that has not heard of a move has no excuse: its quorums meet those of the others. */
    private boolean isOutdated(Topology own, Topology newest) {
        return moves == null ? !newest.equals(own) : moves.lacksUnelectedChange(own, newest);
    }

    /** Nodes that everybody who runs takes for members. */
    public int membersForAll() {
        Set<String> members = new TreeSet<>(nodes.stream().map(SimNode::id).toList());
        for (SimNode node : nodes) {
            SimProcess process = node.process();
            if (process != null
                    && process.topology() != null
                    && process.topology().isMember(node.id())) {
                members.retainAll(process.topology().memberIds());
            }
        }
        members.removeAll(askedToGo);
        return members.size();
    }

    /** Somebody asks that the node be let go; it may be at any time from now on. */
    public void askedToGo(String id) {
        askedToGo.add(id);
        lostVotes.askedToGo();
    }

    public boolean hasAskedToGo() {
        return !askedToGo.isEmpty();
    }

    /** Somebody was told that the node has left. */
    public void letGo(String id) {
        coverage.count("node let go");
        if (nodes.indexOf(node(id)) < settings.nodes()) {
            letGo.add(id);
        }
    }

    /** Once all members have received their ranges, nobody asks a node that has left, and the operator may wipe it. */
    private void relieveDepartedNodes() {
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

    /** A node's disk lost what it held, and perhaps was the only one that knew who had left. */
    void lostDisk(String id, boolean unnoticed) {
        relieveDepartedNodes();
        history.lostDisk(id, unnoticed ? History.NOTHING : judgedQuorum().w());
        lostVotes.lostDisk(id);
        lostDisks.lost(node(id));
        lastLossNanos = time.nowNanos();
        letGo.clear();
        vouchedFor.remove(id);
        if (!unnoticed) {
            forgetful.add(id);
            noteIfTooManyAreLost();
        }
    }

    /**
     * A node's disk got the files of an earlier moment. Whoever was away ever since knows no better than they, and finds
     * nothing wrong with the node; and what the node once knew of others it may know no more.
     */
    void putBack() {
        for (String id : forgetful) {
            if (nodes.stream().anyMatch(other -> mayVouch(other, id))) {
                vouchedFor.add(id);
            }
        }
    }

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

    /** Somebody remembered more of the node than it does itself. */
    void foundBehind(String id) {
        forgetful.remove(id);
        lostTogether &= !forgetful.isEmpty();
        vouchedFor.remove(id);
    }

    /**
     * So many disks may be lost, and nobody has told the nodes on them yet, that these are each other's witnesses for being
     * new: see {@code replication.LifeWatch}.
     */
    private void noteIfTooManyAreLost() {
        int w = judgedQuorum().w();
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
        // One that is told remembers the others no better for it.
        lostTogether |= forgetful.size() > witnesses;
    }

    /** Whether a read may miss what a lost disk had: too many were, or somebody who was away finds nothing wrong with one. */
    public boolean mayMissLoss() {
        noteIfTooManyAreLost();
        boolean may = lostTogether || !vouchedFor.isEmpty();
        if (may) {
            coverage.count("read while a loss may go unseen");
        }
        return may;
    }

    /** Looks whether all that left are gone from this list. */
    public void requireLetGo(Topology topology) {
        for (String id : letGo) {
            if (topology.isMember(id)) {
                broken(new Violation(Promise.CHANGES_OF_MEMBERS_STAY, id + " has left and is in " + topology));
            }
        }
    }

    /** When a disk last lost what it held; negative when none did. */
    public long lastLossNanos() {
        return lastLossNanos;
    }

    /** How many calls between nodes have arrived at these paths below {@code /internal/}. */
    public long calls(String... paths) {
        return Arrays.stream(paths)
                .mapToLong(path -> calls.getOrDefault("/internal/" + path, 0L))
                .sum();
    }

    /** As {@link #calls} for the steps of elections, and cheap enough to be asked after every event. */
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

    public void trace(String what, String node) {
        time.trace(what, node.hashCode());
        log(() -> node + ": " + what);
    }

    /** A promise was broken. */
    public void broken(Violation violation) {
        log(violation::getMessage);
        history.broken(violation);
    }

    @Override
    public void arrived(String to, Wire.Call call) {
        log(() -> "  " + call.headers().get(InternalHeaders.NODE) + " > " + to + " " + call.path() + " life "
                + call.headers().get(InternalHeaders.INCARNATION) + " knows "
                + call.headers().get(InternalHeaders.KNOWS) + " " + brief(call.body()));
        int size = call.body() == null ? 0 : call.body().length();
        time.trace(call.path(), to.hashCode() * 31L + size);
        calls.merge(call.path(), 1L, Long::sum);
        bounds.arrived(to, call);
        countScans(call);
        later.requireNone(node(to), call.body());
        if (call.path().equals("/internal/replicate") || call.path().equals("/internal/vote")) {
            checkDots(call.body());
        }
        if (call.path().equals("/internal/vote") && call.body().toString().contains("\"afterValue\"")) {
            coverage.count("combined step");
        }
        if (call.path().equals("/internal/purge-reserved")) {
            noteReservedPurge(call.body().toString());
        } else if (call.path().startsWith("/internal/purge")) {
            for (String line : call.body().toString().lines().toList()) {
                JsonObject tombstone = new JsonObject(line);
                if (tombstone.getString("key").startsWith(Registers.PREFIX)) {
                    coverage.count("purge of a register asked");
                    continue;
                }
                notePurge(
                        tombstone.getString("key"),
                        tombstone.getLong("millis"),
                        call.path().equals("/internal/purge"));
            }
        }
    }

    LostDisks lostDisks() {
        return lostDisks;
    }

    /** What shows in no call between nodes: values that are set aside, and the purge of a member that a move has left alone. */
    void noteBusMessage(SimNode node, BusMessage<?> message) {
        busListener.accept(node, message);
        if (message instanceof StorageMessages.SetAside aside) {
            aside.records().stream().filter(record -> hasHistory(record.key())).forEach(record -> record.versioned()
                    .values()
                    .forEach(value ->
                            history.setAside(record.key(), value.value().asText())));
        }
        if (message instanceof StorageMessages.RemoveNext) {
            coverage.count("bulk removal");
        }
        if (moves != null && message instanceof StorageMessages.Purge purge) {
            PurgeRequest request = purge.request();
            request.tombstones().forEach(tombstone -> notePurge(tombstone.key(), tombstone.millis(), request.remove()));
        }
    }

    private void notePurge(String key, long deletedMillis, boolean gone) {
        if (hasHistory(key)) {
            history.purge(key, deletedMillis, gone);
            later.notePurge(key, deletedMillis);
        }
    }

    /** Registers and followed keys have judges of their own. */
    private boolean hasHistory(String key) {
        return !key.startsWith(Registers.PREFIX) && !WatchedKeys.ALL.contains(key);
    }

    @Override
    public void replied(String from, Wire.Call call, Wire.Reply reply) {
        log(() -> "  " + call.headers().get(InternalHeaders.NODE) + " < " + from + " " + call.path() + " life "
                + reply.header(InternalHeaders.INCARNATION) + " knows " + reply.header(InternalHeaders.KNOWS) + " "
                + reply.status() + " "
                + brief(reply.body()));
        replyListener.accept(call, reply);
        time.trace("reply", from.hashCode() * 31L + reply.status());
        String caller = call.headers().get(InternalHeaders.NODE);
        if (caller != null) {
            later.requireNone(node(caller), reply.body());
        }
        if (reply.status() == 500) {
            broken(new Violation(Promise.NO_SURPRISE, from + " answered " + call.path() + " with " + reply.body()));
        }
        if (call.path().equals("/internal/fetch") && reply.status() == 200) {
            checkDots(reply.body());
        }
    }

    /** The listener hears each response between nodes, as it is sent. */
    public void onReply(BiConsumer<Wire.Call, Wire.Reply> listener) {
        replyListener = listener;
    }

    /** The listener hears each message between the parts of a node, as it is sent. */
    public void onBusMessage(BiConsumer<SimNode, BusMessage<?>> listener) {
        busListener = listener;
    }

    private static String brief(Buffer body) {
        String text = String.valueOf(body);
        return text.length() > BRIEF ? text.substring(0, BRIEF) : text;
    }

    private void checkDots(Buffer lines) {
        byte[] bytes = lines.getBytes();
        int from = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i == bytes.length || bytes[i] == '\n') {
                if (i - from > RECORD.length
                        && Arrays.equals(bytes, from, from + RECORD.length, RECORD, 0, RECORD.length)) {
                    checkDots(Arrays.copyOfRange(bytes, from, i));
                }
                from = i + 1;
            }
        }
    }

    /** The listener hears each reserved key that a replica is told to remove. */
    public void onReservedPurge(Consumer<String> listener) {
        reservedPurgeListeners.add(listener);
    }

    private void noteReservedPurge(String body) {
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
        Written known = writtenUnder.get(tombstone.dot());
        return known != null && known.value() != null && coverage.times("values set aside") > 0;
    }

    /** One dot is one write of one key, wherever its record turns up. */
    public void checkDots(byte[] line) {
        try {
            var record = RecordCodec.decode(line);
            later.requireKept(record);
            for (Sibling sibling : record.versioned().siblings()) {
                if (sibling.isTombstone()
                        && (record.versioned().isReserved()
                                || sibling.expiresMillis() != Expiry.NEVER_MILLIS
                                || isSetAside(sibling))) {
                    // Rounds and replicas write down under its dot that a value has ended.
                    continue;
                }
                Written written = new Written(
                        record.key(),
                        sibling.value(),
                        sibling.attributes().without(Attribute.ROUND).without(Attribute.RECEIPTS));
                Written known = writtenUnder.putIfAbsent(sibling.dot(), written);
                if (known != null && !known.equals(written)) {
                    broken(new Violation(
                            Promise.ONE_DOT_ONE_VALUE, sibling.dot() + " is " + known + " and " + written));
                }
            }
        } catch (MalformedRecordException e) {
            broken(new Violation(Promise.NO_SURPRISE, "A node sent a broken record: " + e.getMessage(), e));
        }
    }
}
