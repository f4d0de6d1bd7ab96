package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestNodes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data directories that released builds left open whole. Those of another build are written by its jar: see {@link Release}. */
class StoredNodesTest {
    @TempDir
    private Path directory;

    private static Stream<StoredNodes> stored() {
        return Stream.concat(inMemory(), onDisk());
    }

    /** All of the latest release, and a killed cluster of each older one. The other tests here open their single nodes. */
    private static boolean isUsual(StoredNodes stored) {
        return stored.build() == Release.LAST || (stored.nodes() == 3 && stored.killed() && !stored.onDisk());
    }

    private static Stream<StoredNodes> usualVariants() {
        return stored().filter(StoredNodesTest::isUsual);
    }

    private static Stream<StoredNodes> furtherVariants() {
        return stored().filter(stored -> !isUsual(stored));
    }

    private static Stream<StoredNodes> onDisk() {
        return Stream.of(Release.values())
                .filter(Release::hasDiskEngine)
                .flatMap(build -> Stream.of(
                        new StoredNodes(build, 1, false, true),
                        new StoredNodes(build, 1, true, true),
                        new StoredNodes(build, 3, true, true)));
    }

    private static Stream<StoredNodes> killedSingles() {
        return stored().filter(stored -> stored.nodes() == 1 && stored.killed());
    }

    private static Stream<StoredNodes> inMemory() {
        return Stream.of(Release.values())
                .flatMap(build -> Stream.of(
                        new StoredNodes(build, 1, false),
                        new StoredNodes(build, 1, true),
                        new StoredNodes(build, 3, false),
                        new StoredNodes(build, 3, true)));
    }

    @BeforeAll
    static void writeWhenAsked(@TempDir Path scratch) throws IOException {
        for (StoredNodes nodes :
                stored().filter(nodes -> nodes.build().isToWrite()).toList()) {
            nodes.write(Files.createTempDirectory(scratch, "cluster"));
        }
    }

    @ParameterizedTest
    @MethodSource("inMemory")
    void every_store_opens_with_all_that_was_written_to_it(StoredNodes stored) throws IOException {
        for (int i = 1; i <= stored.nodes(); i++) {
            MemoryStore store = new MemoryStore("node" + i, stored.filesOf("node" + i));
            stored.build().keys().assertHeld(StoredNodes.SETS, store);
        }
    }

    @ParameterizedTest
    @MethodSource("usualVariants")
    @Tag("long")
    void nodes_start_at_new_addresses_and_answer_for_every_key(StoredNodes stored) throws IOException {
        assertServesEveryKey(stored);
    }

    @ParameterizedTest
    @MethodSource("furtherVariants")
    @Tag("long")
    @Tag("full")
    void so_do_the_other_directories_of_older_releases(StoredNodes stored) throws IOException {
        assertServesEveryKey(stored);
    }

    private void assertServesEveryKey(StoredNodes stored) throws IOException {
        stored.unpack(directory);
        SampleKeys keys = stored.build().keys();
        List<String> settings = new ArrayList<>(keys.settings());
        settings.add("quorum.n=" + stored.nodes());
        // Only a cluster with siblings has had to name its policy.
        settings.remove("conflicts=lww");
        if (stored.onDisk()) {
            settings.add("storage.engine=disk");
        }
        try (TestNodes nodes = new TestNodes(directory).with(settings.toArray(String[]::new))) {
            nodes.start(stored.nodes());
            List<NodeApi> apis = IntStream.rangeClosed(1, stored.nodes())
                    .mapToObj(i -> new NodeApi(URI.create(nodes.url("node" + i, "/"))))
                    .toList();
            apis.forEach(api -> StoredNodes.SETS.forEach(set -> keys.assertFound(set, api)));
            if (keys instanceof LwwKeys lww) {
                StoredNodes.SETS.forEach(set -> lww.assertConditionsHold(set, apis.get(0), apis.get(apis.size() - 1)));
            }
            if (stored.build().knowsLevel6()) {
                StoredNodes.SETS.forEach(set -> WritesWithIds.assertNotAppliedAgain(set, apis.get(apis.size() - 1)));
            }
            apis.forEach(
                    api -> assertThat(api.getPath("/metrics").text()).containsPattern("\nkvorum_cluster_level [89]"));
            keys.write("today: ", apis);
            keys.assertFound("today: ", apis.get(0));
        }
    }

    @ParameterizedTest
    @MethodSource("killedSingles")
    @Tag("medium")
    void a_killed_node_is_converted_to_the_other_engine_and_back(StoredNodes stored) throws IOException {
        Release build = stored.build();
        stored.unpack(directory);
        for (String engine : stored.onDisk() ? List.of("memory", "disk") : List.of("disk", "memory")) {
            List<String> settings = new ArrayList<>(build.keys().settings());
            settings.addAll(List.of("quorum.n=1", "storage.engine=" + engine));
            try (TestNodes nodes = new TestNodes(directory).with(settings.toArray(String[]::new))) {
                nodes.start(1);
                NodeApi api = new NodeApi(URI.create(nodes.url("node1", "/")));
                StoredNodes.SETS.forEach(set -> build.keys().assertFound(set, api));
            }
        }
    }
}
