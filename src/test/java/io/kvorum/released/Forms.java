package io.kvorum.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** What released builds wrote. Nobody changes these files. */
final class Forms {
    static final Path DIRECTORY = Path.of("src/test/resources/released");

    private Forms() {}

    static String read(String file) {
        try {
            return Files.readString(DIRECTORY.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The headings and texts of a release's forms. The file has a heading {@code # <form>: <case>} before each text. */
    static Stream<Arguments> of(Release release) {
        return Stream.of(read(release + "/forms.txt").split("(?m)^# ", -1))
                .skip(1)
                .map(section -> section.split("\n", 2))
                .map(parts -> Arguments.of(parts[0], parts[1].strip()));
    }
}
