package io.kvorum.cli.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupWarmUpTest {
    @ParameterizedTest
    @CsvSource({
        "3,3,2,2,true",
        "9,5,3,3,true",
        "1,1,1,1,false",
        "2,3,2,2,false",
        "5,1,1,1,false",
        "5,2,1,1,false",
        "5,3,3,1,false",
        "5,3,1,3,false"
    })
    void a_node_stays_away_to_warm_up_only_if_no_quorum_needs_it(int members, int n, int w, int r, boolean expected) {
        Topology topology = Topology.initial(IntStream.rangeClosed(1, members)
                .mapToObj(i -> new Member("node" + i, "127.0.0.1:" + i))
                .toList());

        assertThat(StartupWarmUp.toleratesAbsence(topology, new QuorumSpec(n, w, r)))
                .isEqualTo(expected);
    }
}
