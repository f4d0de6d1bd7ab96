package io.kvorum.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpringDocumentationTest {
    private static final Path README = Path.of("../../../README.md");
    private static final Path DOCS = Path.of("../../docs/develop");
    private static final Path EXAMPLE = Path.of("../../examples/spring-boot-3/src");
    private static final Path METADATA = Path.of("target/classes/META-INF/spring-configuration-metadata.json");
    private static final Pattern CODE = Pattern.compile("(?s)```(?:java|properties)\n(.*?)```");

    private static String manual() throws IOException {
        StringBuilder text = new StringBuilder();
        try (DirectoryStream<Path> pages = Files.newDirectoryStream(DOCS, "spring*.md")) {
            for (Path page : pages) {
                text.append(Files.readString(page));
            }
        }
        return text.toString();
    }

    @Test
    void code_of_the_manual_is_that_of_the_example() throws IOException {
        StringBuilder example = new StringBuilder();
        try (Stream<Path> files = Files.walk(EXAMPLE)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                example.append(Files.readString(file));
            }
        }

        String readme = Files.readString(README);
        int starter = readme.indexOf("kvorum-spring-boot-starter");
        String pages = manual() + readme.substring(starter, readme.indexOf("\n## ", starter));

        assertThat(CODE.matcher(pages).results().map(block -> block.group(1)))
                .isNotEmpty()
                .allMatch(example.toString()::contains);
    }

    @Test
    void every_property_is_described_to_the_ide_and_in_the_manual() throws IOException {
        String manual = manual();

        assertThat(new ObjectMapper().readTree(METADATA.toFile()).get("properties"))
                .hasSizeGreaterThan(10)
                .allSatisfy(property -> {
                    assertThat(property.path("description").asText()).isNotBlank();
                    assertThat(manual).contains("`" + property.get("name").asText());
                });
    }
}
