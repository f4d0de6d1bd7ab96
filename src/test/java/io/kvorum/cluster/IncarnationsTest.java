package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.SeededEntropy;
import io.kvorum.version.MalformedRecordException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncarnationsTest {
    private final SeededEntropy entropy = new SeededEntropy(1);
    private final Incarnations first = Incarnations.of(Incarnation.first(entropy));

    @Test
    void node_is_not_behind_a_start_that_it_remembers() {
        Incarnations third = first.startedAgain(entropy).startedAgain(entropy);

        assertThat(third.isBehind(first.own())).isFalse();
        assertThat(third.isBehind(third.own())).isFalse();
        assertThat(third.own().starts()).isEqualTo(3);
    }

    @Test
    void node_with_a_new_disk_is_behind_whatever_others_remember() {
        Incarnations wiped = Incarnations.of(Incarnation.first(entropy));

        assertThat(wiped.isBehind(first.own())).isTrue();
        assertThat(wiped.isBehind(first.startedAgain(entropy).own())).isTrue();
    }

    @Test
    void node_that_was_rolled_back_is_behind_even_when_it_has_started_as_often() {
        Incarnations lost = first.startedAgain(entropy);
        Incarnations restored = first.startedAgain(entropy);

        assertThat(restored.isBehind(lost.own())).isTrue();
        assertThat(restored.startedAgain(entropy).isBehind(lost.own())).isTrue();
    }

    @Test
    void renewed_life_is_behind_nobody_and_follows_all_before() {
        Incarnations lost = first.startedAgain(entropy).startedAgain(entropy);
        Incarnations renewed = Incarnations.of(Incarnation.first(entropy)).renewed(lost.own(), entropy);

        assertThat(renewed.isBehind(lost.own())).isFalse();
        assertThat(renewed.own().follows(lost.own())).isTrue();
        assertThat(lost.isBehind(renewed.own())).isTrue();
    }

    @Test
    void start_longer_ago_than_is_remembered_is_believed() {
        Incarnations incarnations = first;
        for (int i = 0; i < 100; i++) {
            incarnations = incarnations.startedAgain(entropy);
        }
        assertThat(incarnations.isBehind(first.own())).isFalse();
        assertThat(incarnations.toJson().length).isLessThan(4_096);
    }

    @Test
    void later_life_of_another_node_is_kept_and_an_older_one_is_not() {
        Incarnation early = Incarnation.first(entropy);
        Incarnation late = early.startedAgain(entropy);

        Incarnations heard = first.heard("node2", late).heard("node2", early);

        assertThat(heard.knownText("node2")).isEqualTo(late.toString());
        assertThat(heard.knownText("node3")).isNull();
        assertThat(heard.agree("node2", late.toString(), first.ownText())).isTrue();
        assertThat(heard.agree("node2", early.toString(), first.ownText())).isFalse();
        assertThat(heard.agree("node2", late.toString(), null)).isFalse();
    }

    @Test
    void json_is_read_back_as_it_was() throws MalformedRecordException {
        Incarnations incarnations = first.startedAgain(entropy)
                .heard("node2", Incarnation.first(entropy))
                .heard("ünïx", Incarnation.first(entropy));

        assertThat(Incarnations.fromJson(incarnations.toJson()))
                .isEqualTo(incarnations)
                .hasSameHashCodeAs(incarnations);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unchecked_level_outlasts_a_restart_and_a_renewal(boolean isQuarantined) throws MalformedRecordException {
        Incarnations noted = first.withUncheckedLevel(6).withQuarantine(isQuarantined);

        Incarnations read = Incarnations.fromJson(noted.toJson());

        assertThat(read).isEqualTo(noted).isNotEqualTo(noted.withUncheckedLevel(0));
        assertThat(read.startedAgain(entropy).renewed(first.own(), entropy).uncheckedLevel())
                .isEqualTo(6);
    }

    @Test
    void damaged_json_is_refused_wherever_a_byte_is_wrong() {
        byte[] line = first.heard("node2", Incarnation.first(entropy)).toJson();
        for (int i = 0; i < line.length; i++) {
            byte[] damaged = line.clone();
            damaged[i] ^= 1;
            assertThatThrownBy(() -> Incarnations.fromJson(damaged)).isInstanceOf(MalformedRecordException.class);
        }
        assertThatThrownBy(() -> Incarnations.fromJson("{}".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(MalformedRecordException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1-1",
                "0-1-5f0c2a9be1d34c77",
                "1-0-5f0c2a9be1d34c77",
                "1-1-5F0C2A9BE1D34C77",
                "1-1-5f0c",
                "-1-1-5f0c2a9be1d34c77",
                "1-99999999999999999999-5f0c2a9be1d34c77",
                "1-1-5f0c2a9be1d34c77-1"
            })
    void text_that_is_no_life_is_refused(String text) {
        assertThatThrownBy(() -> Incarnation.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected a restart id such as");
    }

    @Test
    void text_of_a_life_is_read_back() {
        assertThat(Incarnation.parse(first.ownText())).isEqualTo(first.own());
    }

    @Test
    void files_from_before_an_advance_are_behind_however_often_they_start_or_advance() throws Exception {
        Incarnations advanced = first.advanced().advanced();
        Incarnations copy = first.advanced();
        Incarnations intact = advanced;
        for (int i = 0; i < 3; i++) {
            copy = copy.startedAgain(entropy).advanced();
            intact = intact.startedAgain(entropy).advanced();

            assertThat(copy.isBehind(advanced.own())).isTrue();
            assertThat(intact.isBehind(advanced.own())).isFalse();
            assertThat(intact.isBehind(first.own())).isFalse();
        }
        assertThat(Incarnations.fromJson(copy.withQuarantine(true).toJson()))
                .isEqualTo(copy.withQuarantine(true))
                .isNotEqualTo(copy);
    }
}
