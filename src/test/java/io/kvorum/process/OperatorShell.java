package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of the manual in a directory of the test, with its nodes in the place of kv1, kv2 and kv3. */
final class OperatorShell {
    private static final Pattern HOST = Pattern.compile("kv(\\d)(:8080)?");
    private static final Pattern CHECK = Pattern.compile("(.*?) +# (?:prints (.*)|no longer grows)");

    private final List<NodeApi> nodes;
    private final Runnable awaitRequests;
    /** Each command has a shell of its own, which begins with these lines. */
    private final List<String> preamble = new ArrayList<>();

    /** @param awaitRequests returns when clients have asked every node again */
    OperatorShell(Path directory, List<NodeApi> nodes, Runnable awaitRequests) throws IOException {
        this.nodes = nodes;
        this.awaitRequests = awaitRequests;
        Files.createSymbolicLink(directory.resolve("deploy"), Path.of("deploy").toAbsolutePath());
        preamble.add("set -eo pipefail; export no_proxy=localhost; cd '" + directory + "'");
        preamble.add("kvorum() { '" + String.join("' '", Jvm.current().command(List.of())) + "' \"$@\"; }");
    }

    /** A line that ends with "# prints TEXT" or "# no longer grows" is a check, and must come true. */
    void run(String line) throws IOException, InterruptedException {
        String local = HOST.matcher(line)
                .replaceAll(host -> "localhost"
                        + (host.group(2) == null
                                ? ""
                                : ":"
                                        + nodes.get(Integer.parseInt(host.group(1)) - 1)
                                                .base()
                                                .getPort()));
        Matcher check = CHECK.matcher(local);
        if (local.matches("(export |umask |\\w+\\(\\) ).*")) {
            preamble.add(local);
        } else if (check.matches()) {
            await(line).atMost(Duration.ofMinutes(1)).untilAsserted(() -> check(check.group(1), check.group(2)));
        } else {
            System.out.println("$ " + line + "\n" + output(local));
        }
    }

    private void check(String command, String expected) throws IOException, InterruptedException {
        String output = output(command);
        if (expected == null) {
            awaitRequests.run();
            assertThat(output(command)).isEqualTo(output);
        } else {
            assertThat(output).contains(expected);
        }
    }

    private String output(String command) throws IOException, InterruptedException {
        Program.Result ended = Program.run("bash", "-c", String.join("\n", preamble) + "\n" + command);
        assertThat(ended.status()).as("%s%n%s", command, ended.output()).isZero();
        return ended.output();
    }
}
