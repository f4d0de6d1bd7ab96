package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.Main;
import io.kvorum.runtime.MachineMemory;
import io.kvorum.runtime.MemoryTrimmer;
import io.kvorum.testing.Java;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A flag that is misspelt, or names a method that has another name by now, is silently of no use. */
class JvmOptionsTest {
    private static final Pattern NAMED =
            Pattern.compile("^-XX:CompileCommand=dontinline,(.+)::(.+)$", Pattern.MULTILINE);

    @Test
    void every_method_that_shall_be_compiled_by_itself_exists() throws IOException {
        String options = Files.readString(Path.of("deploy", "jvm.options"));

        List<MatchResult> named = NAMED.matcher(options).results().toList();

        assertThat(named).isNotEmpty().allSatisfy(flag -> assertThat(methodsOf(flag.group(1)))
                .contains(flag.group(2)));
    }

    @Test
    void a_jvm_without_one_of_the_flags_starts_all_the_same() throws IOException, InterruptedException {
        assertThat(statusOfJavaWith("-XX:+KnownToAnotherSystemOnly")).isZero();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Some of the flags exist only on Linux")
    void linux_knows_every_flag() throws IOException, InterruptedException {
        assertThat(statusOfJavaWith("-XX:-IgnoreUnrecognizedVMOptions")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "-Dnothing=changed, 1024 600",
        "-Xmx616m, 0 600",
        "-XX:MaxRAMPercentage=25, 0 250",
        "-XX:MaxDirectMemorySize=64m, 0 600",
        "-Xmx400m -Dkvorum.memory=700m, 700 400",
        "-Dkvorum.memory=500m, 0 200",
    })
    void a_node_has_the_machine_for_itself_unless_the_operator_sizes_its_memory(String flags, String machineAndHeapMib)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Java.executable(), "@deploy/jvm.options", "-XX:MaxRAM=1g", "-XX:InitialRAMPercentage=2"));
        command.addAll(List.of(flags.split(" ", -1)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), PrintMachine.class.getName()));
        Process java = new ProcessBuilder(command).start();

        assertThat(new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .endsWith(machineAndHeapMib);
    }

    @Test
    void a_host_with_many_processors_adds_no_compilers_to_a_container() throws IOException {
        Process java = new ProcessBuilder(
                        Java.executable(),
                        "@deploy/jvm.options",
                        "-XX:MaxRAM=1g",
                        "-XX:ActiveProcessorCount=64",
                        "-XX:+PrintFlagsFinal",
                        "-version")
                .start();

        assertThat(new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .containsPattern(" CICompilerCount += 2 ");
    }

    @ParameterizedTest
    @CsvSource({"-Dnothing=changed, 300, 480", "-Xms600m, 600, 620"})
    void a_heap_without_records_is_trimmed_unless_the_operator_has_sized_it(String flag, int minMib, int maxMib)
            throws IOException {
        Process java = new ProcessBuilder(
                        Java.executable(),
                        "@deploy/jvm.options",
                        "-XX:MaxRAM=1g",
                        "-XX:ParallelGCThreads=2",
                        "-Xlog:disable",
                        flag,
                        "-cp",
                        System.getProperty("java.class.path"),
                        PrintTrimmedHeap.class.getName())
                .start();

        List<String> lines = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();

        assertThat(Integer.parseInt(lines.get(lines.size() - 1))).isBetween(minMib, maxMib);
    }

    @Test
    void a_node_reports_the_flags_that_the_file_overrides_or_hides_and_none_of_its_own() throws IOException {
        ProcessBuilder check = new ProcessBuilder(
                        Java.executable(),
                        "@deploy/jvm.options",
                        "-XX:InitialRAMPercentage=2",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "server",
                        "--check-config")
                .redirectErrorStream(true);
        // Without the locale, the JVM could not read a class path with other letters than ASCII.
        check.environment().keySet().retainAll(List.of("LANG", "LC_ALL", "LC_CTYPE"));
        check.environment().put("JDK_JAVA_OPTIONS", "-XX:MaxRAMPercentage=30 -XX:MaxRam=1g -Xss1m");

        String output = new String(check.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output.lines().filter(line -> line.startsWith("kvorum: warning")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("-XX:MaxRAMPercentage=30 has no effect"),
                        line -> assertThat(line).contains("-XX:MaxRam=1g has no effect"));
    }

    static final class PrintTrimmedHeap {
        /** Stands for the live objects of a node. */
        static final byte[] LIVE = new byte[30 << 20];

        public static void main(String[] arguments) {
            if (MachineMemory.isHeapAutomatic()) {
                MemoryTrimmer.trim();
            }
            System.out.println(Runtime.getRuntime().totalMemory() >> 20);
        }
    }

    static final class PrintMachine {
        public static void main(String[] arguments) {
            // Systems round the heap up differently.
            long heapMib = (MachineMemory.heapBytes() >> 20) / 50 * 50;
            System.out.println((MachineMemory.ofThisJvm().bytes() >> 20) + " " + heapMib);
        }
    }

    private static int statusOfJavaWith(String flag) throws IOException, InterruptedException {
        return new ProcessBuilder(
                        Java.executable(), "@deploy/jvm.options", "-XX:InitialRAMPercentage=2", flag, "-version")
                .inheritIO()
                .start()
                .waitFor();
    }

    private static List<String> methodsOf(String className) throws ClassNotFoundException {
        Class<?> named = Class.forName(className, false, JvmOptionsTest.class.getClassLoader());
        return Arrays.stream(named.getDeclaredMethods()).map(Method::getName).toList();
    }
}
