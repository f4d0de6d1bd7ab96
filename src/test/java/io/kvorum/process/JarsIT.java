package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is in the two jars, and what they make a JVM say. */
class JarsIT {
    private static final String LOG_CONFIGURATION = "logback.xml";
    private static final int UNSAFE_MAY_BE_DENIED = 23;

    @TempDir
    private Path directory;

    @Test
    void the_jar_to_depend_on_holds_kvorum_alone_as_a_module() throws IOException {
        try (JarFile jar = new JarFile(Java.libraryJar().toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .allMatch(name -> "io/kvorum/".startsWith(name) || name.matches("(io/kvorum|META-INF)/.*"));
        }
        assertThat(ModuleFinder.of(Java.libraryJar()).find("io.kvorum")).isPresent();
    }

    @Test
    void the_fat_jar_leaves_an_applications_log_alone() throws IOException {
        try (JarFile jar = new JarFile(Java.kvorumJar().toFile())) {
            assertThat(jar.getEntry("ch/qos/logback/classic/Logger.class")).isNotNull();
            assertThat(jar.getEntry(LOG_CONFIGURATION)).isNull();
        }
    }

    @Test
    void the_fat_jar_names_the_licence_of_every_library_in_it() throws IOException {
        try (JarFile jar = new JarFile(Java.kvorumJar().toFile())) {
            List<String> libraries = new ArrayList<>();
            for (ZipEntry entry : jar.stream().toList()) {
                if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    Properties library = new Properties();
                    library.load(jar.getInputStream(entry));
                    libraries.add(library.getProperty("groupId") + ":" + library.getProperty("artifactId") + ":"
                            + library.getProperty("version"));
                }
            }
            // The second is a part of Netty's own jar, under the same licence.
            libraries.removeIf(library -> library.startsWith("io.kvorum:") || library.startsWith("org.jctools:"));

            assertThat(libraries).hasSizeGreaterThan(20);
            assertThat(text(jar, "META-INF/THIRD-PARTY.txt"))
                    .contains(libraries)
                    .doesNotContain("Unknown license");
            assertThat(text(jar, "META-INF/LICENSE")).contains("Apache License");
            assertThat(text(jar, "META-INF/LICENSE.txt")).contains("QOS.ch", "Gil Tene");
            assertThat(text(jar, "META-INF/EPL-2.0.md")).contains("Eclipse Public License - v 2.0");
            assertThat(text(jar, "META-INF/FastCSV-MIT.txt")).contains("MIT License", "Siegmar");
            assertThat(text(jar, "META-INF/RocksDB.txt")).contains("Apache-2.0", "LevelDB");
            assertThat(text(jar, "META-INF/NOTICE")).contains("Jackson", "Micrometer", "Prometheus");
        }
    }

    @Test
    void the_fat_jar_holds_of_the_webjars_only_what_the_console_serves_and_their_licences() throws IOException {
        try (JarFile jar = new JarFile(Java.kvorumJar().toFile())) {
            assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                    .filteredOn(name -> name.contains("webjars"))
                    .map(name -> name.substring(name.lastIndexOf('/') + 1))
                    .containsExactlyInAnyOrder(
                            "preact.umd.js",
                            "hooks.umd.js",
                            "uPlot.iife.min.js",
                            "uPlot.min.css",
                            "LICENSE",
                            "LICENSE",
                            "pom.properties",
                            "pom.properties");
        }
    }

    @Test
    void rocksdb_lies_beside_the_fat_jar_which_names_it() throws IOException {
        try (JarFile jar = new JarFile(Java.kvorumJar().toFile())) {
            String beside = jar.getManifest().getMainAttributes().getValue("Class-Path");

            assertThat(Java.kvorumJar().resolveSibling(beside)).isNotEmptyFile();
            assertThat(jar.getEntry("org/rocksdb/RocksDB.class")).isNull();
            assertThat(text(jar, "META-INF/THIRD-PARTY.txt")).contains("org.rocksdb:rocksdbjni");
        }
    }

    private static String text(JarFile jar, String name) throws IOException {
        return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    @Tag("long")
    void no_java_on_this_machine_warns_of_anything_when_a_node_starts() throws IOException, InterruptedException {
        for (Path home : homes()) {
            List<String> command =
                    new ArrayList<>(List.of(home.resolve("bin").resolve("java").toString()));
            if (version(home) >= UNSAFE_MAY_BE_DENIED) {
                command.add("--sun-misc-unsafe-memory-access=deny");
            }
            command.addAll(List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-jar",
                    Java.kvorumJar().toString(),
                    "server",
                    "--stop-when-ready",
                    "--set",
                    "storage.engine=disk",
                    "--addr",
                    ":0"));
            Path errors = directory.resolve("errors.log");
            Process process = Java.withoutUserOptions(new ProcessBuilder(command))
                    .directory(directory.toFile())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(errors.toFile())
                    .start();

            assertThat(process.waitFor()).as("%s", home).isZero();
            assertThat(errors).as("%s", home).isEmptyFile();
        }
    }

    /** Of the Java that runs this test, and of what Debian and others have installed. */
    private static List<Path> homes() throws IOException {
        List<Path> homes = new ArrayList<>(List.of(Java.home()));
        Path installed = Path.of("/usr/lib/jvm");
        if (Files.isDirectory(installed)) {
            try (Stream<Path> entries = Files.list(installed)) {
                entries.filter(home -> Files.isExecutable(home.resolve("bin/java")))
                        .filter(home -> !Files.isSymbolicLink(home))
                        .filter(home -> version(home) > Runtime.version().feature())
                        .forEach(homes::add);
            }
        }
        return homes;
    }

    /** For example 17; every JDK states its own in a file. */
    private static int version(Path home) {
        Properties release = new Properties();
        try (var file = Files.newInputStream(home.resolve("release"))) {
            release.load(file);
        } catch (IOException unknown) {
            return 0;
        }
        return Runtime.Version.parse(release.getProperty("JAVA_VERSION").replace("\"", ""))
                .feature();
    }
}
