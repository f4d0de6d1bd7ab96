package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JvmWarningsTest {
    /** The warnings in 1 GiB. The word FILE stands for the flags of jvm.options. */
    private static List<String> warnings(String flags, long heapMib, Map<String, String> environment)
            throws IOException {
        List<String> file = Files.readAllLines(Path.of("deploy", "jvm.options")).stream()
                .filter(line -> line.startsWith("-"))
                .toList();
        List<String> arguments = new ArrayList<>();
        for (String flag : flags.split(" ", -1)) {
            arguments.addAll(flag.equals("FILE") ? file : List.of(flag));
        }
        return new JvmWarnings(
                        arguments,
                        name -> !name.equals("MaxRamPercentage") && !name.equals("UseTransparentHugePages"),
                        heapMib << 20,
                        1L << 30)
                .find(environment);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -XX:MaxRAMPercentage=30 FILE             | -XX:MaxRAMPercentage=30 has no effect because -XX:MaxRAMPercentage=60 comes later
            -XX:+IgnoreUnrecognizedVMOptions -XX:+UsePerfData FILE | because -XX:-UsePerfData comes later
            -Xmn600m FILE                            | -Xmn600m has no effect because -XX:MaxNewSize=256m
            -Dfile.encoding=latin1 FILE              | -Dfile.encoding has no effect
            -XX:SharedArchiveFile=a FILE -XX:SharedArchiveFile=b | -XX:SharedArchiveFile=a has no effect
            FILE -XX:MaxRAMFraction=4                | -XX:MaxRAMPercentage=60 takes precedence
            FILE -XX:MaxRamPercentage=30             | -XX:MaxRamPercentage=30 has no effect because this JVM does not know it
            -XMx4g FILE                              | -XMx4g has no effect because this JVM does not know it
            FILE -dpassword=secret                   | -dpassword has no effect
            -Dkvorum.quorum.w=3                      | -Dkvorum.quorum.w has no effect
            FILE -Dkvorum.memory=2g                  | exceeds the 1024 MiB
            FILE -Dkvorum.memory=1g -XX:MaxDirectMemorySize=1g | no memory beyond the heap
            FILE -Dkvorum.memory=700m                | leaves too little of the memory limit (700 MiB)
            """)
    void a_flag_without_its_effect_is_explained(String flags, String warning) throws IOException {
        assertThat(warnings(flags, 616, Map.of())).singleElement().asString().contains(warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FILE",
                "FILE -XX:MaxRAMPercentage=20 -XX:InitialRAMPercentage=2 -Xmn600m",
                "FILE -Dkvorum.classArchive=a",
                "-XX:+IgnoreUnrecognizedVMOptions -XX:MaxRAM=1g -XX:MaxRAM=900m FILE -XX:SharedArchiveFile=a",
                "-Xmx616m -Dkvorum.memory=1g -Xss512k -Xlog:gc -ea --add-opens=a/b=c -javaagent:a.jar FILE",
                "-XX:+UseG1GC -XX:CompileCommand=exclude,a::b FILE",
                "-XX:MaxRAMPercentage=30 FILE -XX:MaxRAMPercentage=30",
                "-XX:MaxRAMFraction=4"
            })
    void flags_that_apply_cause_no_warning(String flags) throws IOException {
        assertThat(warnings(flags, 616, Map.of())).isEmpty();
    }

    @Test
    void a_heap_that_fills_the_container_is_reported() throws IOException {
        assertThat(warnings("FILE -Xmx2g", 2048, Map.of())).isEmpty();
        assertThat(warnings("FILE -Xmx1g", 1024, Map.of()))
                .singleElement()
                .asString()
                .contains("OOM-killed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_OPTS", "KVORUM_JAVA_OPTS"})
    void a_variable_is_reported_unless_a_script_has_passed_its_flags_on(String variable) throws IOException {
        Map<String, String> environment = Map.of(variable, " -Xmx616m  -Xss1m");

        assertThat(warnings("FILE", 616, environment))
                .singleElement()
                .asString()
                .contains("variable " + variable + " has no effect");
        assertThat(warnings("FILE -Xmx616m -Xss1m", 616, environment)).isEmpty();
    }
}
