package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Beside real versions of the libraries that applications have, which the build has copied to {@code target/other-libraries}. */
class OtherLibrariesIT {
    private static final Path LIBRARIES = Path.of("target/other-libraries");

    /** The Jackson inside the client's jar does not know this annotation. */
    public record Renamed(@JsonProperty("other") int count) {}

    /** Has no annotation, so that every Jackson sees the same. */
    public record Plain(int count) {}

    /** Uses the library {@code io.kvorum:kvorum} as an application does. */
    public static final class Application {
        private Application() {}

        public static void client() {
            io.kvorum.client.KvClient.connect(io.kvorum.client.KvClientOptions.of("127.0.0.1:1"))
                    .close();
        }

        public static void node() {
            io.kvorum.embed.EmbeddedKvorum.start(null, io.kvorum.config.KvorumConfig.defaults());
        }
    }

    @Test
    void the_jar_holds_nothing_of_the_console() throws Exception {
        URL location = Kvorum.class.getProtectionDomain().getCodeSource().getLocation();
        try (JarFile jar = new JarFile(new File(location.toURI()))) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .isNotEmpty()
                    .noneMatch(name -> name.contains("/console/") || name.contains("webjars"));
        }
    }

    @Test
    void the_jackson_that_is_found_or_given_is_that_of_the_application() throws IOException {
        assertThat(JacksonCodec.whenNeeded().toJson(new Renamed(1))).isEqualTo("{\"other\":1}");
        assertThat(JsonCodec.jackson(new ObjectMapper()).fromJson("{\"other\":1}", Renamed.class))
                .isEqualTo(new Renamed(1));
        assertThatThrownBy(() -> JsonCodec.jackson("a mapper")).hasMessageContaining("implement JsonCodec");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jackson-2.13", "jackson-3"})
    void an_old_and_a_new_jackson_are_found(String library) throws IOException {
        try (URLClassLoader application = loader(library, Stream.empty())) {
            JsonCodec codec = JacksonCodec.find(application);
            assertThat(codec.toJson(new Plain(7))).isEqualTo("{\"count\":7}");
            assertThat(codec.fromJson("{\"count\":7,\"newer\":1}", Plain.class)).isEqualTo(new Plain(7));
            assertThatThrownBy(() -> codec.fromJson("\"seven\"", Plain.class)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void without_a_jackson_the_message_says_what_to_add() {
        assertThatThrownBy(() -> JacksonCodec.find(ClassLoader.getPlatformClassLoader()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("jackson-databind", "JsonCodec");
    }

    @ParameterizedTest
    @CsvSource({"vertx-4, Vert.x 5", "netty-4.1, Netty 4.2", "jackson-2.13, Jackson 2.16"})
    void the_library_that_is_not_relocated_names_the_artifact_to_take_instead(String library, String needed)
            throws Exception {
        Stream<Path> rest = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of);
        try (URLClassLoader loader = loader(library, rest)) {
            Class<?> application = loader.loadClass(Application.class.getName());
            Map.of("client", "io.kvorum:kvorum-client", "node", "io.kvorum:kvorum-embedded")
                    .forEach((use, artifact) -> assertThatThrownBy(
                                    () -> application.getMethod(use).invoke(null))
                            .isInstanceOf(InvocationTargetException.class)
                            .cause()
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessageContainingAll(needed, artifact));
        }
    }

    @Test
    void the_jar_fits_on_the_module_path() throws Exception {
        Path jar = Path.of(
                Kvorum.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        assertThat(ModuleFinder.of(jar).find("io.kvorum.api")).isPresent();
    }

    static URLClassLoader loader(String library, Stream<Path> behindIt) throws IOException {
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> jars = Files.list(LIBRARIES.resolve(library))) {
            for (Path path : Stream.concat(jars, behindIt).toList()) {
                urls.add(path.toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @Test
    void dates_come_back_as_they_were_put() throws IOException {
        ZonedDateTime berlin = ZonedDateTime.parse("2026-10-25T02:30:00.123456789+01:00[Europe/Berlin]");
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("America/Chicago"));
        try (URLClassLoader three = loader("jackson-3", Stream.empty())) {
            for (JsonCodec codec : List.of(JacksonCodec.whenNeeded(), JacksonCodec.find(three))) {
                for (Object date : List.of(berlin, berlin.toOffsetDateTime(), java.sql.Date.valueOf("2026-10-25"))) {
                    assertThat(codec.fromJson(codec.toJson(date), date.getClass()))
                            .isEqualTo(date);
                }
            }
        } finally {
            TimeZone.setDefault(before);
        }
    }

    record Upload(File file, Path relative, Path absolute, BitSet chunks) {}

    @Test
    void files_and_bit_sets_come_back_as_they_were_put() throws IOException {
        Upload upload = new Upload(
                new File("in/a b"), Path.of("in/a b"), LIBRARIES.toAbsolutePath(), BitSet.valueOf(new long[] {
                    5, Long.MIN_VALUE
                }));
        try (URLClassLoader three = loader("jackson-3", Stream.empty())) {
            for (JsonCodec codec : List.of(JacksonCodec.whenNeeded(), JacksonCodec.find(three))) {
                assertThat(codec.fromJson(codec.toJson(upload), Upload.class)).isEqualTo(upload);
                assertThat(codec.fromJson("{\"empty\":true}", BitSet.class)).isEqualTo(new BitSet());
            }
        }
    }
}
