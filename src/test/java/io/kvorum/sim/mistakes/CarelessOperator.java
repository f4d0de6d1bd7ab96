package io.kvorum.sim.mistakes;

import io.kvorum.check.History;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Simulates operator errors. It runs two clusters with the same name and node ids under load, and makes a few random, common mistakes,
 * undoing each before the next. Neither {@link Application} may lose a write, or read a deleted value or one from the other cluster.
 */
public final class CarelessOperator {
    private static final int FOUNDERS = 3;
    private static final int MISTAKES = 4;
    private static final int UNDO_SECONDS = 15;
    private static final int RECOVERY_SECONDS = 120;

    private final Random random;
    private final Site production;
    private int nextUnusedNumber = Site.MACHINES + 1;

    public CarelessOperator(long seed, Tuning tuning, Consumer<String> log) {
        // Scramble the seed, because consecutive seeds start with similar random numbers.
        random = new Random(new Random(seed).nextLong());
        production = Site.create(
                FOUNDERS, FOUNDERS, oneOf(List.of(ConflictPolicy.values())), seed, tuning.withAmpleMemory(), log);
    }

    public SimCluster cluster() {
        return production.cluster;
    }

    /** Runs the simulation, and returns the operation counts of the first cluster. */
    public History.Counts run() {
        List<Site> sites =
                List.of(production.bootstrap(), production.neighbour().bootstrap());
        sites.forEach(site -> site.application.startBackgroundWorkload());
        List<Consumer<Site>> mistakes = List.of(
                this::joinWrongAddress,
                this::configureWrongAddress,
                this::reuseAddress,
                this::forgetConflicts,
                this::bootRemovedNodes);
        for (int made = 0; made < MISTAKES; made++) {
            oneOf(mistakes).accept(oneOf(sites));
            sites.forEach(site -> site.awaitStable(RECOVERY_SECONDS));
            sites.forEach(site -> site.application.verify());
        }
        return production.application.counts();
    }

    /** Adds one or two members at the other cluster's addresses, where a node may run, start later or never start. */
    private void joinWrongAddress(Site site) {
        Site other = site.neighbour();
        List<Integer> added = new ArrayList<>();
        for (int typos = 1 + random.nextInt(2); typos > 0; typos--) {
            int target = 2 + random.nextInt(Site.MACHINES - 1);
            boolean startsLater = other.node(target).isRunning() && random.nextBoolean();
            int id = site.node(target).wasStarted() ? nextUnusedNumber++ : target;
            if (startsLater) {
                other.crash(target);
            }
            onceOrTwice(() -> {
                boolean isAdded =
                        site.join(randomFounder(), id, other.address(target)).succeeded();
                recordMistake(isAdded ? "wrong address joined" : "wrong address refused");
            });
            added.add(id);
            if (startsLater) {
                other.node(target).start();
            }
            waitRandomTime();
        }
        added.forEach(id -> onceOrTwice(() -> site.leave(randomFounder(), id, true)));
        site.awaitStable(UNDO_SECONDS);
    }

    /** Restarts a member, which may have lost its disk, with an address of the other cluster among its seeds. */
    private void configureWrongAddress(Site site) {
        recordMistake("wrong seed");
        int number = randomFounder();
        int peer = number % FOUNDERS + 1;
        String wrong = site.neighbour().address(random.nextBoolean() ? peer : randomFounder());
        String peers = "cluster.peers=" + site.peersOf(number).replace(site.address(peer), wrong);
        site.crash(number);
        if (random.nextInt(4) == 0) {
            site.node(number).wipe();
            site.reboot(number, peers);
        } else {
            site.reboot(number, random.nextBoolean() ? peers : "cluster.join=" + wrong);
            site.await(UNDO_SECONDS, "a member to start with a wrong seed", site.node(number)::isUp);
        }
        waitRandomTime();
        site.reboot(number);
    }

    /** Gives a node of the other cluster the address of a member that is down. */
    private void reuseAddress(Site site) {
        recordMistake("address reused");
        int number = randomFounder();
        int successor = random.nextBoolean() ? number : randomFounder();
        site.crash(number);
        site.cluster.changeAddress(site.node(number), "unplugged:7000");
        site.neighbour().reboot(successor, "http.advertised=" + site.address(number));
        waitRandomTime();
        site.neighbour().reboot(successor);
        site.reboot(number);
    }

    /** Starts a new, existing or wiped node without the {@code conflicts} setting. A new node may first try the wrong value. */
    private void forgetConflicts(Site site) {
        recordMistake("conflicts forgotten");
        int number = 1 + random.nextInt(Site.MACHINES);
        boolean isMember = site.members().contains(number);
        site.crash(number);
        if (isMember && random.nextBoolean()) {
            site.node(number).wipe();
        } else if (!isMember && random.nextBoolean()) {
            boolean hasSiblings = site.cluster.settings().policy() == ConflictPolicy.SIBLINGS;
            site.rebootExpectingRefusal(number, hasSiblings ? "conflicts=lww" : "conflicts=siblings");
            recordMistake("newcomer refused");
        }
        site.configure(number, "conflicts");
        site.start(number);
    }

    /** Removes one or two nodes, purges keys that they hold, and lets them return with their files. */
    private void bootRemovedNodes(Site site) {
        int[] numbers = random.nextInt(3) == 0 ? new int[] {4, 5} : new int[] {4};
        site.start(numbers);
        site.application.createKeys();
        for (int number : numbers) {
            if (random.nextInt(6) == 0) {
                recordMistake("dead node removed");
                site.crash(number);
            }
            site.remove(number);
            if (random.nextInt(3) > 0) {
                site.crash(number);
            }
        }
        site.deleteAndPurge();
        if (numbers.length == 1 && random.nextBoolean()) {
            recordMistake("removed node added again");
            onceOrTwice(() -> site.join(randomFounder(), 4, site.address(4)));
            site.node(4).start();
        } else {
            recordMistake("removed node booted");
            if (random.nextInt(4) == 0) {
                site.rebootExpectingRefusal(
                        4, "cluster.join=" + site.neighbour().address(randomFounder()));
            }
            Arrays.stream(numbers)
                    .forEach(number -> site.reboot(number, "cluster.join=" + site.address(randomFounder())));
        }
        if (random.nextBoolean()) {
            site.advance(random.nextInt(1 << random.nextInt(10)));
            site.reboot(4);
        }
        site.start(numbers);
    }

    private void onceOrTwice(Runnable command) {
        command.run();
        if (random.nextInt(3) == 0) {
            recordMistake("command repeated");
            command.run();
        }
    }

    private void waitRandomTime() {
        production.advance(random.nextInt(8_000));
    }

    private void recordMistake(String mistake) {
        cluster().coverage().count(mistake);
        cluster().log(() -> "operator: " + mistake);
    }

    private int randomFounder() {
        return 1 + random.nextInt(FOUNDERS);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
