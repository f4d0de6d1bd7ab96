package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OptionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"one", "quorum", "all", "1", "3", "0042"})
    void a_quorum_is_a_word_or_a_number(String text) {
        assertThat(GetOptions.DEFAULT.r(text).r()).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "ALL", "two", "1.5", "99999", "١"})
    void anything_else_is_no_quorum(String text) {
        assertThatThrownBy(() -> PutOptions.DEFAULT.w(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_setter_changes_a_copy() {
        PutOptions changed =
                PutOptions.DEFAULT.w(2).context("c").returnBody(true).timeout(Duration.ofSeconds(1));
        assertThat(changed).isEqualTo(new PutOptions(QuorumLevel.of(2), Duration.ofSeconds(1), "c", true));
        assertThat(PutOptions.DEFAULT).isEqualTo(new PutOptions(null, null, null, false));
        KvClientOptions client = KvClientOptions.of("h:1")
                .timeout(Duration.ofSeconds(1))
                .connectTimeout(Duration.ofSeconds(2))
                .backoff(Duration.ofSeconds(3))
                .connections(4)
                .waitQueue(5)
                .maxAnswerBytes(6);
        assertThat(client)
                .isEqualTo(new KvClientOptions(
                        List.of("h:1"), Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(3), 4, 5, 6));
    }

    @Test
    void options_of_the_client_go_into_json_and_back() {
        KvClientOptions options = KvClientOptions.of("h:1", "https://i/p")
                .timeout(Duration.ofSeconds(1))
                .connectTimeout(Duration.ofSeconds(2))
                .backoff(Duration.ofSeconds(3))
                .connections(4)
                .waitQueue(5)
                .maxAnswerBytes(6);
        String text = options.toJson().encode();
        assertThat(text).startsWith("{\"endpoints\":[\"h:1\",\"https://i/p\"],\"timeoutMs\":1000,");
        assertThat(KvClientOptions.fromJson(new JsonObject(text))).isEqualTo(options);
        assertThat(KvClientOptions.fromJson(new JsonObject("{\"endpoints\":[\"h:1\"],\"waitQueue\":7}")))
                .isEqualTo(KvClientOptions.of("h:1").waitQueue(7));
    }

    @Test
    void discovery_is_off_by_default_outlasts_other_setters_and_is_in_json_only_when_on() {
        assertThat(KvClientOptions.of("h:1").toJson().fieldNames()).doesNotContain("discover");
        KvClientOptions on = KvClientOptions.of("h:1")
                .discover(true)
                .routeByKey(true)
                .retryWrites(false)
                .authorities(Path.of("ca.pem"));
        assertThat(on.discover()).isTrue();
        assertThat(KvClientOptions.fromJson(on.toJson())).isEqualTo(on);
    }

    @Test
    void batching_and_routing_are_off_by_default_outlast_other_setters_and_are_in_json_only_when_on() {
        assertThat(KvClientOptions.of("h:1").toJson().fieldNames()).doesNotContain("batching", "routeByKey");
        KvClientOptions on = KvClientOptions.of("h:1")
                .routeByKey(true)
                .batching(true)
                .connections(2)
                .authorities(Path.of("ca.pem"));
        assertThat(KvClientOptions.fromJson(on.toJson()).batching()).isTrue();
        assertThat(KvClientOptions.fromJson(on.toJson()).routeByKey()).isTrue();
    }

    @Test
    void an_option_that_is_null_in_json_is_not_given() {
        JsonObject json = KvClientOptions.of("h:1").toJson().putNull("token").putNull("timeoutMs");
        assertThat(KvClientOptions.fromJson(json)).isEqualTo(KvClientOptions.of("h:1"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | \"endpoints\" must be a JSON array of strings",
                "{\"endpoints\":7} | or one comma-separated string, as in {\"endpoints\": [\"localhost:8080\"]}, got 7",
                "{\"endpoints\":\" , \"} | at least one endpoint",
                "{\"endpoints\":[7]} | \"endpoints\" must be a JSON array",
                "{\"endpoints\":[]} | at least one endpoint",
                "{\"endpoints\":[\"ftp://h\"]} | An endpoint must look like",
                "{\"endpoints\":[\"h:1\"],\"timeout\":5} | unknown field \"timeout\". Valid fields: backoffMs, batching,"
                        + " connectTimeoutMs,",
                "{\"endpoints\":[\"h:1\"],\"timeoutMs\":\"5MB\"} | \"timeoutMs\" must be a whole number or a duration",
                "{\"endpoints\":[\"h:1\"],\"maxAnswerBytes\":\"5M\"} | either 5MB (5000000 bytes) or 5MiB (5242880 bytes)",
                "{\"endpoints\":[\"h:1\"],\"batching\":\"maybe\"} | \"batching\" must be true or false",
                "{\"endpoints\":[\"h:1\"],\"timeoutMs\":0} | at least 1 ms",
                "{\"endpoints\":[\"h:1\"],\"connections\":0} | \"connections\" must be between 1 and 2147483647, got 0",
                "{\"endpoints\":[\"h:1\"],\"maxAnswerBytes\":4294967297} | \"maxAnswerBytes\" must be between 1 and",
            })
    void json_that_holds_no_options_is_refused_with_what_is_wrong(String json, String expected) {
        assertThatThrownBy(() -> KvClientOptions.fromJson(new JsonObject(json)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expected);
    }

    @Test
    void every_option_may_be_text_as_in_a_system_property() {
        JsonObject json = new JsonObject("""
                {"endpoints": "a:1, https://b:2,", "timeoutMs": "3s", "connectTimeoutMs": "250", "backoffMs": "1.5s",
                 "connections": "4", "waitQueue": " 7 ", "maxAnswerBytes": "64Mi", "batching": "true", "retryWrites": "FALSE"}""");

        assertThat(KvClientOptions.fromJson(json).toJson().encode()).isEqualTo(new JsonObject("""
                {"endpoints": ["a:1", "https://b:2"], "timeoutMs": 3000, "connectTimeoutMs": 250, "backoffMs": 1500,
                 "connections": 4, "waitQueue": 7, "maxAnswerBytes": 67108864, "batching": true, "retryWrites": false}""").encode());
    }

    @Test
    void limits_that_make_no_sense_are_refused() {
        KvClientOptions options = KvClientOptions.of("h:1");
        assertThatThrownBy(() -> GetOptions.DEFAULT.timeout(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> options.timeout(Duration.ofNanos(1))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> options.connections(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(KvClientOptions::of).isInstanceOf(IllegalArgumentException.class);
    }
}
