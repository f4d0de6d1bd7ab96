package io.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.released.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the links and the readability of the documentation. */
class DocumentsTest {
    private static final Path MANUAL = Path.of("src/docs");
    private static final int LONG_SENTENCE = 30;
    private static final int MAX_WORDS = 4_500;

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern LINK = Pattern.compile("\\[([^\\]]*)]\\(([^)]*)\\)");
    private static final Pattern IMAGE = Pattern.compile("<img src=\"([^\"]+)\"");
    private static final Pattern HREF = Pattern.compile("href=\"([^\"]+)\"");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern NO_PROSE = Pattern.compile("(?m)^(\\||#).*$|<!--.*?-->");
    private static final Pattern PARAGRAPH_END = Pattern.compile("\n\\s*(\n|[-*] |\\d+\\. )");
    private static final Pattern SENTENCE_END = Pattern.compile("(?<=[.!?])[)*\"]*\\s+");
    private static final Pattern INLINE_CODE = Pattern.compile("`[^`]*`");
    private static final Pattern HEX_WORD = Pattern.compile("(?<![\\w@])[0-9a-f]{7,40}\\b");

    /** A page in running text, optionally followed by an anchor or by a comma and a quoted heading. */
    private static final Pattern MENTION =
            Pattern.compile("(?<![\\w/.-])([\\w/.-]*[a-z]\\.md)\\b(?:#([\\w-]+)|, \"([\\w ]+)\")?");

