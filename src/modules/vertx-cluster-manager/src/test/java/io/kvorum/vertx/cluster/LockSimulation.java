package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Members with different settings, and a plain client, compete for locks under random faults. Public for the test that plants bugs. */
public final class LockSimulation {
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final SimCluster cluster;
    private final SimWorld world;
    private final Random random;
    private final List<Holding> holdings = new ArrayList<>();
    private final Map<String, Long> tokens = new HashMap<>();
    private final Map<String, Long> clientLeaseEnds = new HashMap<>();

    /** Collected, because a future would swallow an assertion's error. */
    private final List<String> violations = new ArrayList<>();

    private int grants;

    /**
     * A lock that its application believes to have.
     *
     * @param asks whether the application calls isHeld() all the time, instead of hardly ever
     */
    private record Holding(SimMember member, String name, HeldLock lock, long requested, boolean asks) {}

    private LockSimulation(long seed) {
        this.cluster = new SimCluster(seed);
        this.world = cluster.world;
        this.random = world.random;
    }

    /** Throws an {@link AssertionError} for the first seed that breaks a rule. */
    public static void run(long firstSeed, long seeds) {
        System.out.println("Locks: " + seeds + " seeds from " + firstSeed);
        long grants = 0;
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            LockSimulation simulation = new LockSimulation(seed);
            simulation.disturb();
            simulation.heal();
            assertThat(simulation.violations).as("seed %d", seed).isEmpty();
            grants += simulation.grants;
        }
        assertThat(grants).as("locks granted").isGreaterThan(NAMES.size() * seeds);
    }

    private void disturb() {
        IntStream.range(0, 3).forEach(i -> start());
        for (int step = 0; step < 80; step++) {
            world.pass(random.nextInt(random.nextBoolean() ? 20 : 6_000));
            List<SimMember> active = cluster.living().stream()
                    .filter(one -> one.isRunning() && one.joined.succeeded())
                    .toList();
            if (!active.isEmpty()) {
                act(pick(active), pick(NAMES));
            }
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void start() {
        LockTerms terms = random.nextInt(3) > 0 ? LockTerms.DEFAULT : LockTerms.explicit(pick(List.of(3_000, 40_000)));
        // An explicit lease may end before a longer member timeout does, which LocksTest covers.
        cluster.start(pick(List.of(2_000, 8_000, terms.isExplicit() ? 8_000 : 30_000)), terms);
    }

    private void act(SimMember member, String name) {
        int millis = random.nextInt(45_000);
        switch (random.nextInt(24)) {
            case 0 -> {
                member.isDead = true;
                start();
            }
            case 1, 2 -> member.pause(millis);
            case 3 -> {
                member.isCutOff = true;
                world.after(millis, () -> member.isCutOff = false);
            }
            case 4, 5 -> {
                world.unavailable = Pattern.compile(pick(List.of("", "", "^lock", "^lock:", "^members")))
                        .asPredicate();
                world.pass(millis);
                world.unavailable = key -> false;
            }
            case 6 -> {
                member.writeDelay = 1L + millis;
                world.after(5_000, () -> member.writeDelay = 0);
            }
            case 7 -> member.extraLatency = pick(List.of(0, 0, 300));
            case 8 -> world.watchesWork = !world.watchesWork;
            case 9, 10 -> lockAsClient(name);
            case 11, 12, 13 -> holdingsOf(member).forEach(this::release);
            case 14 -> holdingsOf(member).forEach(this::ask);
            default -> acquire(member, name, pick(List.of(0, 10_000, 90_000)));
        }
    }

    private List<Holding> holdingsOf(SimMember member) {
        return holdings.stream().filter(one -> one.member().equals(member)).toList();
    }

    private void release(Holding holding) {
        holdings.remove(holding);
        holding.lock().release();
    }

    /** An application that is told of a loss never releases the lock. */
    private void ask(Holding holding) {
        if (holding.lock().isHeld()) {
            require(
                    holding.lock().token() == tokens.get(holding.name()),
                    "isHeld() is true after another has acquired");
        } else {
            holdings.remove(holding);
        }
    }

    private Future<HeldLock> acquire(SimMember member, String name, long waitMillis) {
        long requested = world.now();
        return member.locks.acquire(name, waitMillis).onSuccess(lock -> {
            granted(name, lock.token());
            for (Holding other : holdings) {
                require(
                        !other.name().equals(name) || mayHaveLostSilently(other),
                        "two members that were never removed hold one lock");
            }
            holdings.add(new Holding(member, name, lock, requested, random.nextBoolean()));
        });
    }

    private boolean mayHaveLostSilently(Holding holding) {
        String id = holding.member().id;
        return world.listChanges.get(id) >= holding.requested()
                || !MemberList.fromJson(world.read(MemberList.KEY).value())
                        .members()
                        .contains(id);
    }

    private void lockAsClient(String name) {
        SharedStore.Written written = cluster.lockAsClient(name);
        if (written != null) {
            granted(name, written.timestamp());
            clientLeaseEnds.put(name, world.now() + 20_000);
        }
    }

    private void granted(String name, long token) {
        grants++;
        require(token > tokens.getOrDefault(name, 0L), "a token has not risen");
        require(world.now() >= clientLeaseEnds.getOrDefault(name, 0L), "a client's lease was cut short");
        tokens.put(name, token);
        holdings.stream().filter(Holding::asks).toList().forEach(this::ask);
    }

    private void heal() {
        for (int i = 0; i < 40; i++) {
            world.pass(3_000);
            List<Holding> running =
                    holdings.stream().filter(one -> one.member().isRunning()).toList();
            running.forEach(this::ask);
            running.stream().filter(holdings::contains).forEach(this::release);
        }
        SimMember last = cluster.join(1).get(0);
        for (String name : NAMES) {
            require(
                    world.runUntil(acquire(last, name, 60_000)::succeeded, 60_000),
                    "a lock that nobody holds is not free");
        }
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add("at " + world.now() + " ms, " + violation);
        }
    }
}
