package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OptionNamesTest {
    /** These read answers and the client's settings, which have members of the same names. */
    private static final Set<String> READERS =
            Set.of("AnswerMembers.java", "Answers.java", "DetachedAnswers.java", "OptionsJson.java");

    /** Watch events have an id too, and key ranges a first replica. */
    private static final Set<String> ALSO_IN_ANSWERS = Set.of("id", "first");

    @Test
    void the_client_takes_the_names_of_options_from_the_table_of_fields() throws IOException {
        List<Path> sources;
        try (Stream<Path> files =
                Files.walk(Path.of(System.getProperty("basedir", "."), "src/main/java/io/kvorum/client"))) {
            sources = files.filter(Files::isRegularFile)
                    .filter(file -> !READERS.contains(file.getFileName().toString()))
                    .toList();
        }
        assertThat(sources).anyMatch(file -> file.endsWith("HttpKvClient.java"));
        for (Path source : sources) {
            String code = Files.readString(source).replaceAll("(?s)/\\*\\*.*?\\*/", "");
            assertThat(RequestFields.options(field -> !ALSO_IN_ANSWERS.contains(field.name())
                            && spelling(field).matcher(code).find()))
                    .as("options that %s spells", source.getFileName())
                    .isEmpty();
        }
    }

    /** The name as a whole string, as a part of a query, or as a header. */
    private static Pattern spelling(RequestField<?> field) {
        return Pattern.compile("[\"?&]" + field.name() + "[\"=]|(?i:\"" + field.header() + "\")");
    }
}