    static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(MANUAL)) {
            return Stream.concat(
                            Stream.of(
                                    Path.of("README.md"),
                                    Path.of(".github/CONTRIBUTING.md"),
                                    Path.of("loadtest/README.md"),
                                    Path.of("loadtest/compare/README.md"),
                                    Path.of("loadtest/compare/features.md"),
                                    Path.of("loadtest/compare/operations.md"),
                                    Path.of("src/test/README.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/README.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/moves.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/disk.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/backups.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/client.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/mistakes.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/promises.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/purges.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/restores.md"),
                                    Path.of("src/test/java/io/kvorum/mutant/watches.md")),
                            docs.filter(file -> file.toString().endsWith(".md")))
                    .sorted()
                    .toList();
        }
    }

    private static String text(Path page) {
        try {
            return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the anchors of the page's headings. */
    private static List<String> anchors(Path page) {
        return HEADING.matcher(text(page))
                .results()
                .map(heading -> anchor(heading.group(1)))
                .toList();
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
    }

    private static Stream<String> targets(Path page) {
        String text = text(page);
        return Stream.concat(
                LINK.matcher(text).results().map(link -> link.group(2)),
                IMAGE.matcher(text).results().map(image -> image.group(1)));
    }

    /** Leaves out what builds and tools generate. */
    private static List<Path> sources(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return Files.isRegularFile(path) ? List.of(path) : List.of();
        }
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(path)) {
            for (Path child : children.toList()) {
                if (!child.getFileName().toString().matches("target|node_modules|__pycache__|\\..*")) {
                    files.addAll(sources(child));
                }
            }
        }
        return files;
    }

    @Test
    void every_page_and_heading_that_a_message_comment_or_alert_names_exists() throws IOException {
        List<Path> pages = pages();
        for (String root : List.of("src", "conf", "deploy", "loadtest", ".ci", "pom.xml")) {
            for (Path file : sources(Path.of(root))) {
                if (!pages.contains(file)) {
                    assertThat(deadMentions(file, pages)).as("%s", file).isEmpty();
                }
            }
        }
    }

    private static List<String> deadMentions(Path file, List<Path> pages) throws IOException {
        // This charset also decodes binary files.
        return Files.readString(file, StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> line.contains(".md"))
                .flatMap(line -> MENTION.matcher(line).results())
                // MutantIT generates this report.
                .filter(mention -> !mention.group(1).endsWith("mutants.md"))
                .filter(mention -> pages.stream().noneMatch(page -> names(mention, page)))
                .map(MatchResult::group)
                .toList();
    }

    private static boolean names(MatchResult mention, Path page) {
        String heading = mention.group(2) != null ? mention.group(2) : mention.group(3);
        return page.endsWith(mention.group(1).replace("../", ""))
                && (heading == null || anchors(page).contains(anchor(heading)));
    }

    @Test
    void the_index_links_to_every_page_of_the_manual() throws IOException {
        Path index = MANUAL.resolve("README.md");

        assertThat(pages())
                .filteredOn(page -> page.startsWith(MANUAL) && !page.equals(index))
                .isNotEmpty()
                .isSubsetOf(targets(index).map(MANUAL::resolve).toList());
    }

    @ParameterizedTest
    @MethodSource("pages")
    void every_link_within_the_repository_leads_somewhere(Path page) {
        assertThat(deadLinks(page, targets(page))).isEmpty();
    }

    @Test
    void every_link_in_a_package_description_resolves() throws IOException {
        assertThat(packageDescriptions()).isNotEmpty().allSatisfy(file -> {
            Stream<String> targets = HREF.matcher(text(file)).results().map(link -> link.group(1));
            assertThat(deadLinks(file, targets)).as("%s", file).isEmpty();
        });
    }

    @Test
    void no_package_description_has_an_html_table() throws IOException {
        assertThat(packageDescriptions())
                .as("GitHub shows Javadoc's HTML raw; move the table to a Markdown page")
                .noneMatch(file -> text(file).contains("<table"));
    }

    static List<Path> packageDescriptions() throws IOException {
        return sources(Path.of("src")).stream()
                .filter(file -> file.endsWith("package-info.java"))
                .toList();
    }

    private static List<String> deadLinks(Path file, Stream<String> targets) {
        return targets.filter(target -> !target.startsWith("https://") && !resolves(file, target))
                .toList();
    }

    private static boolean resolves(Path file, String target) {
        String[] parts = target.split("#", 2);
        Path linked = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]).normalize();
        return Files.exists(linked) && (parts.length == 1 || anchors(linked).contains(parts[1]));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void at_most_a_tenth_of_the_sentences_is_long(Path page) {
        String prose = NO_PROSE.matcher(text(page)).replaceAll("");
        List<String> sentences = Stream.of(
                        PARAGRAPH_END.split(LINK.matcher(prose).replaceAll("$1")))
                .flatMap(SENTENCE_END::splitAsStream)
                .filter(sentence -> !sentence.isBlank())
                .toList();
        List<String> tooLong = sentences.stream()
                .filter(sentence -> sentence.strip().split("\\s+").length > LONG_SENTENCE)
                .toList();
        assertThat(tooLong)
                .as("sentences of more than %d words, of %d", LONG_SENTENCE, sentences.size())
                .hasSizeLessThanOrEqualTo(sentences.size() / 10);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void no_page_is_too_long(Path page) throws IOException {
        assertThat(Files.readString(page).strip().split("\\s+").length)
                .as("words, as wc -w counts them; give a topic a page of its own")
                .isLessThanOrEqualTo(MAX_WORDS);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void only_commands_name_a_commit(Path page) {
        // Inline code of several words is taken for a command.
        String withoutCommands = INLINE_CODE
                .matcher(text(page))
                .replaceAll(code -> code.group().contains(" ") ? "" : Matcher.quoteReplacement(code.group()));
        assertThat(HEX_WORD.matcher(withoutCommands).results().map(MatchResult::group))
                .as("commit hashes; name the version instead")
                .noneMatch(DocumentsTest::isCommit);
    }

    /** A hash of digits alone looks like any number, so it is found only if it is that of a release. */
    private static boolean isCommit(String hex) {
        boolean hasLettersAndDigits = hex.matches(".*[a-f].*") && hex.matches(".*\\d.*");
        return hasLettersAndDigits
                || Stream.of(Release.values()).anyMatch(release -> hex.startsWith(release.toString()));
    }
}
