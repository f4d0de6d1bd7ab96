package io.kvorum.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cluster.Member;
import io.kvorum.storage.quota.Quota;
import io.kvorum.testing.Configs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people type and save them. */
class TypedSettingsTest {
    private static final String TYPED = """
            // Gr\u00fc\u00dfe
            {
              "node": {"id": 7, "dataDir": "a//b#c"}, # no comment within a string
              "http": {"port": "8090", "console": "False", "hosts": "a.example, b.example",},
              /* "wal": {}, */
              "cluster": {"peers": "b=h:1, c=h:2"},
              "storage": {"quotas": {"a/": "12.5%", "b/": "500MB", "c/": "1.5GiB"}},
              "tls": {"mode": false},
            }
            """;

    @TempDir
    Path directory;

    private KvorumConfig load(byte[] saved) throws IOException {
        Path file = Files.write(directory.resolve("node.json"), saved);
        return ConfigLoader.load(Optional.of(file), Map.of(), Map.of());
    }

    @Test
    void comments_trailing_commas_and_values_of_other_json_types_are_read() {
        KvorumConfig config = ConfigLoader.fromJson(TYPED);

        assertThat(config.node()).isEqualTo(new NodeConfig("7", "a//b#c", null, null));
        assertThat(config.http().port()).isEqualTo(8090);
        assertThat(config.http().console()).isFalse();
        assertThat(config.http().hosts()).containsExactly("a.example", "b.example");
        assertThat(config.cluster().peers()).containsExactly(new Member("b", "h:1"), new Member("c", "h:2"));
        assertThat(config.storage().quotas())
                .containsExactly(
                        Quota.ofPercent("a/", 12.5),
                        new Quota("b/", 500_000_000, false),
                        new Quota("c/", 3L << 29, false));
        assertThat(config.tls().mode()).isEqualTo(TlsMode.OFF);
        assertThat(ConfigLoader.fromJson(config.toJson())).isEqualTo(config);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_file_from_windows_means_the_same(String charset) throws IOException {
        byte[] saved = ("\ufeff" + TYPED.replace("\n", "\r\n")).getBytes(Charset.forName(charset));

        assertThat(load(saved)).isEqualTo(ConfigLoader.fromJson(TYPED));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            limits.watchBytes        | 500MB        | 500000000
            limits.watchBytes        | 500 mb       | 500000000
            limits.watchBytes        | 512Mi        | 536870912
            limits.watchBytes        | 1.5GiB       | 1610612736
            limits.watchBytes        | 10.1KiB      | 10342
            limits.watchBytes        | 9000 bytes   | 9000
            limits.watchBytes        | 64\u00a0kB   | 64000
            tasks.maxBytesPerSecond  | 50MB/s       | 50000000
            tasks.maxBytesPerSecond  | 64Mi/s       | 67108864
            limits.watchBytes        | 512mib       | 536870912
            limits.watchBytes        | 1.1250MB     | 1125000
            quorum.timeoutMs         | 0.125s       | 125
            quorum.timeoutMs         | PT1.125S     | 1125
            quorum.timeoutMs         | 200ms        | 200
            quorum.timeoutMs         | 1.5s         | 1500
            quorum.timeoutMs         | PT2S         | 2000
            quorum.timeoutMs         | 3 seconds    | 3000
            snapshot.intervalSeconds | 90           | 90
            snapshot.intervalSeconds | 2000ms       | 2
            snapshot.intervalSeconds | 5min         | 300
            tombstones.keepSeconds   | 1d           | 86400
            tombstones.keepSeconds   | 1h30m        | 5400
            tombstones.keepSeconds   | 2 Weeks      | 1209600
            """)
    void a_value_with_a_unit_means_the_same_in_json_a_variable_and_a_flag(String path, String text, long amount) {
        ConfigField<?> field = ConfigFields.find(path).orElseThrow();
        JsonObject json = JsonObject.of(field.section(), JsonObject.of(field.name(), text));

        assertThat(List.of(
                        ConfigLoader.fromJson(json),
                        ConfigLoader.load(Optional.empty(), Map.of(field.env(), text), Map.of()),
                        Configs.of(path + "=" + text)))
                .containsOnly(Configs.of(path + "=" + amount));
    }

    @Test
    void every_size_and_duration_takes_its_unit_and_no_other_setting_does() {
        Map<String, String> units = Map.of(".*Bytes(PerSecond)?", "7B", ".*Ms", "7ms", ".*Seconds", "7s");
        for (ConfigField<?> field : ConfigFields.all()) {
            units.forEach((names, text) -> {
                Object value = field.type().fromText(text, (suffix, found, expected) -> {});
                assertThat(Long.valueOf(7).equals(value))
                        .as("%s takes %s", field, text)
                        .isEqualTo(field.name().matches(names));
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            limits.watchBytes=500m           | 500MB (500000000 bytes) | 500MiB (524288000 bytes)
            limits.watchBytes=5M             | 5MB (5000000 bytes)     | 5MiB (5242880 bytes)
            limits.watchBytes=1,5GiB         | 1.5GiB                  | 15GiB
            tasks.maxBytesPerSecond=100Mb/s  | 100MB (100000000 bytes) | 12.5MB (if you mean bits)
            quorum.timeoutMs=1,500           | 1.5                     | 1500
            quorum.timeoutMs=10,000ms        | 10ms                    | 10000ms
            quorum.timeoutMs=10.000ms        | 10ms                    | 10000ms
            quorum.timeoutMs=1.500 seconds   | 1.5 seconds             | 1500 seconds
            limits.watchBytes=1.000MB        | 1MB                     | 1000MB
            limits.watchBytes=1.125GiB       | 1.1250GiB               | 1125GiB
            storage.quotas=a=1.000MB         | 1MB                     | 1000MB
            storage.quotas=a=12,125%         | 12.125%                 | 12125%
            tasks.maxBytesPerSecond=1.000MB/s | 1MB/s                  | 1000MB/s
            tasks.maxBytesPerSecond=100mb/s  | 100MB (100000000 bytes) | 12.5MB (if you mean bits)
            tasks.maxBytesPerSecond=9mb      | 9MB (9000000 bytes)     | 1.1250MB (if you mean bits)
            tasks.maxBytesPerSecond=100Mib/s | 100MiB (104857600 bytes) | 12.5MiB (if you mean bits)
            tasks.maxBytesPerSecond=800000b/s | 800000B (800000 bytes) | 100000B (if you mean bits)
            limits.watchBytes=512Mib         | 512MiB (536870912 bytes) | 64MiB (if you mean bits)
            limits.connections=10.000        | 10                      | 10000
            snapshot.intervalSeconds=1500ms  | 1s                      | 2s
            quorum.timeoutMs=2500us          | 2ms                     | 3ms
            tombstones.keepSeconds=2M        | 2m (minutes)            | 60d (months)
            storage.quotas=a=2G              | 2GB (2000000000 bytes)  | 2GiB (2147483648 bytes)
            storage.quotas=a=12,5%,b=1       | 12.5%                   | 125%
            """)
    void an_ambiguous_value_is_refused_with_both_readings(String setting, String one, String other) {
        assertThatThrownBy(() -> Configs.of(setting))
                .hasMessageContainingAll(
                        "has an error", "has an ambiguous value", "; expected either " + one + " or " + other);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            limits.watchBytes=5s              | or a size like 500MB or 512MiB, got "5s"
            limits.watchBytes=10%             | or a size like 500MB or 512MiB, got "10%"
            limits.watchBytes=9000.5          | got "9000.5"
            limits.watchBytes=99999999999TiB  | got "99999999999TiB"
            limits.valueBytes=1GB             | between 1 and 67108864 bytes, got 1000000000
            quorum.timeoutMs=5MB              | or a duration like 200ms or 5s, got "5MB"
            quorum.timeoutMs=-5s              | got "-5s"
            tombstones.keepSeconds=1 month    | or a duration like 90s or 1d, got "1 month"
            """)
    void a_value_of_another_kind_is_refused_with_examples(String setting, String message) {
        assertThatThrownBy(() -> Configs.of(setting)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "limits": {"valueBytes": 2MB}      | needs quotes; write "2MB"
            "log": {"slowMs": 1,5}             | write either "1.5" or "15"
            "node": {\u201cid\u201d: "a"}      | straight double quotes
            "node":\u00a0{}                    | U+00A0
            "node": {"dataDir": "C:\\data"}    | a backslash must be doubled
            """)
    void a_slip_in_the_syntax_is_named_with_its_line(String line, String message) {
        assertThatThrownBy(() -> load(("{\n" + line + "\n}").getBytes(UTF_8)))
                .hasMessageContainingAll("node.json:2:", message);
    }

    @Test
    void the_quotas_of_released_files_keep_their_meaning() {
        assertThat(Configs.of("storage.quotas=1=1KiB,2=2MiB,3=3GiB,4=4TiB,5=5,6=040%")
                        .storage()
                        .quotas())
                .containsExactly(
                        new Quota("1", 1L << 10, false),
                        new Quota("2", 2L << 20, false),
                        new Quota("3", 3L << 30, false),
                        new Quota("4", 4L << 40, false),
                        new Quota("5", 5, false),
                        new Quota("6", 40, true));
    }
}
