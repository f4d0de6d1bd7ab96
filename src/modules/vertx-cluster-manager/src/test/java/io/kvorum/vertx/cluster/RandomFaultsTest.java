package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Members come, go, die and pause while the store fails. -Dmanager.from and -Dmanager.seeds choose the seeds. */
class RandomFaultsTest {
    private static final long FIRST_SEED = Long.getLong("manager.from", 1);
    private static final long SEEDS = Long.getLong("manager.seeds", 10);

    @Test
    void the_living_agree_on_members_events_and_subscriptions() {
        System.out.println(SEEDS + " seeds from " + FIRST_SEED);
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                run(new SimCluster(seed));
            } catch (AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void locks_follow_their_members() {
        LockSimulation.run(FIRST_SEED, Math.max(1, SEEDS / 10));
    }

    private static void run(SimCluster cluster) {
        SimWorld world = cluster.world;
        // The first member never leaves, so that somebody is left to judge.
        SimMember first = cluster.join(3).get(0);
        for (int step = 0; step < 60; step++) {
            List<SimMember> active = cluster.living().stream()
                    .filter(one -> one.isRunning() && one.joined.succeeded())
                    .toList();
            if (!active.isEmpty()) {
                SimMember chosen = active.get(world.random.nextInt(active.size()));
                act(cluster, chosen, chosen.equals(first));
            }
            world.pass(world.random.nextInt(world.random.nextBoolean() ? 10 : 6_000));
        }
        world.unavailable = key -> false;
        world.isFull = false;
        cluster.all.forEach(one -> one.isCutOff = false);
        world.pass(9 * SimMember.MEMBER_TIMEOUT);

        assertThat(cluster.living()).allMatch(one -> one.joined.succeeded());
        cluster.assertConverged();
        cluster.assertOneOrder();
    }

    private static void act(SimCluster cluster, SimMember member, boolean stays) {
        SimWorld world = cluster.world;
        Random random = world.random;
        switch (random.nextInt(14)) {
            case 0, 1 -> {
                SimMember started = cluster.start();
                started.joined.onFailure(refused -> started.isDead = true);
            }
            case 2 -> member.isDead = !stays;
            case 3 -> {
                if (!stays) {
                    member.member.membership().leave().onComplete(left -> member.isDead = true);
                }
            }
            case 4 -> member.pause(random.nextInt(30_000));
            case 5 -> member.isCutOff = !member.isCutOff;
            case 6 -> {
                int share = random.nextInt(4);
                world.unavailable = key -> Math.floorMod(key.hashCode(), 3) < share;
            }
            case 7 -> {
                world.unavailable = key -> false;
                world.isFull = random.nextInt(4) == 0;
            }
            case 8 -> world.watchesWork = !world.watchesWork;
            case 9, 10 -> {
                for (int i = random.nextInt(member.own.size() + 1); i > 0; i--) {
                    member.unsubscribeOldest();
                }
            }
            default -> {
                for (int i = random.nextInt(100); i >= 0; i--) {
                    member.subscribe("address" + random.nextInt(50));
                }
            }
        }
    }
}
