package io.kvorum.sim.mistakes;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.History;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.ClusterId;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Simulates damage to data directories. Each round corrupts a file of one node (the victim), or swaps its directory for another cluster's.
 * Usually a second node (the laggard) has missed the latest writes and the third (the witness) is down, so that quorums depend on the
 * victim. No response may be wrong, and the victim must heal itself, but only once the others are up and intact. In some
 * rounds they never are in time, and recovery may then need {@code --salvage}, or the right disk.
 */
public final class DamageRun {
    /** For this long after a write, a node may not notice that its log has lost it. */
    static final int UNDETECTABLE_WINDOW_MILLIS = 5_000;

    private static final int ROUNDS = 3;

    private final Random random;
    private final Site site;
    /** Whether the power fails during the next healing. */
    private boolean interruptsHealing;

    public DamageRun(long seed, Tuning tuning, Consumer<String> log) {
        // Scramble the seed, because consecutive seeds start with similar random numbers.
        random = new Random(new Random(seed).nextLong());
        site = Site.create(3, 3, oneOf(List.of(ConflictPolicy.values())), seed, tuning.withAmpleMemory(), log);
        site.cluster.nodes().forEach(node -> node.enableHealing(() -> onHealing(node)));
    }

    private void onHealing(SimNode node) {
        for (int number = 1; number <= 3; number++) {
            SimNode other = site.node(number);
            if (!other.equals(node) && (!other.isUp() || other.process().isReceiving())) {
                cluster()
                        .reportViolation(new Violation(
                                Promise.DAMAGE_IS_REPORTED, node.id() + " healed itself without " + other.id()));
            }
        }
        if (interruptsHealing) {
            interruptsHealing = false;
            recordEvent("healing interrupted");
            node.crashAtDiskOperation(random.nextInt(60), true);
            cluster().time().schedule(TimeUnit.SECONDS.toNanos(1), () -> {
                node.disk().cancelPowerLoss();
                node.start();
            });
        }
    }

    public SimCluster cluster() {
        return site.cluster;
    }

    /** Runs all rounds, and returns the operation counts. */
    public History.Counts run() {
        if (random.nextBoolean()) {
            runOtherCluster();
        }
        site.bootstrap().verify();
        if (random.nextInt(4) == 0) {
            site.start(4);
        }
        Optional<String> id = ClusterId.of(site.topology(1));
        // A node heals itself only once a day, so each is the victim once.
        List<Integer> victims = new ArrayList<>(List.of(1, 2, 3));
        Collections.shuffle(victims, random);
        for (int round = 0; round < ROUNDS; round++) {
            site.await(60, "the voters", () -> site.members().stream()
                    .allMatch(at -> site.node(at).canVote()));
            int victim = victims.get(round);
            List<Integer> others = new ArrayList<>(victims);
            others.remove(round);
            Collections.shuffle(others, random);
            int refusals = site.node(victim).refusals();
            boolean mayNeedOperator = runRound(victim, others.get(0), others.get(1), round == ROUNDS - 1);
            site.verify();
            if (!mayNeedOperator && site.node(victim).refusals() > refusals) {
                throw new Violation(
                        Promise.STARTS_AGAIN, "node" + victim + " needed an operator beside intact replicas");
            }
            if (!id.equals(ClusterId.of(site.topology(1)))) {
                throw new Violation(Promise.NO_VALUE_OUT_OF_NOWHERE, "The cluster's id has changed");
            }
        }
        return site.application.counts();
    }

    private void runOtherCluster() {
        if (!site.neighbour().node(1).wasStarted()) {
            site.neighbour().bootstrap().application.deleteSome();
            site.neighbour().crash(1, 2, 3);
        }
    }

    /** Returns whether the victim may need the operator. */
    private boolean runRound(int victim, int laggard, int witness, boolean isLast) {
        interruptsHealing = false;
        if (isLast && random.nextInt(3) == 0) {
            damageTwo(victim, witness);
            return true;
        }
        if (random.nextInt(5) == 0) {
            recordEvent("damage after a purge");
            site.deleteAndPurge();
        }
        if (random.nextInt(4) > 0) {
            site.crash(laggard);
        }
        site.application.createKeys();
        site.application.deleteSome();
        site.application.incrementCounter();
        site.advance(UNDETECTABLE_WINDOW_MILLIS);
        if (random.nextInt(4) > 0) {
            site.crash(witness);
        }
        if (random.nextInt(3) == 0 && site.node(victim).damageRows(row -> row[row.length - 1] == '3')) {
            site.node(laggard).start();
            site.probe();
            site.node(witness).start();
            site.await(120, "the healing", () -> !site.node(victim).isDamaged());
            return false;
        }
        stop(victim);
        site.node(laggard).start();
        if (random.nextInt(6) == 0) {
            swapDirectory(victim, witness);
            return false;
        }
        interruptsHealing = random.nextInt(3) == 0;
        damageFile(victim);
        boolean staysDown = !site.node(witness).isRunning() && random.nextInt(5) == 0;
        if (staysDown) {
            recordEvent("member stays down");
            site.advance(60_000);
            site.probe();
        }
        site.node(witness).start();
        site.probe();
        return staysDown;
    }

    /** Damages two nodes while the third holds every write. Their votes may be lost, which the operator then confirms. */
    private void damageTwo(int one, int other) {
        recordEvent("two damaged");
        site.advance(UNDETECTABLE_WINDOW_MILLIS);
        stop(one);
        stop(other);
        site.application.notePurgedKeys();
        damageFile(one);
        damageFile(other);
        site.advance(60_000);
        site.probe();
        site.awaitStable(120);
        site.advance(10_000);
        if (!site.members().stream().allMatch(at -> site.node(at).canVote())) {
            site.request(1, new CoordinatorMessages.Confirm());
        }
    }

    private void stop(int number) {
        if (random.nextInt(3) == 0) {
            site.node(number).stop();
            site.await(30, "a clean stop", () -> !site.node(number).isRunning());
        }
        site.crash(number);
    }

    /** Damages a random file, and restarts the node with some settings omitted, so that it must rely on its files. */
    private void damageFile(int victim) {
        String file = random.nextInt(4) == 0
                ? site.lastSegment(victim)
                : oneOf(List.copyOf(site.node(victim).copyFiles().keySet()));
        FileDamage damage = oneOf(List.of(FileDamage.values()));
        recordEvent("damaged " + file.replaceAll("-[0-9]+", ""));
        recordEvent("file " + damage);
        site.damage(victim, file, damage, random);
        site.reboot(
                victim,
                random.nextBoolean() ? new String[] {"conflicts"} : new String[] {"conflicts", "cluster.peers"});
        if (random.nextInt(3) == 0) {
            site.node(victim).crashAtDiskOperation(random.nextInt(60), true);
            site.advance(1_000);
            site.node(victim).disk().cancelPowerLoss();
            site.node(victim).start();
        }
        site.probe();
    }

    private void swapDirectory(int victim, int witness) {
        recordEvent("directory swapped");
        runOtherCluster();
        SimNode node = site.node(victim);
        Map<String, byte[]> own = node.copyFiles();
        node.replaceFiles(site.neighbour().node(victim).copyFiles());
        site.reboot(victim);
        site.probe();
        site.node(witness).start();
        site.probe();
        site.application.incrementCounter();
        site.crash(victim);
        node.replaceFiles(random.nextBoolean() ? own : Map.of());
        node.start();
    }

    private void recordEvent(String event) {
        cluster().coverage().count(event);
        cluster().log(() -> "fault: " + event);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
