package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.config.BuildVersion;
import io.kvorum.released.Release;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application with a pom of its own, in src/test/application, that depends on Kvorum as installed. */
@NeedsPosix
@Tag("deploy")
class ApplicationIT {
    private static final Path PROJECT =
            Path.of(System.getProperty("kvorum.basedir", "")).toAbsolutePath();

    @TempDir
    private Path directory;

    private MavenRun maven;

    @BeforeEach
    void makeRepository() throws IOException {
        maven = MavenRun.withRepository(directory.resolve("repository"));
    }

    @Test
    @Tag("long")
    @Tag("full")
    void an_application_embeds_the_node_that_was_installed_here() throws IOException, InterruptedException {
        installThisBuild();

        assertThat(runApplication()).contains("shop INFO shop.Shop apples: 12");
    }

    @Test
    @Tag("long")
    @Tag("full")
    void an_application_keeps_the_vertx_of_the_released_build() throws IOException, InterruptedException {
        installThisBuild();

        assertThat(runApplication("-Polder-vertx"))
                .contains("shop INFO shop.Shop Vert.x 5.0.10", "shop INFO shop.Shop apples: 12");
    }

    @Test
    @Tag("long")
    @Tag("released")
    void an_application_that_was_compiled_with_the_last_release_runs_with_this_build()
            throws IOException, InterruptedException {
        assumeTrue(Release.areJarsGiven(), Release.HOW);
        Path sources = PROJECT.resolve("src/test/application/src/main");
        Path classes = directory.resolve("classes");
        copy(sources.resolve("resources"), classes);
        String[] javac = {
            "-cp", Release.LAST.jar().toString(), "-d", classes.toString(), sources + "/java/shop/Shop.java"
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac))
                .isZero();

        String classPath = classes + File.pathSeparator + Java.kvorumJar();
        assertThat(MavenRun.run(directory, Java.shortLived("-cp", classPath, "shop.Shop", directory + "/data")))
                .contains("shop INFO shop.Shop apples: 12");
    }

    /** What {@code mvn install} does at its end. Running it here would build the jars anew that this test is run from. */
    private void installThisBuild() throws IOException {
        Path kvorum = maven.artifact("kvorum", BuildVersion.read());
        String name = "kvorum-" + BuildVersion.read();
        Files.copy(Java.libraryJar(), kvorum.resolve(name + ".jar"));
        Files.copy(PROJECT.resolve("src/modules/kvorum/pom.xml"), kvorum.resolve(name + ".pom"));
        Path parent = maven.artifact("kvorum-parent", BuildVersion.read());
        Files.copy(PROJECT.resolve("pom.xml"), parent.resolve("kvorum-parent-" + BuildVersion.read() + ".pom"));
    }

    /** Builds and runs it; returns what it printed, all of which its own log must have. */
    private String runApplication(String... flags) throws IOException, InterruptedException {
        Path application = directory.resolve("shop");
        copy(PROJECT.resolve("src/test/application"), application);
        String[] arguments =
                Stream.concat(Stream.of(flags), Stream.of("package")).toArray(String[]::new);
        maven.maven(application, arguments);
        String said = MavenRun.run(directory, Java.shortLived("-jar", "shop/target/shop.jar", directory + "/data"));
        assertThat(said.lines()).allMatch(line -> line.startsWith("shop "));
        return said;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
