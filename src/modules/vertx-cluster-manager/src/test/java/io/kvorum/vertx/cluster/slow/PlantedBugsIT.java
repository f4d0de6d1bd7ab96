package io.kvorum.vertx.cluster.slow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.vertx.cluster.LockSimulation;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles a bug into the locks, and expects the simulation to find it. */
class PlantedBugsIT {
    private static final Path SOURCES = Path.of("src/main/java/io/kvorum/vertx/cluster");
    private static final long SEEDS = 25;

    @TempDir
    private Path directory;

    @Test
    void the_simulation_passes_without_a_bug() {
        assertThatCode(this::simulate).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "OwnerAcquisition; : membership.isRemoved(owner.member()); : Future.succeededFuture(true); never removed",
                "OwnerAcquisition; owner.silenceMillis(); 0; isHeld() is true",
                "OwnerAcquisition; if (owner.hasExplicitLease() ||; if (; isHeld() is true",
                "HeldLock; !needsHeartbeats ||; true ||; isHeld() is true",
                "HeldLock; return !hasExpired; return true; isHeld() is true",
                "HeldLock; if (mustReportLoss()); if (false); is not free"
            })
    void the_simulation_finds_a_bug(String file, String right, String wrong, String violation) throws IOException {
        String source = Files.readString(SOURCES.resolve(file + ".java"));
        assertThat(source).containsOnlyOnce(right);
        Path planted = Files.writeString(directory.resolve(file + ".java"), source.replace(right, wrong));
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString(), planted.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();

        assertThatThrownBy(this::simulate)
                .cause()
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(violation);
    }

    private void simulate() throws IOException, ReflectiveOperationException {
        URL[] classes = {
            directory.toUri().toURL(),
            Path.of("target/classes").toUri().toURL(),
            Path.of("target/test-classes").toUri().toURL()
        };
        ClassLoader libraries = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith(LockSimulation.class.getPackageName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        try (URLClassLoader loader = new URLClassLoader(classes, libraries)) {
            loader.loadClass(LockSimulation.class.getName())
                    .getMethod("run", long.class, long.class)
                    .invoke(null, 1L, SEEDS);
        }
    }
}
