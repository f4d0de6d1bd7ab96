package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PipeliningTest {
    private static final long MILLI = 1_000_000;

    private final Pipelining pipelining = new Pipelining(2, 12);
    private long now;

    private void serve(boolean onlyReads, int times, long millis) {
        for (int i = 0; i < times; i++) {
            now += millis * MILLI;
            pipelining.served(onlyReads, now - millis * MILLI, now);
        }
    }

    @Test
    void nothing_is_pipelined_to_an_unknown_or_near_node() {
        assertThat(pipelining.allows(1_000, now)).isFalse();
        serve(true, 100, 1);
        assertThat(pipelining.allows(1_000, now)).isFalse();
    }

    @Test
    void the_more_requests_queue_the_more_items_a_further_one_needs() {
        serve(true, 100, 20);
        assertThat(pipelining.allows(1, now)).isTrue();

        serve(true, 100, 40);
        assertThat(pipelining.allows(10, now)).isFalse();
        assertThat(pipelining.allows(12, now)).isTrue();

        serve(true, 100, 200);
        assertThat(pipelining.allows(1_000, now)).isFalse();

        serve(true, 100, 20);
        assertThat(pipelining.allows(1, now)).isTrue();
    }

    @Test
    void a_pause_or_one_very_fast_response_changes_nothing() {
        serve(true, 100, 20);
        serve(true, 10, 5_000);
        assertThat(pipelining.allows(1, now)).isTrue();

        serve(true, 1, 1);
        serve(true, 100, 20);
        assertThat(pipelining.allows(1, now)).isTrue();
    }

    @Test
    void route_that_has_become_longer_stops_counting_as_congested() {
        serve(true, 100, 5);
        serve(true, 12_000, 20);

        assertThat(pipelining.allows(1, now)).isTrue();
    }

    @Test
    void silence_stops_pipelining_unless_the_node_was_not_asked() {
        serve(true, 100, 20);
        now += 80 * MILLI;
        assertThat(pipelining.allows(1_000, now)).isFalse();

        pipelining.resumed(now);
        assertThat(pipelining.allows(1, now)).isTrue();
    }

    @Test
    void slow_disk_is_not_mistaken_for_distance() {
        serve(false, 100, 20);
        assertThat(pipelining.isNetworkBound()).isFalse();
        serve(true, 100, 15);
        assertThat(pipelining.isNetworkBound()).isTrue();
        serve(true, 100, 5);
        assertThat(pipelining.isNetworkBound()).isFalse();
    }
}
