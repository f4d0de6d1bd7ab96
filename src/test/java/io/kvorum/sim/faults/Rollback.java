package io.kvorum.sim.faults;

import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.faults.Fault.Kind;
import io.kvorum.storage.table.MemorySettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A fault plan that tries to resurrect deleted values. It copies the disks of running nodes, each at a different time, and restores them
 * together after tombstones have been purged.
 *
 * @param extent which disks are rolled back
 * @param copies one entry for each of those disks
 * @param faults the joins, leaves and disk replacements that precede the rollback
 * @param fullNode the index of a node with too little memory for its keys; -1 for none
 * @param keepsIncarnations false if the operator removes {@code lives.json} from the copies
 */
public record Rollback(
        Extent extent,
        SimSettings settings,
        List<Copy> copies,
        List<Fault> faults,
        int fullNode,
        boolean keepsIncarnations) {
    /** Makes the run long enough for a value to be written, copied, deleted and purged. */
    private static final int CALLS_PER_CLIENT = 120;

    private static final long RESTORE_AT_MILLIS = 105_000;

    /** The number of keys that are written once, to fill the small node. Every second one is deleted later. */
    private static final int KEYS = 16;

    private static final long DELETE_MILLIS = 15_000;
    private static final int MAX_NODES = 5;
    private static final int SPARE_NODES = 3;
    private static final MemorySettings SMALL_MEMORY = new MemorySettings(4_000, 12_000, 0, 0, 2_048);

    /** Which disks are rolled back. */
    public enum Extent {
        ONE,
        /** One disk, after each of the other founders has been replaced or has lost its disk. */
        ONE_AFTER_REPLACEMENTS,
        SEVERAL,
        ALL
    }

    /** When one node's files are copied, and how long it stays down when they are restored. */
    public record Copy(int node, long atMillis, long downMillis) {}

    /** Derives a plan from the seed. Only multiples of three have a rollback, so {@code seed / 3} selects the extent. */
    public static Rollback draw(long seed, SimSettings drawn) {
        Random random = new Random(seed * Upgrade.SEED_MULTIPLIER + 7);
        Extent extent = Extent.values()[(int) (seed / 3 % Extent.values().length)];
        int nodes = Math.min(MAX_NODES, drawn.nodes());
        SimSettings settings = drawn.purging().sized(nodes, SPARE_NODES, CALLS_PER_CLIENT * drawn.clients());
        List<Integer> order = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
        Collections.shuffle(order, random);
        List<Fault> faults = new ArrayList<>();
        List<Copy> copies = new ArrayList<>();
        if (extent == Extent.ONE || extent == Extent.ONE_AFTER_REPLACEMENTS) {
            copies.add(new Copy(order.get(0), DELETE_MILLIS - random.nextInt(6_000), downMillis(random)));
            if (extent == Extent.ONE_AFTER_REPLACEMENTS) {
                replace(order.subList(1, nodes), faults, random);
            }
        } else {
            if (random.nextBoolean()) {
                faults.add(new Fault(Kind.JOIN, random.nextInt(60_000), 0, 0, 0, 0));
            }
            List<Integer> reverted = extent == Extent.ALL
                    ? IntStream.range(0, nodes + SPARE_NODES).boxed().toList()
                    : order.subList(0, 2 + random.nextInt(nodes - 2));
            int withinMillis = List.of(3_000, 20_000, 90_000).get(random.nextInt(3));
            reverted.forEach(node -> copies.add(
                    new Copy(node, RESTORE_AT_MILLIS - 8_000 - random.nextInt(withinMillis), downMillis(random))));
        }
        // A full node would never finish taking over from those that are replaced.
        boolean hasFullNode = extent != Extent.ONE_AFTER_REPLACEMENTS && random.nextBoolean();
        return new Rollback(
                extent, settings, copies, faults, hasFullNode ? order.get(nodes - 1) : -1, random.nextInt(3) > 0);
    }

    private static long downMillis(Random random) {
        return 300L + (random.nextBoolean() ? 0 : random.nextInt(12_000));
    }

    /** Replaces these founders shortly before the rollback, so that the new machines have seen few purges or none. */
    private static void replace(List<Integer> founders, List<Fault> faults, Random random) {
        long atMillis = RESTORE_AT_MILLIS - 8_000L * founders.size();
        int joined = 0;
        for (int founder : founders) {
            if (joined < SPARE_NODES && random.nextBoolean()) {
                faults.add(new Fault(Kind.JOIN, atMillis, 0, 0, 0, 0));
                faults.add(new Fault(Kind.LEAVE, atMillis + 4_000, 0, founder, founder, 0));
                joined++;
            } else {
                faults.add(new Fault(Kind.EMPTY_DISK, atMillis, 300, founder, founder, 0));
            }
            atMillis += 8_000;
        }
    }

    /** Limits the memory of the full node. Call it before the nodes start. */
    public void prepare(SimCluster cluster) {
        if (fullNode >= 0) {
            cluster.nodes().get(fullNode).limitMemory(SMALL_MEMORY);
        }
    }

    /** Schedules the writes, copies and restores. A node that had not joined when its copy was due is left alone. */
    public void start(SimCluster cluster, FaultInjector injector, Random random) {
        SimClient client = new SimClient(cluster, "archivist", random);
        for (int i = 0; i < KEYS; i++) {
            String key = "archive" + i;
            injector.schedule(500L * i, () -> write(cluster, client, key, key + ".".repeat(400), random));
            if (i % 2 == 0) {
                injector.schedule(DELETE_MILLIS + 100L * i, () -> write(cluster, client, key, null, random));
            }
        }
        for (Copy copy : copies) {
            SimNode node = cluster.nodes().get(copy.node());
            injector.schedule(copy.atMillis(), () -> {
                Map<String, byte[]> files = node.copyFiles();
                if (!keepsIncarnations) {
                    files.remove("lives.json");
                }
                if (files.containsKey("cluster.json")) {
                    cluster.trace("copy", node.id());
                    injector.schedule(
                            RESTORE_AT_MILLIS - copy.atMillis(),
                            () -> injector.replaceDisk(node, copy.downMillis(), () -> restore(cluster, node, files)));
                }
            });
        }
    }

    /** Writes through a random running node, or deletes if the value is null. */
    static void write(SimCluster cluster, SimClient client, String key, String valueOrNull, Random random) {
        List<SimNode> running = cluster.running();
        if (!running.isEmpty()) {
            client.write(running.get(random.nextInt(running.size())), key, valueOrNull, 0, null, null, result -> {});
        }
    }

    /** Restores a copy. If it has {@code lives.json}, or other disks roll back too, the loss of the last writes may be undetectable. */
    private void restore(SimCluster cluster, SimNode node, Map<String, byte[]> files) {
        cluster.coverage().count("rollback of " + extent);
        node.restore(files, keepsIncarnations || copies.size() > 1);
    }
}
