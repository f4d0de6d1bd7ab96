package io.kvorum.replication.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.replication.CoordinatorFixture;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.request.Directory;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.ring.Ring;
import io.kvorum.testing.ListingOracle;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lists with a delimiter, over replicas that differ. */
class DirectoryCoordinationTest {
    private static final Directory ROOT = new Directory("", "/");

    private final Cluster cluster = new Cluster(3);

    /** With N = 3, W = 2 and R = 2; node1 coordinates. */
    private static final class Cluster {
        private final VirtualTime time = new VirtualTime();
        private final List<String> nodes;
        private final InstantReplicas replicas;
        private final Ring ring;
        private final ListPath lists;
        private final List<String> read = new ArrayList<>();

        Cluster(int members) {
            nodes = IntStream.rangeClosed(1, members).mapToObj(i -> "node" + i).toList();
            replicas = new InstantReplicas("node1", nodes.subList(1, members).toArray(String[]::new));
            replicas.atEachFetch = read::add;
            ring = Rings.of(1, nodes, 8);
            lists = ListPaths.over(replicas, time, () -> ring);
        }

        /** @param missedBy a replica that lacks the key; null for none */
        void put(String key, String missedBy) {
            ring.preferenceList(key, 3).nodes().stream()
                    .filter(node -> !node.equals(missedBy))
                    .forEach(node -> replicas.put(node, value(key)));
        }

        /** @param missedBy a member that still holds the value, replica or not; null for none */
        void delete(String key, String missedBy) {
            Record tombstone = Versions.after(value(key), "node2@1", 2_000, null);
            ring.preferenceList(key, 3).nodes().forEach(node -> replicas.put(node, tombstone));
            if (missedBy != null) {
                replicas.put(missedBy, value(key));
            }
        }

        private static Record value(String key) {
            return Versions.first(key, "node1@1", 1_000, "v");
        }

        Future<ListAnswer> page(Directory directory, String readable, String after, int limit) {
            RequestOptions options = RequestOptions.NONE.with(RequestFields.PREFIX, readable);
            return lists.list(new ListRequest(options, after, limit, time.deadlineAfter(2_000), directory));
        }

        /** All entries, page by page. */
        List<String> list(Directory directory, String readable, String after, int limit) {
            List<String> names = new ArrayList<>();
            String next = after;
            do {
                Future<ListAnswer> page = page(directory, readable, next, limit);
                assertThat(page.succeeded())
                        .as(() -> String.valueOf(page.cause()))
                        .isTrue();
                assertThat(page.result().entries()).hasSizeLessThanOrEqualTo(limit);
                page.result().entries().forEach(entry -> names.add(entry.key()));
                assertThat(names).doesNotHaveDuplicates();
                next = page.result().next();
            } while (next != null);
            return names;
        }

        List<String> list() {
            return list(ROOT, "", null, 100);
        }
    }

    @Test
    void replicas_that_agree_are_asked_once_and_no_key_is_read_however_many_lie_below() {
        IntStream.range(0, 3_000).forEach(i -> cluster.put("d" + i % 3 + "/" + i, null));
        cluster.put("d1", null);

        assertThat(cluster.page(ROOT, "", null, 100).result().entries())
                .extracting(entry -> entry.key() + (entry.isPrefix() ? " prefix" : " key"))
                .containsExactly("d0/ prefix", "d1 key", "d1/ prefix", "d2/ prefix");
        assertThat(cluster.replicas.lists).as("two members, asked once").isEqualTo(2);
        assertThat(cluster.read).isEmpty();
    }

    @Test
    void a_replica_that_missed_the_deletes_does_not_bring_a_subdirectory_back() {
        cluster.delete("gone/1", "node1");
        cluster.delete("gone/2", "node1");
        cluster.put("there/1", null);

        assertThat(cluster.list()).containsExactly("there/");
    }

    @Test
    void a_key_is_found_behind_the_stale_first_keys_of_all_members() {
        cluster.nodes.forEach(node -> cluster.delete("a/" + node, node));
        cluster.put("a/z", null);

        assertThat(cluster.list()).containsExactly("a/");
    }

    @Test
    void one_replica_s_long_run_of_stale_keys_is_not_read_when_another_knows_a_key_behind_it() {
        IntStream.range(0, 1_000).forEach(i -> cluster.delete("a/" + i, "node1"));
        List.of("a/z", "b").forEach(key -> cluster.put(key, null));

        assertThat(cluster.list(ROOT, "", null, 1)).containsExactly("a/", "b");
        assertThat(Set.copyOf(cluster.read)).containsExactlyInAnyOrder("a/0", "a/z");
    }

