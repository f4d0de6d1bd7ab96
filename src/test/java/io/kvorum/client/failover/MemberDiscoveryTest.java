package io.kvorum.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each host is called by one letter, and listens on port 1. A host without a response refuses connections. */
class MemberDiscoveryTest implements MemberDiscovery.Host {
    private static final String ID = "ours";

    private final Map<String, Future<Optional<NodeRanges>>> responses = new HashMap<>();
    private final List<Endpoint> asked = new ArrayList<>();
    private List<Endpoint> inUse = List.of();
    private MemberDiscovery discovery;
    private long now;

    @Override
    public Future<Optional<NodeRanges>> ask(Endpoint endpoint) {
        asked.add(endpoint);
        return responses.getOrDefault(endpoint.host(), Future.failedFuture("Connection refused"));
    }

    @Override
    public void use(List<Endpoint> endpoints) {
        inUse = endpoints;
    }

    private void responds(String host, String clusterId, String address, List<String> members) {
        responses.put(
                host,
                Future.succeededFuture(
                        Optional.of(new NodeRanges(KeyRanges.ALL, KeyRanges.NONE, clusterId, address, members))));
    }

    private static List<String> addresses(String hosts) {
        return hosts.chars().mapToObj(host -> (char) host + ":1").toList();
    }

    private void cluster(String clusterId, String hosts) {
        addresses(hosts).forEach(address -> responds(address.substring(0, 1), clusterId, address, addresses(hosts)));
    }

    private void start(String... endpoints) {
        discovery =
                new MemberDiscovery(Stream.of(endpoints).map(Endpoint::parse).toList(), true, this, () -> now);
        discovery.refreshIfDue();
    }

    private void refresh() {
        now += TimeUnit.SECONDS.toNanos(30);
        discovery.refreshIfDue();
    }

    private String hostsInUse() {
        assertThat(discovery.routing().preferredBy("key")).containsExactlyInAnyOrderElementsOf(inUse);
        return String.join("", inUse.stream().map(Endpoint::host).toList());
    }

    @Test
    void one_address_leads_to_all_members_and_each_is_asked_once() {
        cluster(ID, "abc");
        start("b:1");

        assertThat(hostsInUse()).isEqualTo("bac");
        assertThat(asked).hasSize(3);
    }

    @Test
    void the_routing_is_learned_once_the_last_listed_member_has_responded_or_failed() {
        cluster(ID, "abc");
        Promise<Optional<NodeRanges>> slow = Promise.promise();
        responses.put("c", slow.future());
        start("a:1");
        Future<KeyRouting> learned = discovery.learnedRouting();
        assertThat(learned.isComplete()).isFalse();

        slow.fail("Timed out");

        assertThat(learned.result().preferredBy("key")).hasSize(2);
    }

    @Test
    void members_that_refuse_hang_or_belong_to_another_cluster_are_not_used() {
        cluster(ID, "abcdef");
        responses.remove("b");
        responses.put("c", Promise.<Optional<NodeRanges>>promise().future());
        responds("d", "theirs", "d:1", addresses("dx"));
        responses.put("e", Future.succeededFuture(Optional.empty()));
        start("a:1");

        assertThat(hostsInUse()).isEqualTo("af");
        assertThat(asked).extracting(Endpoint::host).doesNotContain("x");

        cluster(ID, "abcdef");
        refresh();
        assertThat(hostsInUse()).isEqualTo("abcdef");
    }

    @Test
    void joins_and_leaves_are_followed_after_the_configured_node_has_gone() {
        cluster(ID, "abc");
        start("a:1");

        responses.clear();
        cluster(ID, "cd");
        refresh();

        assertThat(hostsInUse()).isEqualTo("acd");
        asked.clear();
        refresh();
        assertThat(asked).extracting(Endpoint::host).containsExactly("a", "c", "d");
    }

    @Test
    void a_node_that_has_left_is_dropped_although_another_still_lists_it() {
        cluster(ID, "abc");
        start("a:1");

        responds("b", ID, "", addresses("ac"));
        refresh();

        assertThat(hostsInUse()).isEqualTo("ac");
    }

    @Test
    void members_outlast_an_outage_of_the_network() {
        cluster(ID, "abc");
        start("a:1");

        responses.clear();
        refresh();

        assertThat(hostsInUse()).isEqualTo("abc");
    }

    @Test
    void members_of_the_old_cluster_are_dropped_when_the_configured_address_leads_to_a_new_one() {
        cluster(ID, "abc");
        start("a:1");

        cluster("restored", "ad");
        refresh();

        assertThat(hostsInUse()).isEqualTo("ad");
    }

    @Test
    void nothing_is_discovered_through_a_node_without_a_cluster_id_or_a_member_list() {
        cluster("", "abc");
        responds("d", ID, "", List.of());
        start("a:1", "d:1");

        assertThat(asked).extracting(Endpoint::host).containsExactly("a", "d");
    }

    @Test
    void members_are_called_over_tls_if_any_endpoint_is_and_cannot_name_a_scheme_or_path() {
        responds("a", ID, "a:1", List.of("b:1", "http://c:1", "d:1/path", "user@e:1", "f:99999", ""));
        start("http://a:1", "https://g:1");

        assertThat(asked).extracting(Endpoint::toString).containsExactly("http://a:1", "https://b:1", "https://g:1");
    }

    @Test
    void a_load_balancer_comes_last_once_its_nodes_are_in_use() {
        cluster(ID, "abc");
        responses.put("l", responses.get("b"));
        start("l:1");

        assertThat(IntStream.range(0, 100)).allSatisfy(i -> {
            assertThat(discovery.routing().preferredBy("key" + i)).hasSize(4).endsWith(Endpoint.parse("l:1"));
            assertThat(discovery.routing().shuffled(i)).endsWith(Endpoint.parse("l:1"));
        });
    }
}
