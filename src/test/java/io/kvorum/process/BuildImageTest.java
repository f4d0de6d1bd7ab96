package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import io.kvorum.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code deploy/build-image} with a stand-in for the client of rootless Docker. {@code ImageIT} uses a real engine. */
@EnabledOnOs(OS.LINUX)
@Tag("deploy")
class BuildImageTest {
    private static final String DOCKER = """
            #!/bin/sh
            case "$*" in
                context*) echo rootless ;;
                'buildx build --builder'*) echo "the builder is $4" ;;
                'buildx build'*) echo "the builder is $BUILDX_BUILDER" ;;
            esac
            """;

    @Test
    void the_engine_of_the_current_context_builds_the_image(@TempDir Path directory) throws Exception {
        Path docker = Files.writeString(directory.resolve("docker"), DOCKER);
        assertThat(docker.toFile().setExecutable(true)).isTrue();
        Path jar = directory.resolve("kvorum.jar");
        new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();

        Program.Result build = Program.run(
                "env",
                "PATH=" + directory + ":" + System.getenv("PATH"),
                "JAVA_HOME=" + Java.home(),
                "CLUSTER_JAR=" + jar,
                "BUILDX_BUILDER=remote",
                "deploy/build-image");

        assertThat(build.output()).contains("the builder is rootless");
        assertThat(build.status()).isZero();
    }
}
