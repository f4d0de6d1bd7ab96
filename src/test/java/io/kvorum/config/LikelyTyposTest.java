package io.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.NeedsPosix;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LikelyTyposTest {
    private static List<String> warnings(String section, String name, Object value) {
        return ConfigLoader.fromJson(JsonObject.of(section, JsonObject.of(name, value)))
                .warnings();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cache:*",
                "*",
                "cache:%",
                "^cache:",
                "user[0-9]",
                "cache: ",
                "'cache:'",
                "${APP}/",
                "/kv/logs/",
                "a\temp"
            })
    void a_quota_prefix_that_probably_matches_no_key_gets_a_warning(String prefix) {
        assertThat(warnings("storage", "quotas", JsonObject.of(prefix, "1MiB")))
                .singleElement()
                .asString()
                .contains(ConfigType.show(prefix) + " in storage.quotas");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C:\temp\new", "D:\backup", "/data\r", "/data ", "\"/data\""})
    @NeedsPosix
    void a_path_with_stray_characters_gets_a_warning(String path) {
        assertThat(warnings("node", "dataDir", path)).singleElement().asString().startsWith("node.dataDir ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$HOME/data", "/data/$(POD)", "%APPDATA%/kv"})
    void a_path_with_an_unexpanded_variable_gets_a_warning(String path) {
        assertThat(warnings("node", "dataDir", path)).singleElement().asString().startsWith("node.dataDir ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/my data/", "C:\\temp\\new", "caf%C3%A9", "Outer$Inner"})
    void ordinary_text_gets_none(String text) {
        assertThat(warnings("node", "dataDir", text)).isEmpty();
        assertThat(warnings("storage", "quotas", JsonObject.of(text, "1MiB"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache:", "page?id=", "{user}:"})
    @NeedsPosix
    void ordinary_text_that_windows_forbids_in_a_path_gets_none(String text) {
        ordinary_text_gets_none(text);
    }

    @Test
    void a_bare_dotted_thousand_keeps_its_value_and_is_logged() {
        try (LoggedLines lines = LoggedLines.of(ConfigLoader.class.getName())) {
            assertThat(ConfigLoader.fromJson("{\"limits\": {\"connections\": 20.000}}"))
                    .isEqualTo(ConfigLoader.fromJson("{\"limits\": {\"connections\": 20.0}}"));
            assertThat(lines.all()).singleElement().asString().contains("either 20 or 20000");
        }
    }
}
