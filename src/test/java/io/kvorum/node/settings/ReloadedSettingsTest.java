package io.kvorum.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.config.ConfigException;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.runtime.FileWatch;
import io.kvorum.storage.quota.Quota;
import io.kvorum.testing.Configs;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.TestAccounts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReloadedSettingsTest {
    @Test
    void sizes_and_shares_are_read_from_text_and_survive_json() {
        KvorumConfig config = Configs.of("storage.quotas=a=b:=40%, logs/=2GiB,=1000");

        assertThat(config.storage().quotas())
                .containsExactly(
                        new Quota("a=b:", 40, true), new Quota("logs/", 2L << 30, false), new Quota("", 1000, false));
        assertThat(ConfigLoader.fromJson(config.toJson())).isEqualTo(config);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cache                 | a list of prefix=limit pairs
            a=2GX                 | ("2GX") for the prefix "a"
            a=-1                  | between 0 and 1024TiB
            a=101%                | between 0% and 100%
            a=1025TiB             | 1024TiB
            a=100.5%              | between 0% and 100%
            a=9999999999999999TiB | a size such as 2GiB
            a=1,a=2               | two quotas for the prefix "a"
            """)
    void a_bad_quota_is_explained(String text, String explanation) {
        assertThatThrownBy(() -> Configs.of("storage.quotas=" + text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("storage.quotas", explanation);
    }

    @Test
    void an_invalid_file_changes_nothing_and_other_settings_wait_for_a_restart(@TempDir Path directory) {
        Path path = TestAccounts.write(directory.resolve("node.json"), "{\"storage\": {\"quotas\": {\"a\": 1}}}");
        ConfigFile file = new ConfigFile(path, () -> ConfigLoader.load(Optional.of(path), Map.of(), Map.of()));
        ReloadedSettings setting = new ReloadedSettings(file.loader().get());
        FileWatch files = new FileWatch();
        List<List<Quota>> heard = new ArrayList<>();
        try (LoggedLines lines = LoggedLines.of(ReloadedSettings.class.getName())) {
            setting.watch(files, file);
            setting.listenToQuotas(heard::add);

            TestAccounts.write(path, "{\"storage\": {\"quotas\": {\"a\": \"lots\"}}}");
            files.look();
            files.look();
            assertThat(files.stale()).isOne();
            assertThat(lines.all()).isEmpty();

            TestAccounts.write(path, "{\"repair\": \"blocking\"}");
            files.look();
            assertThat(files.stale()).isZero();
            assertThat(lines.all()).anyMatch(line -> line.contains("changes to repair need a restart"));
        }
        assertThat(heard).containsExactly(List.of(new Quota("a", 1, false)), List.of());
    }
}
