package io.kvorum.testing;

import io.kvorum.config.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What runs Kvorum in a process of its own. */
public final class Java {
    /** Saves a sixth of a start. A JVM warns on standard output where it cannot have huge pages. */
    private static final boolean HAS_HUGE_PAGES = hasHugePages();

    private Java() {}

    /** The JDK that runs this test. */
    public static Path home() {
        return Path.of(System.getProperty("java.home"));
    }

    /** The {@code java} that runs this test. */
    public static String executable() {
        return home().resolve("bin").resolve("java").toString();
    }

    /** That {@code java} for a process that lives for seconds: what compiler and collector do for long lives only costs. */
    public static List<String> shortLived(String... arguments) {
        // The released jar of 0.7.0 would otherwise warm up at each restart.
        List<String> command = new ArrayList<>(
                List.of(executable(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dkvorum.warmUpSeconds=0"));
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

    /** For a JVM whose output is compared: it would announce the options that it finds in the user's environment. */
    public static ProcessBuilder withoutUserOptions(ProcessBuilder builder) {
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return builder;
    }

    /** The jar that applications depend on, as an absolute path. */
    public static Path libraryJar() {
        return kvorumJar().resolveSibling("kvorum-" + BuildVersion.read() + ".jar");
    }

    /** The packaged fat jar, as an absolute path. */
    public static Path kvorumJar() {
        Path jar =
                Path.of(System.getProperty("kvorum.jar", "target/kvorum.jar")).toAbsolutePath();
        if (!Files.isRegularFile(jar)) {
            throw new IllegalStateException("There is no " + jar + "; run: mvn -Dmaven.test.skip=true package");
        }
        return jar;
    }
}
