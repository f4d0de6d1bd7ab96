package io.kvorum.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.process.LocalNode;
import io.kvorum.process.LocalNodes;
import io.kvorum.released.LwwKeys;
import io.kvorum.released.Release;
import io.kvorum.replication.RepairMode;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Seeds;
import io.kvorum.version.Build;
import io.kvorum.version.ConflictPolicy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The nodes of a cluster are exchanged for those of another build, one by one and with their data, while clients work. With
 * two of three nodes up, W=2 and R=2 every request that reaches a running node must be answered, and nothing is lost.
 */
@Tag("released")
@NeedsPosix
class RollingUpgradeIT {
    private static final int HIGHEST = Build.running("").highest();
    private static final int CLIENTS = 3;
    private static final int CALLS_WHILE_DOWN = 80;
    /** So long that on a busy machine no deadline decides. */
    private static final int TIMEOUT_MILLIS = 30_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<String> sets = new ArrayList<>();

    private static Path today;

    @BeforeAll
    static void findJars() {
        assumeTrue(Release.areJarsGiven(), Release.HOW);
        today = Java.kvorumJar();
    }

    @Test
    void a_released_cluster_is_upgraded_and_taken_back_under_load_until_its_level_is_let_go() {
        Release release = Release.LAST;
        Path released = release.jar();
        Random random = new Random(Seeds.seed());
        NemesisSettings settings = new NemesisSettings(
                3, ConflictPolicy.LWW, oneOf(RepairMode.values(), random), TIMEOUT_MILLIS, TIMEOUT_MILLIS / 2);
        try (Cluster cluster = new Cluster(settings, LocalNodes.ofAnyBuild(directory, settings.nodes(), 0))) {
            cluster.nodes().forEach(node -> node.install(released));
            cluster.startNodes();
            Aftermath aftermath = new Aftermath(cluster, random);
            checkAndAddKeys("at first: ", cluster);

            cluster.nodes().forEach(node -> node.install(today));
            LocalNode holder = oneOf(cluster.nodes(), random).set("cluster.maxLevel=" + release.level());
            restartAll("held", cluster, release.level(), random);
            aftermath.judge();
            checkAndAddKeys("held: ", cluster);

            holder.unset("cluster.maxLevel");
            cluster.nodes().forEach(node -> node.install(released));
            restartAll("back", cluster, release.level(), random);
            aftermath.judge();
            checkAndAddKeys("back: ", cluster);

            cluster.nodes().forEach(node -> node.install(today));
            restartAll("risen", cluster, HIGHEST, random);
            aftermath.judge();
            checkAndAddKeys("risen: ", cluster);

            if (HIGHEST > release.level()) {
                assertCannotGoBack(oneOf(cluster.nodes(), random), release);
            } else {
                cluster.nodes().forEach(node -> node.install(released));
                restartAll("back again", cluster, release.level(), random);
                aftermath.judge();
                checkAndAddKeys("back again: ", cluster);
            }
        }
    }

    private static void assertCannotGoBack(LocalNode node, Release release) {
        node.stop();
        node.install(release.jar()).start();
        node.process().assertExitsWith(1);
        assertThat(node.process().output())
                .containsPattern("identity.json has format " + HIGHEST + ", (but )?this version reads .*"
                        + release.level() + "[:.] .*version");
    }

    /** Documents, ends and reserved keys, which the clients do not write, go from build to build too. */
    private void checkAndAddKeys(String set, Cluster cluster) {

        LwwKeys keys = new LwwKeys();
        List<NodeApi> nodes = cluster.nodes().stream().map(LocalNode::api).toList();
        keys.write(set, nodes);
        sets.add(set);
        sets.forEach(written -> nodes.forEach(node -> keys.assertFound(written, node)));
    }

    private static void awaitLevel(LocalNode node, int level) {
        node.until(
                "at level " + level,
                () -> node.api().getPath("/metrics").text().contains("\nkvorum_cluster_level " + level + ".0"));
    }

    private static <T> T oneOf(T[] choices, Random random) {
        return oneOf(List.of(choices), random);
    }

    private static <T> T oneOf(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * In any order. The first node is killed, the second one stopped, the third one ends in either way.
     *
     * @param name begins the names of the clients
     * @param level at which the nodes are to write in the end, while the clients go on
     */
    private static void restartAll(String name, Cluster cluster, int level, Random random) {
        List<LocalNode> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, random);
        List<Boolean> killed = List.of(true, false, random.nextBoolean());
        try (FailoverClients clients = FailoverClients.start(cluster, name, CLIENTS, random)) {
            for (int i = 0; i < order.size(); i++) {
                LocalNode node = order.get(i);
                clients.restart(node, killed.get(i) ? node::kill : node::stop, CALLS_WHILE_DOWN);
            }

            cluster.nodes().forEach(node -> awaitLevel(node, level));
            clients.awaitAnswers(CALLS_WHILE_DOWN);
        } finally {
            System.out.println("Clients \"" + name + "\", " + cluster.report());
        }
    }
}
