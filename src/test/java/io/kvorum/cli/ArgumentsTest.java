package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kvorum.cli.command.CliException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
    private static final String LOST = "\uFFFD\uFFFD";

    @Test
    void arguments_that_the_locale_damaged_are_read_from_the_command_line() {
        assertThat(Arguments.repaired(
                        new String[] {"put", "w" + LOST + "rld", ""}, utf8("java\0-jar\0kvorum.jar\0put\0wörld\0\0")))
                .containsExactly("put", "wörld", "");
    }

    @Test
    void arguments_that_the_locale_took_for_latin_1_are_read_from_the_command_line() {
        String misread = new String(utf8("wörld"), StandardCharsets.ISO_8859_1);
        assertThat(Arguments.repaired(new String[] {"put", "k", misread}, utf8("java\0put\0k\0wörld\0")))
                .containsExactly("put", "k", "wörld");
    }

    @Test
    void arguments_stay_when_the_command_line_is_another_one() {
        String[] args = {"put", LOST};
        assertThat(Arguments.repaired(args, utf8("java\0get\0ö\0"))).isSameAs(args);
        assertThat(Arguments.repaired(args, utf8("put\0o\0"))).isSameAs(args);
        assertThat(Arguments.repaired(args, utf8("ö\0"))).isSameAs(args);
        assertThat(Arguments.repaired(args, new byte[0])).isSameAs(args);
        assertThat(Arguments.repaired(args, new byte[] {'p', 'u', 't', 0, -1, 0}))
                .isSameAs(args);
    }

    @Test
    void an_argument_that_is_no_text_is_refused_before_it_is_taken_for_another_one() {
        byte[] latin1 = "java\0put\0caf\u00e9\0v\0".getBytes(StandardCharsets.ISO_8859_1);
        assertThatExceptionOfType(CliException.class)
                .isThrownBy(() -> Arguments.requireReadable(new String[] {"put", "caf\uFFFD", "v"}, latin1))
                .withMessageContaining("Argument 2 is not valid UTF-8")
                .satisfies(failure -> assertThat(failure.exitStatus()).isEqualTo(2));
        Arguments.requireReadable(new String[] {"put", "caf\u00e9", "v"}, latin1);
        Arguments.requireReadable(new String[] {"put", "\uFFFD", "v"}, utf8("java\0put\0\uFFFD\0v\0"));
        Arguments.requireReadable(new String[] {"put", "caf\uFFFD", "v"}, new byte[0]);
    }

    @Test
    void arguments_that_are_whole_are_left_alone() {
        String[] args = {"put", "wörld"};
        assertThat(Arguments.asTyped(args)).isSameAs(args);
    }

    @Test
    void on_windows_arguments_that_cannot_be_recovered_get_a_refusal_or_a_warning() {
        List<String> told = new ArrayList<>();
        String[] lost = {"get", "??"};
        assertThat(Arguments.asTypedOnWindows(lost, "java -jar k.jar get 東?", "k.jar get ??", told::add))
                .containsExactly("get", "東?");
        assertThatExceptionOfType(CliException.class)
                .isThrownBy(() -> Arguments.asTypedOnWindows(lost, "", "k.jar get ??", told::add))
                .withMessageContainingAll("-Djna.tmpdir", "--key=", "@FILE")
                .satisfies(failure -> assertThat(failure.exitStatus()).isEqualTo(2));
        assertThat(told).isEmpty();

        String[] ordinary = {"get", "hello"};
        assertThat(Arguments.asTypedOnWindows(ordinary, "", "k.jar get hello", told::add))
                .isSameAs(ordinary);
        assertThat(told).singleElement().asString().startsWith("warning: ");
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
