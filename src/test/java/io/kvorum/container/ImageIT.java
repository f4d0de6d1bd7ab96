package io.kvorum.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.kvorum.testing.NeedsPosix;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;
import org.testcontainers.images.builder.Transferable;

/** Not part of {@code mvn verify}, because an engine that answers may still be unable to build or run the image. */
@NeedsPosix
@Tag("medium")
class ImageIT {
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private static final String REFUSE_OPEN = "KVORUM_ACCESS_REFUSE_OPEN";

    @BeforeAll
    static void buildImage() {
        DockerEngine.require();
    }

    @Test
    void the_archive_of_classes_in_the_image_fits_its_jar_and_its_jvm() {
        try (GenericContainer<?> container = new GenericContainer<>(DockerEngine.IMAGE)) {
            container.withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LONGEST));
            // With "on" a JVM refuses to start without the archive.
            container.withCreateContainerCmdModifier(command -> command.withEntrypoint(
                    "java",
                    "-Xshare:on",
                    "-XX:SharedArchiveFile=/app/kvorum.jsa",
                    "@/app/jvm.options",
                    "-jar",
                    "/app/kvorum.jar"));
            container.withCommand("version");
            container.start();
            InspectContainerResponse ended = container.getCurrentContainerInfo();
            assertThat(ended.getState().getExitCodeLong()).isZero();
            assertThat(container.getLogs()).startsWith("kvorum ");
        }
    }

    @Test
    void without_accounts_a_node_that_nobody_has_opened_does_not_start() {
        try (GenericContainer<?> container = new GenericContainer<>(DockerEngine.IMAGE)) {
            container.withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LONGEST));
            container.withCommand("server", "--stop-when-ready");
            assertThatThrownBy(container::start).isInstanceOf(ContainerLaunchException.class);
        }
    }

    @Test
    void epoll_and_rocksdb_need_no_place_to_unpack_a_library() {
        try (GenericContainer<?> container = new GenericContainer<>(DockerEngine.IMAGE)) {
            container.withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LONGEST));
            container.withCreateContainerCmdModifier(
                    command -> Objects.requireNonNull(command.getHostConfig()).withReadonlyRootfs(true));
            container.withEnv("KVORUM_STORAGE_ENGINE", "disk").withEnv(REFUSE_OPEN, "false");
            container.withCommand(
                    "server", "--stop-when-ready", "--data-dir", "/data", "--set", "http.transport=epoll");
            container.start();
            assertThat(container.getLogs()).contains("Using the epoll socket transport", "Records are kept on disk");
        }
    }

    public static final class Agent {
        private Agent() {}

        public static void premain(String options) {
            System.out.println("The agent sees " + ModuleLayer.boot().modules());
        }
    }

    private static byte[] agentJar() throws IOException {
        String file = Agent.class.getName().replace('.', '/') + ".class";
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest);
                InputStream code = Agent.class.getResourceAsStream("/" + file)) {
            jar.putNextEntry(new JarEntry(file));
            code.transferTo(jar);
        }
        return bytes.toByteArray();
    }

    @Test
    void a_node_starts_with_a_java_agent_and_jmx() throws IOException {
        try (GenericContainer<?> container = new GenericContainer<>(DockerEngine.IMAGE)) {
            container.withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LONGEST));
            container.withCopyToContainer(Transferable.of(agentJar()), "/agent.jar");
            container.withEnv("JAVA_TOOL_OPTIONS", "-javaagent:/agent.jar -Dcom.sun.management.jmxremote");
            container.withEnv(REFUSE_OPEN, "false").withCommand("server", "--stop-when-ready");
            container.start();
            assertThat(container.getLogs()).contains("module java.sql", "module jdk.httpserver", "is ready");
        }
    }

    @Test
    void a_user_that_the_image_does_not_know_can_keep_data_in_its_volume() {
        try (GenericContainer<?> container = new GenericContainer<>(DockerEngine.IMAGE)) {
            container.withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LONGEST));
            container.withCreateContainerCmdModifier(command -> command.withUser("1000710000:4711"));
            container.withEnv(REFUSE_OPEN, "false").withCommand("server", "--stop-when-ready");
            container.start();
            assertThat(container.getCurrentContainerInfo().getState().getExitCodeLong())
                    .isZero();
        }
    }
}
