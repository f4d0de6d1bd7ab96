package io.kvorum.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LaneTest {
    @Test
    void the_requests_of_a_key_share_a_lane_however_it_is_spelled_and_although_the_routing_changes() {
        AtomicInteger node = new AtomicInteger();
        List<String> requests = List.of(
                "{\"key\":\"a\",\"value\":1}",
                "{\"key\":\"b\\\"\",\"value\":1}",
                "{\"key\":\"\\u0061\",\"value\":2}",
                "{\"context\":\"x\",\"key\":\"a\",\"value\":3}");
        assertThat(Lane.split(requests, key -> node.incrementAndGet()))
                .containsExactly(new Lane("a", List.of(0, 2, 3)), new Lane("b\"", List.of(1)));
    }

    @Test
    void a_long_batch_for_a_single_address_takes_several_lanes() {
        List<String> requests = IntStream.range(0, 1_000)
                .mapToObj(i -> "{\"key\":\"" + i + "\"}")
                .toList();
        assertThat(Lane.split(requests, key -> "proxy")).hasSize(3);
        assertThat(Lane.split(requests.subList(0, 10), key -> "proxy")).hasSize(1);
        List<String> large = IntStream.range(0, 10)
                .mapToObj(i -> "{\"key\":\"" + i + "\",\"value\":" + "1".repeat(100_000) + "}")
                .toList();
        assertThat(Lane.split(large, key -> "proxy")).hasSize(3);
    }
}
