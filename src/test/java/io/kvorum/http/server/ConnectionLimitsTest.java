package io.kvorum.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionLimitsTest {
    @ParameterizedTest
    @ValueSource(longs = {20_768, 1_048_576, Long.MAX_VALUE})
    void with_descriptors_enough_the_configured_limit_holds(long descriptors) {
        assertThat(ConnectionLimits.within(20_000, descriptors, false))
                .isEqualTo(new ConnectionLimits(20_000, 256, null, false));
    }

    @Test
    void connections_leave_descriptors_to_a_table() {
        assertThat(ConnectionLimits.within(20_000, 1_024, true).open()).isEqualTo(256);
        assertThat(ConnectionLimits.within(20_000, 1_024, true).shortage()).contains("at least 24864");
        assertThat(ConnectionLimits.within(20_000, 24_864, true).shortage()).isNull();
    }

    @Test
    void connections_leave_descriptors_to_the_node_itself_and_to_the_reserved_ones() {
        assertThat(ConnectionLimits.within(20_000, 20_767, false).open()).isEqualTo(19_999);
        assertThat(ConnectionLimits.within(20_000, 1_024, false).open()).isEqualTo(512);
        assertThat(ConnectionLimits.within(20_000, 64, false).open()).isEqualTo(32);
        assertThat(ConnectionLimits.within(20_000, 64, false).reserved()).isEqualTo(16);
    }

    @Test
    void the_warning_names_both_numbers_and_the_way_out() {
        assertThat(ConnectionLimits.within(20_000, 1_024, false).shortage())
                .contains("limits.connections is 20000", "only 1024 files", "accepts at most 512 connections")
                .contains("at least 20768 (ulimit -n", "or lower limits.connections");
    }

    /** Without being told otherwise macOS gives a JVM 10,240, and many a container 20,000. */
    @Test
    void a_few_thousand_connections_less_than_the_default_are_no_reason_to_warn() {
        assertThat(ConnectionLimits.within(20_000, 20_000, false).serious()).isFalse();
        assertThat(ConnectionLimits.within(20_000, 10_240, false).serious()).isFalse();
        assertThat(ConnectionLimits.within(20_000, 4_096, false).serious()).isTrue();
    }
}
