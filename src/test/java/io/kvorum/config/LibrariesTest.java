package io.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.LoggedLines;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibrariesTest {
    @TempDir
    Path firstOnClassPath;

    /** The first steps of an application, in a class loader of its own. */
    public static final class Steps {
        private Steps() {}

        public static void verticle() {
            DeploymentConfig.read(new JsonObject());
        }

        public static void code() {
            ConfigLoader.fromJson("{}");
        }

        /** Returns what two clients have logged. */
        public static List<String> clients() {
            try (LoggedLines logged = LoggedLines.of(Libraries.class.getName())) {
                Libraries.requireForClient();
                Libraries.requireForClient();
                return logged.all();
            }
        }

        public static void clientThenNode() {
            Libraries.requireForClient();
            code();
        }

        public static void jwts() {
            Libraries.requireForJwts();
        }
    }

    private Object run(String step, String excluded) throws Exception {
        List<URL> urls = new ArrayList<>(List.of(firstOnClassPath.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!new File(entry).getName().matches(excluded + "-[0-9].*")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return loader.loadClass(Steps.class.getName()).getMethod(step).invoke(null);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "verticle, vertx-web-client",
        "verticle, jackson-databind",
        "code, jackson-databind",
        "code, vertx-web",
        "code, hash4j",
        "code, micrometer-core"
    })
    void a_missing_library_is_named(String step, String artifact) {
        assertThatThrownBy(() -> run(step, artifact))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("requires " + artifact + ", which is missing");
    }

    @Test
    void only_jwts_need_their_library() throws Exception {
        run("code", "vertx-auth-jwt");

        assertThatThrownBy(() -> run("jwts", "vertx-auth-jwt")).cause().hasMessageContaining("requires vertx-auth-jwt");
    }

    @ParameterizedTest
    @CsvSource({"vertx-core, 5.0.7, requires vertx-web-client 5.0", "vertx-web, 4.5.22, the classpath has 4.5"})
    void a_module_that_does_not_fit_vertx_core_is_named(String artifact, String version, String message)
            throws Exception {
        pin(artifact, version);

        assertThatThrownBy(() -> run("code", "nothing"))
                .cause()
                .hasMessageContainingAll(message, "vertx-stack-depchain");
    }

    @ParameterizedTest
    @CsvSource({"5.0.7, nothing, vertx-stack-depchain", "5.99.0, hash4j, requires hash4j"})
    void a_client_warns_once_of_what_a_node_refuses(String core, String excluded, String message) throws Exception {
        pin("vertx-core", core);

        assertThat((List<?>) run("clients", excluded))
                .singleElement()
                .asString()
                .contains("WARN", message);
        assertThatThrownBy(() -> run("clientThenNode", excluded))
                .cause()
                .hasMessageContainingAll("Cannot start the node", message);
    }

    @Test
    void a_module_may_be_older_than_vertx_core() throws Exception {
        pin("vertx-web", "5.0.7");

        run("code", "nothing");
    }

    private void pin(String artifact, String version) throws Exception {
        boolean isCore = artifact.equals("vertx-core");
        Path file = firstOnClassPath.resolve(
                isCore
                        ? "META-INF/vertx/vertx-version.txt"
                        : "META-INF/maven/io.vertx/" + artifact + "/pom.properties");
        Files.createDirectories(file.getParent());
        Files.writeString(file, isCore ? version : "groupId=io.vertx\nversion=" + version);
    }
}