    @Test
    void a_subdirectory_of_only_stale_keys_takes_few_questions() {
        IntStream.range(0, 1_000).forEach(i -> cluster.delete("a/" + i, "node1"));

        assertThat(cluster.list()).isEmpty();
        assertThat(cluster.replicas.lists).isLessThan(30);
    }

    @Test
    void a_subdirectory_in_which_the_members_stopped_looking_is_searched_to_its_end() {
        cluster.replicas.maxPassedOver = 10;
        IntStream.range(0, 100).forEach(i -> cluster.delete((i % 2 == 0 ? "a/" : "b/") + i, null));
        List.of("a/z", "c").forEach(key -> cluster.put(key, null));

        assertThat(cluster.list()).containsExactly("a/", "c");
    }

    @Test
    void a_probe_that_fails_ends_the_page_before_its_subdirectory_and_not_the_list() {
        cluster.put("a/1", null);
        cluster.nodes.forEach(node -> cluster.delete("b/" + node, node));
        cluster.put("b/z", null);
        cluster.replicas.atEachList = request -> {
            if (request.directory() == null) {
                List.of("node2", "node3").forEach(node -> cluster.replicas.failing.put(node, FailureCode.UNAVAILABLE));
            }
        };

        ListAnswer page = cluster.page(ROOT, "", null, 100).result();
        assertThat(page.entries()).extracting(ListEntry::key).containsExactly("a/");
        assertThat(page.next()).isEqualTo("a/");
        assertThat(CoordinatorFixture.failure(cluster.page(ROOT, "", "a/", 100)))
                .isEqualTo(FailureCode.READ_QUORUM_UNAVAILABLE);
    }

    @Test
    void a_probe_sees_no_key_that_the_caller_may_not_read() {
        cluster.delete("a/mine/1", "node1");
        cluster.put("a/theirs", null);

        assertThat(cluster.list(ROOT, "a/mine/", null, 100)).isEmpty();
    }

    @Test
    void a_prefix_is_shown_exactly_if_a_key_below_it_has_a_value_however_the_members_differ() {
        Seeds.forEach(300, (random, i) -> {
            Cluster any = new Cluster(3 + random.nextInt(4));
            List<String> live = fill(any, random);
            impair(any, random);
            Directory directory = new Directory(text(random, random.nextInt(2)), text(random, 1 + random.nextInt(2)));
            String readable = directory.prefix() + text(random, random.nextInt(3) / 2);
            String after = random.nextBoolean() ? null : text(random, 3);
            live.removeIf(key -> !key.startsWith(readable));

            assertThat(any.list(directory, readable, after, 1 + random.nextInt(random.nextBoolean() ? 2 : 30)))
                    .isEqualTo(ListingOracle.names(live, directory.prefix(), directory.delimiter(), after));
        });
    }

    /** Writes and deletes keys, each of which one member may miss; returns those with a value. */
    private static List<String> fill(Cluster any, Random random) {
        List<String> live = new ArrayList<>();
        int deletedPercent = 50 + random.nextInt(50);
        IntStream.range(0, 100)
                .mapToObj(i -> text(random, 1 + random.nextInt(5)))
                .distinct()
                .forEach(key -> {
                    String missedBy = random.nextInt(4) == 0 ? null : any.nodes.get(random.nextInt(any.nodes.size()));
                    if (random.nextInt(100) < deletedPercent) {
                        any.delete(key, missedBy);
                    } else {
                        any.put(key, missedBy);
                        live.add(key);
                    }
                });
        return live;
    }

    /** One member may be down or still receive its ranges, and all may stop looking early. */
    private static void impair(Cluster any, Random random) {
        any.replicas.maxPassedOver = 1 + random.nextInt(random.nextBoolean() ? 3 : 100);
        int kind = random.nextInt(3);
        if (kind == 0) {
            any.replicas.failing.put("node2", FailureCode.UNAVAILABLE);
        } else if (kind == 1) {
            any.replicas.among.put("node2", Rings.members());
        }
    }

    private static String text(Random random, int length) {
        StringBuilder text = new StringBuilder();
        random.ints(length, 0, 4).forEach(i -> text.appendCodePoint(new int[] {'/', 'a', 0xFFFD, 0x1F600}[i]));
        return text.toString();
    }
}
