package io.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.protocol.PeerCalls;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The design pages describe the code as it is. */
class DesignDocumentsTest {
    private static final Path DESIGN = Path.of("src/docs/internals");
    private static final Path MAIN = Path.of("src/main/java/io/kvorum");
    private static final Path TESTS = Path.of("src/test/java/io/kvorum");
    private static final Path MODULES = Path.of("src/modules");

    /** A class in backticks, with or without its folder and a member: {@code node/Node}, {@code Clock.isConfirmed}. */
    private static final Pattern CLASS = Pattern.compile("`((?:[a-z]+/)*[A-Z][a-z]\\w*)(?:\\.\\w+)?`");

    private static final Pattern JAVADOC_CODE = Pattern.compile("\\{@code ([^}]*)}");
    private static final Pattern ROUTE = Pattern.compile("(?m)^\\| (`\\w+ /internal/[^`]*` \\| [^|]*) \\|");
    private static final Pattern PACKAGE = Pattern.compile("`([a-z/]+)`");
    private static final Set<String> LIBRARY_CLASSES = Set.of(
            "Future",
            "Promise",
            "Buffer",
            "JsonObject",
            "ReadStream",
            "ReplyException",
            "BigDecimal",
            "Number",
            "IllegalArgumentException");

    private static List<Path> walk(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.toList();
        }
    }

    private static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    static Stream<Path> pages() throws IOException {
        return Stream.concat(
                walk(DESIGN).stream().filter(Files::isRegularFile),
                Stream.of(
                        Path.of("src/test/README.md"),
                        Path.of("src/docs/develop/vertx.md"),
                        Path.of("src/docs/reference/event-bus.md")));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void every_class_that_a_page_names_exists(Path page) throws IOException {
        assertClassesExist(page, Files.readString(page));
    }

    @Test
    void every_class_that_a_package_description_names_exists() throws IOException {
        StringBuilder descriptions = new StringBuilder();
        for (Path file : DocumentsTest.packageDescriptions()) {
            descriptions.append(Files.readString(file));
        }

        assertClassesExist(MAIN, JAVADOC_CODE.matcher(descriptions).replaceAll("`$1`"));
    }

    private static void assertClassesExist(Path page, String text) throws IOException {
        List<Path> sources = Stream.of(walk(MAIN), walk(TESTS), walk(MODULES))
                .flatMap(List::stream)
                .toList();
        List<String> named = found(CLASS, text);
        assertThat(named)
                .isNotEmpty()
                .filteredOn(name -> !LIBRARY_CLASSES.contains(name))
                .filteredOn(name -> sources.stream().noneMatch(source -> source.endsWith(name + ".java")))
                .as("classes that %s names, but that have moved or are gone", page)
                .isEmpty();
    }

    @Test
    void the_overview_lists_every_top_level_package_and_none_that_is_gone() throws IOException {
        List<String> listed = Files.readAllLines(DESIGN.resolve("overview.md")).stream()
                .dropWhile(line -> !line.startsWith("| Package |"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> found(PACKAGE, row.substring(0, row.indexOf('|', 1))).stream())
                .toList();
        List<String> folders = walk(MAIN).stream()
                .filter(path -> Files.isDirectory(path) && !path.equals(MAIN))
                .map(folder -> MAIN.relativize(folder).toString().replace(File.separatorChar, '/'))
                .toList();
        assertThat(listed)
                .isSubsetOf(folders)
                .containsAll(
                        folders.stream().filter(folder -> !folder.contains("/")).toList());
    }

    @Test
    void the_wire_protocol_page_lists_every_call_between_nodes() throws IOException {
        List<String> rows = found(ROUTE, Files.readString(DESIGN.resolve("wire-protocol.md")));
        List<String> expected = PeerCalls.all().stream()
                .map(call -> "`" + call.route().method() + " " + call.route().path() + "` | "
                        + about(call.handler().message()))
                .toList();
        assertThat(rows).hasSizeGreaterThan(10).containsAll(expected).hasSize(expected.size() + 1);
        assertThat(rows).as("for operators").contains("`GET /internal/fetch/:key` | one key");
    }

    private static String about(Class<?> message) {
        if (message != null && BusMessage.AboutKeys.class.isAssignableFrom(message)) {
            return "several keys";
        }
        return message != null && BusMessage.AboutKey.class.isAssignableFrom(message) ? "one key" : "the node";
    }
}
