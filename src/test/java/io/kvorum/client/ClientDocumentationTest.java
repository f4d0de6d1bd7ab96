package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientDocumentationTest {
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?class (\\w+).*?)```", Pattern.DOTALL);

    /** The examples leave out their imports. */
    private static final String IMPORTS = Stream.of(
                    "io.kvorum.api.Kvorum",
                    "io.kvorum.client.*",
                    "io.kvorum.config.*",
                    "io.kvorum.embed.*",
                    "io.kvorum.embedded.*",
                    "io.kvorum.version.Value",
                    "io.vertx.core.*",
                    "io.vertx.core.eventbus.*",
                    "io.vertx.core.json.*",
                    "io.vertx.ext.healthchecks.*",
                    "java.nio.file.Path",
                    "java.time.Duration",
                    "java.util.concurrent.CompletionStage")
            .map(name -> "import " + name + ";")
            .collect(Collectors.joining());

    private static String readmeExample() throws IOException {
        String readme = Files.readString(Path.of("README.md"));
        Matcher example = EXAMPLE.matcher(readme.substring(readme.indexOf("## Embedded in Vert.x")));
        assertThat(example.find()).isTrue();
        return IMPORTS + example.group(1);
    }

    @Test
    void every_java_example_compiles(@TempDir Path directory) throws IOException {
        Matcher example = EXAMPLE.matcher(Files.readString(Path.of("src/docs/develop/vertx.md"))
                + Files.readString(Path.of("src/docs/develop/embedding.md")));
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", directory.toString(), "-classpath", System.getProperty("java.class.path")));
        // These modules are built after this one, so their sources stand in for their jars.
        for (String module :
                List.of("embedded/src/main/java/io/kvorum/embedded", "client/src/main/java/io/kvorum/api")) {
            try (Stream<Path> sources = Files.list(Path.of("src/modules", module))) {
                sources.forEach(source -> arguments.add(source.toString()));
            }
        }
        int modules = arguments.size();
        while (example.find()) {
            Path source = directory.resolve(example.group(2) + ".java");
            arguments.add(Files.writeString(source, IMPORTS + example.group(1)).toString());
        }
        arguments.add(Files.writeString(directory.resolve("App.java"), readmeExample())
                .toString());
        assertThat(arguments).hasSizeGreaterThan(modules + 1);

        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter complaints = new StringWriter();
        boolean compiled = compiler.getTask(
                        complaints,
                        null,
                        null,
                        arguments.subList(0, 5),
                        null,
                        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)
                                .getJavaFileObjectsFromStrings(arguments.subList(5, arguments.size())))
                .call();
        assertThat(compiled).as(complaints.toString()).isTrue();
    }
}
