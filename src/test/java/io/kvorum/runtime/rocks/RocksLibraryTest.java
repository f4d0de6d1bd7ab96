package io.kvorum.runtime.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

class RocksLibraryTest {
    @Test
    void a_missing_jar_is_named() throws Exception {
        assertThat(failureWithClassesOf(RocksLibrary.class))
                .hasMessageContainingAll("Put rocksdbjni.jar next to kvorum.jar", RocksLibrary.ARTIFACT);
    }

    @Test
    void a_jar_for_another_system_is_told_from_a_missing_one() throws Exception {
        assertThat(failureWithClassesOf(RocksLibrary.class, RocksDB.class))
                .hasMessageContainingAll("no native code for " + System.getProperty("os.name"), "without a classifier");
    }

    @Test
    void advice_and_manual_name_the_version_of_the_build() {
        String version = RocksLibrary.ARTIFACT.substring(RocksLibrary.ARTIFACT.lastIndexOf(':') + 1);

        assertThat(Path.of("pom.xml")).content().contains("<rocksdb.version>" + version + "<");
        assertThat(Path.of("src/docs/develop/embedding.md")).content().contains("<version>" + version + "<");
    }

    @Test
    void only_the_copies_of_ended_processes_are_deleted(@TempDir Path place) throws IOException {
        for (String suffix : List.of("-7-123", "-8-123", "123", "-data")) {
            Files.createFile(Files.createDirectory(place.resolve("kvorum-rocksdb" + suffix))
                    .resolve("library.dll"));
        }

        RocksLibrary.deleteAbandonedCopies(place, pid -> pid == 7);

        assertThat(place.toFile().list()).containsExactlyInAnyOrder("kvorum-rocksdb-7-123", "kvorum-rocksdb-data");
    }

    /** Loads RocksDB with only the jars of these classes, and without their native code. */
    private static Throwable failureWithClassesOf(Class<?>... types) throws Exception {
        URL[] jars = Stream.of(types)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()) {
            @Override
            public URL findResource(String name) {
                return null;
            }
        }) {
            Method load = loader.loadClass(RocksLibrary.class.getName()).getDeclaredMethod("load");
            load.setAccessible(true);
            return catchThrowable(() -> load.invoke(null)).getCause();
        }
    }
}
