package io.kvorum.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.FastJson;
import io.kvorum.testing.Versions;
import io.kvorum.version.Expiry;
import io.kvorum.version.FastLineWriter;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownVersionsTest {
    private static ListedValue value(long millis, long expires) {
        return new ListedValue(HybridTimestamp.ofMillis(millis), 3, null, expires);
    }

    @Test
    void the_key_the_dots_and_the_timestamp_and_expiry_of_each_value_all_count() {
        ListedValue value = value(1_000, Expiry.NEVER_MILLIS);
        assertThat(List.of(
                        KnownVersions.versionOf("a", 1, List.of(value)),
                        KnownVersions.versionOf("b", 1, List.of(value)),
                        KnownVersions.versionOf("a", 2, List.of(value)),
                        KnownVersions.versionOf("a", 1, List.of(value(1_001, Expiry.NEVER_MILLIS))),
                        KnownVersions.versionOf("a", 1, List.of(value(1_000, 5_000))),
                        KnownVersions.versionOf("a", 1, List.of(value, value(900, 5_000)))))
                .doesNotHaveDuplicates();
    }

    private static String page(Record record) {
        ListEntry entry = ListEntry.of(record.key(), record.versioned(), true).withVersion(1, record);
        return new String(
                BackupPageJson.response(new ListAnswer(List.of(entry), null), new KnownVersions(new long[0], null)),
                UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "\"],\"timestamp\":\"1\",\"value\":\"", "ends with \\", "\n\0ü🙂"})
    void a_value_that_is_copied_from_its_line_is_spelt_as_if_it_were_encoded(String text)
            throws MalformedRecordException {
        Record stored = RecordCodec.decode(
                Versions.first("k" + text, "node]1@1", 1_000, text).line());
        assertThat(FastLineWriter.copyValue(stored, new FastJson(64))).isTrue();
        assertThat(page(stored)).isEqualTo(page(Record.of(stored.key(), stored.versioned())));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"known\":\"12\"}", "{\"known\":\"000000000000000g\"}", "{\"known\":1}", "{\"upto\":\"a\"}", ""
            })
    void a_malformed_request_is_refused(String body) {
        assertThatThrownBy(() -> BackupPageJson.request(body.getBytes(UTF_8))).isInstanceOf(KvorumException.class);
    }
}
