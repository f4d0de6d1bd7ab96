package io.kvorum.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.NeedsPosix;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/changed-files}, which tells a {@link MutantSample} what has changed. */
@NeedsPosix
@Tag("deploy")
class ChangedFilesTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void makeHistory() throws Exception {
        run("""
                git init -q
                for file in root b a c b; do
                    echo line >>$file
                    git add $file
                    git -c user.name=Test -c user.email=test@example.com commit -qm $file
                done""");
    }

    @Test
    void a_clean_clone_lists_the_files_of_its_commits_the_most_recent_first() throws Exception {
        assertThat(run("git clone -q . clone; cd clone; changed-files")).containsExactly("b", "c", "a");
    }

    @Test
    void uncommitted_files_come_first_and_a_base_ends_the_list() throws Exception {
        assertThat(run("echo line >>root; touch new; CI_BASE=HEAD~2 changed-files"))
                .containsExactly("root", "new", "b", "c");
    }

    @Test
    void an_unknown_base_is_reported_and_the_last_commits_count() throws Exception {
        List<String> lines = run("CI_BASE=0000000 changed-files");

        assertThat(lines.get(0)).contains("CI_BASE=0000000 is not in this clone");
        assertThat(lines).endsWith("b", "c", "a");
    }

    private List<String> run(String script) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        // Keeps out CI_BASE and the user's settings for git.
        builder.environment().clear();
        builder.environment()
                .put("PATH", System.getenv("PATH") + ":" + Path.of(".ci").toAbsolutePath());
        Process process = builder.start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = output.lines().toList();
            assertThat(process.waitFor()).as("%s", lines).isZero();
            return lines;
        }
    }
}
