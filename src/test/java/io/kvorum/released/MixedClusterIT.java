package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.config.BuildVersion;
import io.kvorum.process.LocalNode;
import io.kvorum.process.LocalNodes;
import io.kvorum.testing.EventSource;
import io.kvorum.testing.Http;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of a released build and of today's are members of one cluster: so does everybody upgrade, one node after the other. */
@Tag("released")
@NeedsPosix
class MixedClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int RACES = 100;

    @TempDir
    private Path directory;

    private final LwwKeys keys = new LwwKeys();

    private static Path released;
    private static Path today;

    @BeforeAll
    static void findJars() {
        assumeTrue(Release.areJarsGiven(), Release.HOW);
        released = Release.LAST.jar();
        today = Java.kvorumJar();
    }

    private static void assertFoundByWayOfAll(SampleKeys keys, String set, List<NodeApi> nodes) {
        nodes.forEach(node -> keys.assertFound(set, node));
    }

    @Test
    @Tag("full")
    void a_node_that_was_away_gets_from_either_build_what_it_missed_and_goes_on_as_either() {
        try (LocalNodes cluster = keys.cluster(directory, 3, 0)) {
            cluster.startFounders(released, today);
            List<NodeApi> all = cluster.founders();
            keys.write("at first: ", all);
            assertFoundByWayOfAll(keys, "at first: ", all);

            cluster.node(1).kill();
            keys.write("without the released one: ", all.subList(1, 3), "2");
            cluster.start(today, 1);
            awaitHeldByAll(keys, "without the released one: ", all);

            cluster.node(2).stop();
            keys.write("without the one of today: ", List.of(all.get(0), all.get(2)), "2");
            cluster.start(released, 2);
            awaitHeldByAll(keys, "without the one of today: ", all);

            assertFoundByWayOfAll(keys, "at first: ", all);
            assertFoundByWayOfAll(keys, "without the released one: ", all);
            assertFoundByWayOfAll(keys, "without the one of today: ", all);
        }
    }

    private static void awaitHeldByAll(SampleKeys keys, String set, List<NodeApi> nodes) {
        await(set).atMost(PATIENCE).until(() -> keys.isHeldAlike(set, nodes));
    }

    @Test
    void nodes_of_either_build_join_and_leave_by_way_of_the_other() {
        try (LocalNodes cluster = keys.cluster(directory, 3, 2)) {
            cluster.startFounders(released, today);
            keys.write("of three: ", cluster.founders());

            cluster.join(today, 4, 1);
            cluster.join(released, 5, 2);
            List<NodeApi> five =
                    List.of(cluster.api(1), cluster.api(2), cluster.api(3), cluster.api(4), cluster.api(5));
            assertFoundByWayOfAll(keys, "of three: ", five);
            // Each node is asked for keys that it has to pass on to others.
            keys.write("of five: ", five);
            assertFoundByWayOfAll(keys, "of five: ", five);

            cluster.leave(1, 4);
            cluster.leave(2, 5);
            List<NodeApi> three = five.subList(2, 5);
            assertFoundByWayOfAll(keys, "of three: ", three);
            assertFoundByWayOfAll(keys, "of five: ", three);
        }
    }

    @Test
    @Tag("full")
    void a_new_node_that_names_released_ones_as_its_peers_becomes_a_member_of_their_cluster() {
        try (LocalNodes cluster = keys.cluster(directory, 3, 1)) {
            cluster.startFounders(released);
            keys.write("of three: ", cluster.founders());

            cluster.start(today, 4);
            List<NodeApi> four = List.of(cluster.api(1), cluster.api(2), cluster.api(3), cluster.api(4));
            assertFoundByWayOfAll(keys, "of three: ", four);
            keys.write("of four: ", four);
            assertFoundByWayOfAll(keys, "of four: ", four);
        }
    }

    @Test
    void a_released_node_may_come_late_to_a_new_cluster_that_is_held_at_its_level() {
        try (LocalNodes cluster = keys.cluster(directory, 3, 0)) {
            cluster.set("cluster.founders=majority");
            cluster.node(1).set("cluster.maxLevel=" + Release.LAST.level());
            cluster.node(1).install(today).start();
            cluster.start(today, 2);
            assertThat(cluster.api(1).put("session", "Ada", "?ttl=1h").status()).isEqualTo(200);

            cluster.start(released, 3);
            assertThat(cluster.api(3).get("session").value()).isEqualTo("Ada");
            keys.write("of three: ", cluster.founders());
            assertFoundByWayOfAll(keys, "of three: ", cluster.founders());
        }
    }

    @Test
    void a_node_refuses_to_migrate_beside_a_member_of_a_lower_level_and_migrates_after_all_have_stopped() {
        try (LocalNodes cluster = keys.cluster(directory, 3, 0)) {
            cluster.set("cluster.maxLevel=8").startFounders(released);
            keys.write("at level 8: ", cluster.founders());
            LocalNode first = cluster.node(1);
            first.stop();
            first.unset("cluster.maxLevel");

            first.install(today).start();
            first.process().assertExitsWith(1);
            assertThat(first.process().output())
                    .contains("is running at protocol level 8", "Stop all nodes", "first upgrade to 0.11.0");
            assertThat(directory.resolve(LocalNode.DATA).resolve("node1/identity.json"))
                    .content()
                    .contains("\"format\":8");

            cluster.node(2).stop();
            cluster.node(3).kill();
            cluster.all().forEach(node -> node.unset("cluster.maxLevel"));
            cluster.startFounders(today);
            assertFoundByWayOfAll(keys, "at level 8: ", cluster.founders());
            keys.assertConditionsHold("at level 8: ", cluster.api(1), cluster.api(3));
        }
    }

    @Test
    void conditions_ends_and_command_lines_work_across_the_builds() throws InterruptedException, ExecutionException {
        try (LocalNodes cluster = keys.cluster(directory, 3, 0)) {
            // Two nodes of today could found the cluster without a released one that starts slowly.
            cluster.startFounders(released, today);
            keys.write("one: ", cluster.founders());
            keys.assertConditionsHold("one: ", cluster.api(1), cluster.api(2));
            keys.write("two: ", cluster.founders());
            keys.assertConditionsHold("two: ", cluster.api(2), cluster.api(1));
            assertOneWinsEachRace(cluster.founders());
            assertEndedLockIsFree(cluster.api(1), cluster.api(2));
            assertEndedLockIsFree(cluster.api(2), cluster.api(1));

            assertAddsTakesAndWatchesWork(cluster.api(1), cluster.api(2));
            assertAddsTakesAndWatchesWork(cluster.api(2), cluster.api(1));

            WritesWithIds.assertAnsweredAgain("ids one: ", cluster.api(1), cluster.api(2));
            WritesWithIds.assertAnsweredAgain("ids two: ", cluster.api(2), cluster.api(1));

            assertCommandsWork(cluster, released, 2);
            assertCommandsWork(cluster, today, 1);
        }
    }

    /** Adds, directories, takes, and a watch that begins at one build and resumes at the other. */
    private static void assertAddsTakesAndWatchesWork(NodeApi first, NodeApi second) {
        String prefix = "at" + first.base().getPort() + "/";
        String path = "/kv/" + prefix + "visits/today";
        String watch = "/kv?watch=true&prefix=" + prefix;
        String since;
        try (EventSource events = new EventSource(first.base().getPort(), watch)) {
            since = events.next("synced").id();
        }
        for (NodeApi node : List.of(first, second)) {
            assertThat(LwwKeys.served(() -> Http.patch(node.base() + path + "?add=2"))
                            .status())
                    .isEqualTo(200);
        }
        assertThat(Http.get(first.base() + "/kv?delimiter=/&prefix=" + prefix)
                        .json()
                        .getJsonArray("prefixes"))
                .containsExactly(prefix + "visits/");
        try (EventSource events = new EventSource(second.base().getPort(), watch + "&since=" + since)) {
            assertThat(assertTimeoutPreemptively(PATIENCE, () -> events.next("put"))
                            .data()
                            .getString("key"))
                    .isEqualTo(prefix + "visits/today");
        }
        assertThat(LwwKeys.served(() -> Http.delete(first.base() + path + "?take=true"))
                        .json()
                        .getValue("value"))
                .isEqualTo(4);
        assertThat(Http.get(second.base() + path).status()).isEqualTo(404);
    }

    private static void assertOneWinsEachRace(List<NodeApi> nodes) throws InterruptedException, ExecutionException {
        ExecutorService racers = Executors.newFixedThreadPool(nodes.size());
        try {
            for (int i = 0; i < RACES; i++) {
                String key = "race" + i;
                List<Integer> statuses = new ArrayList<>();
                for (Future<Integer> ended : racers.invokeAll(nodes.stream()
                        .<Callable<Integer>>map(node -> () -> create(node, key))
                        .toList())) {
                    statuses.add(ended.get());
                }
                assertThat(statuses).as(key).containsOnlyOnce(200).containsOnly(200, 412);
            }
        } finally {
            racers.shutdownNow();
        }
    }

    private static int create(NodeApi node, String keyAndQuery) {
        return LwwKeys.served(() -> Http.put(node.base() + "/kv/" + keyAndQuery, "mine", "If-None-Match", "*"))
                .status();
    }

    private static void assertEndedLockIsFree(NodeApi first, NodeApi second) {
        String key = "lease" + first.base().getPort();
        assertThat(create(first, key + "?ttl=200ms")).isEqualTo(200);
        await().atMost(PATIENCE).until(() -> create(second, key) == 200);
        assertThat(create(first, key)).isEqualTo(412);
    }

    /** @param at a node of the other build */
    private static void assertCommandsWork(LocalNodes cluster, Path jar, int at) {
        String server = " --timeout 30000 --server " + cluster.node(at).address();
        String key = "command/" + at;
        cluster.command(jar, "put " + key + " Ada --if-absent --ttl 1h" + server);
        assertThat(cluster.command(jar, "get " + key + server)).isEqualTo("Ada\n");
        assertThat(cluster.command(jar, "export - --prefix " + key + server)).contains(key, "Ada", "expires");
        assertThat(cluster.command(jar, "lock nightly" + server + " -- echo locked"))
                .contains("locked");
        assertThat(cluster.command(jar, "cluster status" + server))
                .contains(Release.LAST.version(), BuildVersion.read());
    }
}
