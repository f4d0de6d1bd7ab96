package io.kvorum.cli.windows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowsArgumentsTest {
    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "put city/東京 Привет, put city/?? ??????, put city/?? deploy",
        "put Łódź ∞, put Lódz 8, put Lódz 8",
        "put k *.txt --w 1, put k *.txt --w 1, put k a.txt b.txt --w 1",
        "delete a\u3000b, delete a b, delete a b",
        "put why? put, put why? put, put why? put",
        "--token-file=Łódź list, --token-file=Lódz list, --token-file=Lódz list"
    })
    void what_the_launcher_altered_is_recovered(String typed, String converted, String expanded) {
        assertThat(WindowsArguments.recover(words(expanded), "java -jar k.jar " + typed, "k.jar " + converted))
                .contains(words(typed));
    }

    @ParameterizedTest
    @CsvSource({
        "\"C:\\Program Files\\java.exe\"  \"@C:\\a b\\jvm.options\" -jar \"C:\\Jörg M\\k.jar\", C:\\Jörg M\\k.jar",
        "java -cp get -Dname=Ł io.kvorum.cli.Main, io.kvorum.cli.Main",
        "java -cp k.jar -Dname=Ł -jar k.jar, k.jar",
        "java @options-and-jar, k.jar"
    })
    void the_options_of_java_are_skipped(String java, String program) {
        assertThat(WindowsArguments.recover(words("get L"), java + " get Ł", program + " get L"))
                .contains(words("get Ł"));
    }

    @Test
    void arguments_that_begin_elsewhere_are_not_guessed() {
        assertThat(WindowsArguments.recover(words("get L"), "java @file Ł", "k.jar get L"))
                .isEmpty();
        assertThat(WindowsArguments.recover(words("get k"), "java -jar tool.jar run", "tool.jar run"))
                .isEmpty();
    }

    @Test
    void a_star_looks_altered_only_if_it_was_expanded() {
        assertThat(WindowsArguments.lookAltered(words("get a.txt"), "k.jar get *.txt"))
                .isTrue();
        assertThat(WindowsArguments.lookAltered(words("get *.txt"), "k.jar get *.txt"))
                .isFalse();
    }

    @Test
    void quotes_and_backslashes_are_read_as_the_launcher_reads_them() {
        assertThat(WindowsArguments.split("a\t\"\"  b\"c d\"e \\\\host\\ \"open "))
                .containsExactly("a", "", "bc de", "\\\\host\\", "open ");
        assertThat(WindowsArguments.split("{\\\"a\\\":1} \"{\"\"a b\"\": 1}\" \"C:\\a b\\\\\" \\\\\\\" "))
                .containsExactly("{\"a\":1}", "{\"a b\": 1}", "C:\\a b\\", "\\\"");
    }
}
