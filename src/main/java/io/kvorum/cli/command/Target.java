package io.kvorum.cli.command;

import io.kvorum.cli.terminal.Console;
import io.kvorum.client.Credentials;
import io.kvorum.client.KvClientOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The connection options of a client command: nodes, timeout, retries and credentials. */
public final class Target {
    private static final String DEFAULT_SERVER = "localhost:8080";
    private static final Pattern BARE_PORT = Pattern.compile(":?[1-9][0-9]{0,4}");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--server",
            paramLabel = "URL,...",
            description = "Comma-separated list of nodes to try in order, each as host:port or a URL (env"
                    + " KVORUM_SERVER, default " + DEFAULT_SERVER + ").")
    private String server;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Timeout for the whole request, including failover (default 5s; 30s for bulk commands and"
                    + " cluster changes). Give a duration such as 1m30s, or a number of milliseconds.")
    private String timeout;

    @Option(
            names = "--retry-writes",
            arity = "1",
            paramLabel = "BOOL",
            description = "Retry writes whose outcome is unknown (default true).")
    private boolean retryWrites = true;

    @Mixin
    private final CredentialOptions credentials = new CredentialOptions();

    private KvClientOptions known;

    /** The client's options. They are built only once, because that may drain a pipe and print warnings. */
    public KvClientOptions options(Console console) {
        if (known == null) {
            known = read(console);
        }
        return known;
    }

    private KvClientOptions read(Console console) {
        String variable = console.env().getOrDefault("KVORUM_SERVER", "");
        Credentials given = credentials(console);
        String local = (given.impliesTls() ? "https://" : "http://") + DEFAULT_SERVER;
        String text = server != null ? server : variable.isBlank() ? local : variable;
        // Check before splitting, because a comma in a password would separate part of it from the @.
        if (Pattern.compile("(^|,|://)[^/]*@").matcher(text).find()) {
            throw usage("A node address must not contain a user name or password. " + CredentialOptions.HOW_TO_PASS);
        }
        List<String> endpoints = Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(endpoint -> !endpoint.isEmpty())
                .toList();
        try {
            KvClientOptions options = KvClientOptions.of(withoutBarePorts(endpoints, console))
                    .credentials(given)
                    .retryWrites(retryWrites);
            return timeout == null ? options : options.timeout(timeout());
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    /** Drops bare ports, which would be mistaken for host names. This is only a warning if a usable address remains. */
    private List<String> withoutBarePorts(List<String> endpoints, Console console) {
        List<String> ports =
                endpoints.stream().filter(BARE_PORT.asMatchPredicate()).toList();
        for (String port : ports) {
            String problem = "\"" + port + "\" has no host; write \"localhost:" + port.replace(":", "") + "\"";
            if (ports.size() == endpoints.size()) {
                throw usage("The node address " + problem);
            }
            console.tell("warning: Ignoring a node address because " + problem);
        }
        return endpoints.stream().filter(endpoint -> !ports.contains(endpoint)).toList();
    }

    private Credentials credentials(Console console) {
        try {
            return credentials
                    .addTo(KvClientOptions.of(DEFAULT_SERVER), console)
                    .credentials();
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    /** The value of {@code --timeout}, or null, in which case the node also uses its own default. */
    public Duration timeout() {
        if (timeout == null) {
            return null;
        }
        Duration asked = DurationOption.read(command.commandLine(), "--timeout", timeout, TimeUnit.MILLISECONDS);
        if (asked.isZero() || asked.toMillis() > Integer.MAX_VALUE) {
            throw usage("--timeout must be between 1ms and 24d, got " + timeout);
        }
        return asked;
    }

    private ParameterException usage(String sentence) {
        return new ParameterException(command.commandLine(), sentence);
    }
}
