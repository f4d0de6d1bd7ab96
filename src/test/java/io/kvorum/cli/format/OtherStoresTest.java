package io.kvorum.cli.format;

import static io.kvorum.cli.format.Imports.NO_FLAGS;
import static io.kvorum.cli.format.Imports.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What etcd, Consul and the list of another cluster print. */
class OtherStoresTest {
    private static final String ETCD = "{\"header\":{\"cluster_id\":1,\"member_id\":2,\"revision\":4,\"raft_term\":2},";
    private static final String A = "{\"key\":\"YQ==\",\"create_revision\":2,\"mod_revision\":2,\"version\":1";
    private static final String ONE = "{\"key\":\"a\",\"value\":\"1\"}";
    private static final String EMPTY = "{\"key\":\"a\",\"value\":\"\"}";

    @ParameterizedTest
    @ValueSource(
            strings = {
                ETCD + "\"kvs\":[" + A + ",\"value\":\"MQ==\"}],\"more\":true,\"count\":7}",
                "{\"keys\":[{\"key\":\"a\",\"timestamp\":\"1.0\",\"bytes\":1,\"value\":\"1\"}],\"next\":\"a\"}"
            })
    void output_that_a_limit_has_cut_is_refused_before_its_first_key(String file) throws IOException {
        assertThatThrownBy(() -> Imports.open(file, NO_FLAGS)).hasMessageContainingAll("--limit", "--partial");
        assertThat(read(file, new ImportOptions(null, null, CsvOptions.NONE, true, false, null)))
                .containsExactly(ONE);
    }

    @Test
    void a_limit_is_noticed_in_a_later_answer_of_the_file_too() {
        String page = ETCD + "\"kvs\":[" + A + ",\"value\":\"MQ==\"}]";
        assertThatThrownBy(() -> read(page + "}\n" + page + ",\"more\":true}", NO_FLAGS))
                .hasMessageContaining("--partial");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10_002})
    void etcd_keys_without_any_value_are_refused_before_the_first(int keys) throws IOException {
        String file = ETCD + "\"kvs\":[" + (A + "},").repeat(keys - 1) + A + "}],\"count\":" + keys + "}";
        assertThatThrownBy(() -> Imports.open(file, NO_FLAGS).next())
                .hasMessageContainingAll("--keys-only", "--empty-values");
        assertThat(read(file, new ImportOptions(null, null, CsvOptions.NONE, false, true, null)))
                .hasSize(keys)
                .containsOnly(EMPTY);
    }

    @Test
    void an_empty_etcd_value_before_others_is_taken_in_its_place() throws IOException {
        assertThat(read(ETCD + "\"kvs\":[" + A + "}," + A + ",\"value\":\"MQ==\"}," + A + "}]}", NO_FLAGS))
                .containsExactly(EMPTY, ONE, EMPTY);
    }

    @Test
    void a_count_alone_is_no_import_of_nothing_but_an_empty_list_is() throws IOException {
        assertThatThrownBy(() -> read(ETCD + "\"count\":7}", NO_FLAGS)).hasMessageContaining("top-level \"kvs\" field");
        assertThat(read("{\"keys\":[]}", NO_FLAGS)).isEmpty();
    }

    @Test
    void what_cannot_be_taken_of_etcd_is_named() throws IOException {
        String kvs = A + ",\"value\":\"?\"},{\"key\":\"/w==\"}," + A + ",\"value\":\"MQ==\",\"lease\":0}";
        assertThat(read(ETCD + "\"kvs\":[" + kvs + "]}", NO_FLAGS))
                .containsExactly(
                        "1: key \"a\": field \"value\" is not valid base64",
                        "1: key \"/w==\": the base64 key does not decode to valid UTF-8",
                        ONE);
    }

    @Test
    void a_lease_at_the_end_is_refused_before_the_first_key_until_a_flag_decides() throws IOException {
        String plain = A + ",\"value\":\"MQ==\"}";
        String file = ETCD + "\"kvs\":[" + (plain + ",").repeat(2_000) + A + ",\"value\":\"MQ==\",\"lease\":7587}]}";
        assertThatThrownBy(() -> Imports.open(file, NO_FLAGS)).hasMessageContainingAll("1 key has", "--leases skip");

        assertThat(read(file, leases("skip"))).hasSize(2_000).containsOnly(ONE);
        for (String ttl : List.of("10m", "none")) {
            assertThat(read(file, leases(ttl)))
                    .hasSize(2_001)
                    .endsWith(ONE, "{\"ttl\":\"" + ttl + "\",\"key\":\"a\",\"value\":\"1\"}");
        }
    }

    private static ImportOptions leases(String choice) {
        return new ImportOptions(null, null, CsvOptions.NONE, false, false, new EtcdLeases(choice));
    }

    @Test
    void a_list_without_values_says_which_flag_it_lacks() throws IOException {
        assertThat(read("{\"keys\":[{\"key\":\"a\",\"timestamp\":\"1.0\",\"bytes\":1}]}", NO_FLAGS))
                .singleElement()
                .asString()
                .startsWith("1: key \"a\": ")
                .endsWith("regenerate it with --values");
    }

    @Test
    void consul_values_are_decoded_and_what_has_no_place_here_is_told() throws IOException {
        String file = """
                [{"key": "app/", "flags": 0, "value": ""},
                 {"key": "a", "flags": 18446744073709551615, "value": "MQ==", "namespace": "default"},
                 {"key": "logo", "flags": 0, "value": "/9g="},
                 {"key": "typed", "flags": 0, "value": "plain text"},
                 {"key": "a", "flags": 0, "value": "Mg==", "namespace": "shop"}]""";
        assertThat(read(file, NO_FLAGS))
                .containsExactly(
                        "{\"key\":\"app/\",\"value\":\"\"}",
                        ONE,
                        "{\"key\":\"logo\",\"valueBase64\":\"/9g=\"}",
                        "4: key \"typed\": field \"value\" is not valid base64",
                        "5: key \"a\": cannot import several Consul namespaces or partitions at once."
                                + " Use a separate file for each",
                        "dropped the Consul flags of 1 key, because Kvorum does not support flags");
    }
}
