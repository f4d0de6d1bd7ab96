package io.kvorum.testing;

import io.kvorum.config.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Locates the JDK and the packaged jars, for tests that run Kvorum in a child process. */
public final class Java {
    /** Huge pages cut startup time by a sixth, but a JVM prints a warning to standard output if they are unavailable. */
    private static final boolean HAS_HUGE_PAGES = hasHugePages();

    private Java() {}

    /** Returns the home directory of the JDK that runs this test. */
    public static Path home() {
        return Path.of(System.getProperty("java.home"));
    }

    /** Returns the path of that JDK's {@code java} launcher. */
    public static String executable() {
        return home().resolve("bin").resolve("java").toString();
    }

    /** Returns a {@code java} command tuned for a process that runs for seconds: C1 only, the serial collector and no warm-up. */
    public static List<String> shortLived(String... arguments) {
        List<String> command = new ArrayList<>(List.of(executable(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        if (HAS_HUGE_PAGES) {
            command.add("-XX:+UseTransparentHugePages");
        }
        command.addAll(List.of(arguments));
        return List.copyOf(command);
    }

    private static boolean hasHugePages() {
        try {
            return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[madvise]");
        } catch (IOException notLinux) {
            return false;
        }
    }

    /** Removes the user's JVM options from the environment, because the JVM would print them into output that a test compares. */
    public static ProcessBuilder withoutUserOptions(ProcessBuilder builder) {
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return builder;
    }

    /** Returns the absolute path of the library jar that applications depend on. */
    public static Path libraryJar() {
        return kvorumJar().resolveSibling("kvorum-" + BuildVersion.read() + ".jar");
    }

    /** Returns the absolute path of the executable fat jar. */
    public static Path kvorumJar() {
        Path jar =
                Path.of(System.getProperty("kvorum.jar", "target/kvorum.jar")).toAbsolutePath();
        if (!Files.isRegularFile(jar)) {
            throw new IllegalStateException("There is no " + jar + "; run: mvn -Dmaven.test.skip=true package");
        }
        return jar;
    }
}
