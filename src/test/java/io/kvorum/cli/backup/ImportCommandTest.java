package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ImportCommandTest extends CliTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF \r\n", "[]", "{}", "key,value\n"})
    void input_without_keys_is_reported(String input) {
        stdin = input.getBytes(StandardCharsets.UTF_8);
        Outcome outcome = run("import", "-");
        assertThat(outcome.err()).startsWith("kvorum: warning: standard input contains no keys");
        assertThat(outcome.exit()).isZero();
    }

    @Test
    void leased_etcd_keys_need_a_valid_choice() {
        stdin = "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"MQ==\",\"lease\":7}]}"
                .getBytes(StandardCharsets.UTF_8);
        assertThat(run("import", "-").failed(1, "error").err()).contains("--leases");
        run("import", "-", "--leases", "keep").failed(2, "usage");
        assertThat(run("import", "-", "--leases", "skip").succeeded().out()).contains("skipped 1 expired");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void a_time_without_a_zone_is_read_in_the_zone_of_the_flag() {
        stdin = "key,value,expires\na,1,2020-01-01 00:00:00\n".getBytes(StandardCharsets.UTF_8);
        assertThat(run("import", "-").err()).contains("line 2", "--time-zone");
        assertThat(run("import", "-", "--time-zone", "UTC").succeeded().out()).contains("skipped 1 expired");
    }

    @ParameterizedTest
    @CsvSource({"PTTL,true", "ttl_ms,true", "ttlMillis,true", "TTL (ms),true", "ttl,false", "items,false"})
    void a_heading_may_say_that_ttls_are_milliseconds(String heading, boolean expected) {
        assertThat(CommandLine.populateCommand(new CsvFlags(), "--ttl-column", heading)
                        .namesTtlInMillis())
                .isEqualTo(expected);
    }
}
