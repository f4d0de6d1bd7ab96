package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Maven and other programs, run one after the other, with a local repository that is not the user's own. */
final class MavenRun {
    private static final String GROUP = "io";
    private static final String KVORUM = "kvorum";
    private static final long MINUTES = 10;

    private final Path repository;

    private MavenRun(Path repository) {
        this.repository = repository;
    }

    /**
     * Makes a local repository that shows all that the user's holds, but no Kvorum: nothing is downloaded again, and what is
     * installed leaves no trace.
     *
     * @param repository a directory that is not there yet
     */
    static MavenRun withRepository(Path repository) throws IOException {
        Path users = Path.of(
                System.getProperty("kvorum.maven.repository", System.getProperty("user.home") + "/.m2/repository"));
        link(users, repository, GROUP);
        link(users.resolve(GROUP), repository.resolve(GROUP), KVORUM);
        return new MavenRun(repository);
    }

    private static void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                if (!entry.endsWith(except)) {
                    Files.createSymbolicLink(to.resolve(entry.getFileName()), entry.toAbsolutePath());
                }
            }
        }
    }

    /** Where this version of an artifact of Kvorum is, or comes, when it is installed. */
    Path artifact(String name, String version) throws IOException {
        return Files.createDirectories(repository.resolve(Path.of(GROUP, KVORUM, name, version)));
    }

    /** Runs Maven in a directory; fails with its output unless it succeeds. */
    void maven(Path directory, String... arguments) throws IOException, InterruptedException {
        String home = System.getProperty("kvorum.maven.home");
        List<String> command = new ArrayList<>(List.of(
                home == null ? "mvn" : Path.of(home, "bin", "mvn").toString(),
                "-B",
                "-q",
                "-Dmaven.test.skip=true",
                "-Dmaven.repo.local=" + repository));
        command.addAll(List.of(arguments));
        run(directory, command);
    }

    /** Runs a program; returns what it printed and fails with that unless it succeeds. */
    static String run(Path directory, List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "run-", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", Java.home().toString());
        builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
        Process process = Java.withoutUserOptions(builder).start();
        boolean ended = process.waitFor(MINUTES, TimeUnit.MINUTES);
        process.destroyForcibly();
        String said = Files.readString(output);
        assertThat(ended && process.exitValue() == 0).as(command + "\n" + said).isTrue();
        return said;
    }
}
