package io.kvorum.process;

import io.kvorum.testing.ClassArchive;
import io.kvorum.testing.Java;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a test runs a jar of Kvorum. The defaults make the start cheap.
 *
 * @param flags follow the default flags, and so override them
 * @param wrapper a command that becomes the JVM, such as {@code ip netns exec NAME}
 * @param timeout for each wait on the process, such as for its start or exit
 */
public record Jvm(Path jar, List<String> flags, List<String> wrapper, Duration timeout) {
    /** For the current build. */
    public static Jvm current() {
        return new Jvm(Java.kvorumJar(), List.of("-Xmx256m"), List.of(), Duration.ofSeconds(60));
    }

    public Jvm withJar(Path other) {
        return new Jvm(other, flags, wrapper, timeout);
    }

    public Jvm withFlags(String... more) {
        return new Jvm(jar, concat(flags, List.of(more)), wrapper, timeout);
    }

    /** With the collector of users' nodes, for tests of memory. */
    Jvm withG1() {
        return withFlags("-XX:-UseSerialGC", "-XX:+UseG1GC");
    }

    public Jvm withWrapper(List<String> inner) {
        return new Jvm(jar, flags, concat(wrapper, inner), timeout);
    }

    public Jvm withTimeout(Duration other) {
        return new Jvm(jar, flags, wrapper, other);
    }

    /** The command that runs the jar. */
    List<String> command(List<String> arguments) {
        return concat(java("-jar", jar.toString()), arguments);
    }

    /** The command that runs a class of the tests against the jar. */
    List<String> command(Class<?> main) {
        Path tests = Path.of("target", "test-classes").toAbsolutePath();
        return java("-cp", jar + File.pathSeparator + tests, main.getName());
    }

    private List<String> java(String... program) {
        return Stream.of(wrapper, Java.shortLived(ClassArchive.flag(jar)), flags, List.of(program))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
