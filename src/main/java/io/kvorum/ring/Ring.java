package io.kvorum.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The consistent hashing ring: the tokens (virtual nodes) of all members, as of one epoch of the topology.
 *
 * <p>A key's preference list is found by walking clockwise from the key's hash. Without zones, the list is the first N
 * distinct nodes. With zones, it is filled in <em>turns</em>: the first node of each zone, then the second node of each
 * zone, and so on until there are N. Either way, adding nodes can only take keys away from an existing node.
 *
 * <p>Built by {@link Placement#ring}. Immutable; callable from any thread.
 */
public final class Ring {
    /** The default number of virtual nodes per node, which balances the load to within about 10%. */
    public static final int DEFAULT_VNODES = 150;

    private final long epoch;
    private final Placement placement;
    private final RingMembers members;
    private final List<Token> tokens;
    private final long[] positions;

    /**
     * The preference lists, indexed by their length and then by token. A length's table is null until first needed. The
     * outer array is replaced as a whole, so another thread sees a table either complete or not at all. Two threads may
     * both build the same table.
     */
    private volatile PreferenceList[][] tables;

    Ring(long epoch, Placement placement, RingMembers members) {
        this.epoch = epoch;
        this.placement = placement;
        this.members = members;
        this.tokens = tokensOf(members, placement.vnodes());
        this.positions = tokens.stream().mapToLong(Token::position).toArray();
        this.tables = new PreferenceList[members.size() + 1][];
    }

    Ring(long epoch, Ring same) {
        this.epoch = epoch;
        this.placement = same.placement;
        this.members = same.members;
        this.tokens = same.tokens;
        this.positions = same.positions;
        this.tables = same.tables;
    }

    private static List<Token> tokensOf(RingMembers members, int vnodes) {
        if (vnodes < 1) {
            throw new IllegalArgumentException("A node needs at least 1 token, got " + vnodes);
        }
        List<Token> tokens = new ArrayList<>(members.size() * vnodes);
        for (String node : members.ids()) {
            for (int i = 0; i < vnodes; i++) {
                tokens.add(Token.of(node, i));
            }
        }
        Collections.sort(tokens);
        return List.copyOf(tokens);
    }

    /** The epoch of the topology that this ring was made from. */
    public long epoch() {
        return epoch;
    }

    /** The placement that built this ring. */
    public Placement placement() {
        return placement;
    }

    public RingMembers members() {
        return members;
    }

    /** All tokens around the ring, lowest position first; unmodifiable. */
    public List<Token> tokens() {
        return tokens;
    }

    /** All node ids, sorted; unmodifiable. */
    public List<String> nodes() {
        return members.ids();
    }

    /** The key's preference list, with the N of the placement. */
    public PreferenceList replicas(String key) {
        return preferenceList(key, placement.n());
    }

    /** The keys of which the node is a replica. */
    public KeyRanges rangesOf(String node) {
        return KeyRanges.of(this, node, placement.n());
    }

    /** The keys of which the node is the first replica. */
    public KeyRanges firstRangesOf(String node) {
        return KeyRanges.of(this, node, 1);
    }

    /**
     * The first {@code n} nodes of the key's preference list, or all nodes if there are fewer.
     *
     * @param n at least 1
     */
    public PreferenceList preferenceList(String key, int n) {
        return at(KeyHash.hash(key), n);
    }

    /** The preference list of a position. */
    public PreferenceList at(long position, int n) {
        if (n < 1) {
            throw new IllegalArgumentException("A key needs at least 1 replica, got " + n);
        }
        if (positions.length == 0) {
            return PreferenceList.EMPTY;
        }
        int count = Math.min(n, members.size());
        PreferenceList[] table = tables[count];
        if (table == null) {
            table = tableFor(count);
        }
        return table[tokenAt(position)];
    }

    /** Index of the first token at or after the position, wrapping around. */
    private int tokenAt(long position) {
        int low = 0;
        int high = positions.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (positions[middle] < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == positions.length ? 0 : low;
    }

    private PreferenceList[] tableFor(int count) {
        PreferenceList[] table = new PreferenceList[positions.length];
        Map<PreferenceList, PreferenceList> shared = new HashMap<>();
        Map<String, Integer> sizes = new HashMap<>();
        nodes().forEach(node -> sizes.merge(members.zoneOf(node), 1, Integer::sum));
        int turns = turnsFor(count, sizes.values());
        // In every turn but the last, each zone that still has a node contributes one.
        int sure = taken(turns - 1, sizes.values());
        for (int i = 0; i < table.length; i++) {
            table[i] = shared.computeIfAbsent(new PreferenceList(walk(i, turns, sure, count - sure)), list -> list);
        }
        PreferenceList[][] grown = Arrays.copyOf(tables, tables.length);
        grown[count] = table;
        tables = grown;
        return table;
    }

    /** The number of turns needed to find this many replicas, which is also the maximum taken from any one zone. */
    private static int turnsFor(int count, Collection<Integer> zoneSizes) {
        int turns = 1;
        while (taken(turns, zoneSizes) < count) {
            turns++;
        }
        return turns;
    }

    private static int taken(int turns, Collection<Integer> zoneSizes) {
        return zoneSizes.stream().mapToInt(size -> Math.min(size, turns)).sum();
    }

    /**
     * Walks clockwise from a token until it has {@code early} nodes for the turns before the last, and {@code late}
     * nodes for the last turn. Returns the nodes ordered by turn.
     */
    private List<String> walk(int from, int turns, int early, int late) {
        List<String> visited = new ArrayList<>();
        Map<String, Integer> metInZone = new HashMap<>();
        Map<String, Integer> turnOf = new LinkedHashMap<>();
        int inLastTurn = 0;
        for (int i = from; turnOf.size() < early + late; i = i + 1 == positions.length ? 0 : i + 1) {
            String node = tokens.get(i).node();
            if (!visited.contains(node)) {
                visited.add(node);
                int turn = metInZone.merge(members.zoneOf(node), 1, Integer::sum);
                if (turn < turns || (turn == turns && inLastTurn++ < late)) {
                    turnOf.put(node, turn);
                }
            }
        }
        List<String> replicas = new ArrayList<>(turnOf.keySet());
        replicas.sort(Comparator.comparing(turnOf::get));
        return replicas;
    }

    /** The fraction of the ring for which each node is the first replica, sorted by node id. The fractions sum to 1. */
    public Map<String, Double> shares() {
        Map<String, Long> owned = new TreeMap<>();
        nodes().forEach(node -> owned.put(node, 0L));
        for (int i = 0; i < positions.length; i++) {
            owned.merge(tokens.get(i).node(), width(i), Long::sum);
        }
        Map<String, Double> shares = new TreeMap<>();
        owned.forEach((node, width) -> shares.put(node, (double) width / KeyHash.POSITIONS));
        return Collections.unmodifiableMap(shares);
    }

    /** How many positions lie between a token and the one before it. */
    private long width(int token) {
        return token > 0
                ? positions[token] - positions[token - 1]
                : positions[0] - positions[positions.length - 1] + KeyHash.POSITIONS;
    }

    @Override
    public String toString() {
        return "ring of " + nodes() + " at epoch " + epoch;
    }
}
