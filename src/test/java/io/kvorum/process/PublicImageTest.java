package io.kvorum.process;

import io.kvorum.testing.ApiBaseline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whoever runs the released image, or the files beside it, can run today's in the same way. */
class PublicImageTest {
    private static Stream<String> found(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(Files.readString(Path.of("deploy", file)))
                .results()
                .map(MatchResult::group)
                .map(what -> file + ": " + what);
    }

    @Test
    void every_variable_path_and_port_of_the_released_image_is_there() throws IOException {
        List<String> offered = Stream.of(
                        found("Dockerfile", "^(USER|ENV|WORKDIR|VOLUME|EXPOSE|STOPSIGNAL|CMD) [^\\\\\n]*[^ \\\\\n]"),
                        found("Dockerfile", "/app/[a-z.]+"),
                        found("compose.yaml", "\\$\\{CLUSTER_[A-Z_]+:-[^}]*}"),
                        found("compose.secure.yaml", "\\$\\{CLUSTER_[A-Z_]+(:-[^}]*})?"),
                        found("kvorum.service", "^(User|StateDirectory|WorkingDirectory)=.*|/(opt|etc)/kvorum/[a-z.]+"),
                        found("../src/main/distribution/bin/kvorum", "KVORUM_[A-Z_]+|JAVA_HOME"),
                        found("../src/main/distribution/bin/kvorum.cmd", "KVORUM_JAVA_OPTS|JAVA_HOME"),
                        found("build-image", "\\$\\{CLUSTER_[A-Z_]+"),
                        found("local-cluster", "\\$\\{CLUSTER_[A-Z_]+"))
                .flatMap(lines -> lines)
                .distinct()
                .toList();
        ApiBaseline.assertStillOffered(offered, "image");
    }
}
