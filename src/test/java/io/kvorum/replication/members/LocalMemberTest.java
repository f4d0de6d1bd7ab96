package io.kvorum.replication.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.testing.Rings;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LocalMemberTest {
    private static final Member SELF = new Member("node1", "kv1:1");
    private static final Topology TWO = Topology.initial(List.of(SELF, new Member("node2", "kv2:1")));

    private final Membership membership =
            new Membership(TWO, Rings.DEFAULT_QUORUM, 8, saved -> Future.succeededFuture());
    private Map<String, String> attributes = Map.of("level", "2");
    private final LocalMember own = new LocalMember(SELF, () -> attributes, membership);

    @Test
    void a_list_that_has_the_node_elsewhere_is_corrected() {
        membership.addListener(own);
        membership.learn(TWO.move(new Member("node1", "old:1")));
        assertThat(membership.topology().find("node1")).contains(SELF);
    }

    @Test
    void the_node_is_described_once_and_again_only_when_that_changes() {
        own.correct();
        Topology described = membership.topology();
        assertThat(described.attributesOf("node1")).isEqualTo(attributes);
        own.correct();
        assertThat(membership.topology()).isSameAs(described);
        attributes = Map.of("level", "3");
        own.correct();
        assertThat(membership.topology().attributesOf("node1")).isEqualTo(attributes);
    }

    @Test
    void nothing_is_said_while_members_could_not_read_it_or_when_the_node_has_left() {
        attributes = null;
        own.correct();
        assertThat(membership.topology()).isEqualTo(TWO);
        attributes = Map.of("level", "2");
        membership.leave("node1");
        own.correct();
        assertThat(membership.topology().attributesOf("node1")).isEmpty();
    }
}
