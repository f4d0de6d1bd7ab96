package io.kvorum.cli.command;

import io.kvorum.cli.terminal.Console;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.QuorumLevel;
import io.kvorum.client.RawClient;
import io.kvorum.client.UnavailableException;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of commands that send requests to a node and print the result. */
public abstract class ClientCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Console console;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Target target;

    protected ClientCommand(Console console) {
        this.console = console;
    }

    /** Runs the command, and throws if it fails. */
    protected abstract void execute();

    @Override
    public final Integer call() {

        execute();
        return exitStatus();
    }

    /** The exit status if {@link #execute} returns normally. */
    protected int exitStatus() {
        return Exit.OK;
    }

    protected final Console console() {
        return console;
    }

    protected final Target target() {
        return target;
    }

    /** Sends one key-value request and waits for the response. */
    protected final <T> T askKv(Function<KvClient, Future<T>> call) {
        return ask(
                target.options(console),
                (session, options) -> session.await(call.apply(KvClient.http(session.vertx(), options))));
    }

    /** Runs work that sends any number of key-value requests. */
    protected final void askMore(BiConsumer<CommandSession, KvClient> work) {
        ask(patient(), (session, options) -> {
            work.accept(session, KvClient.http(session.vertx(), options));
            return null;
        });
    }

    /** Calls a route outside the key-value API and waits for the response. */
    protected final <T> T askRaw(Function<RawClient, Future<T>> call) {
        return ask(
                target.options(console),
                (session, options) -> session.await(call.apply(RawClient.http(session.vertx(), options))));
    }

    /** Runs a bulk operation, such as an import or a backup. */
    protected final void askOften(Consumer<ClusterCalls> work) {
        ask(patient(), (session, options) -> {
            work.accept(new ClusterCalls(session, options));
            return null;
        });
    }

    /** Client options with a longer default timeout, for commands that send many or slow requests. */
    protected final KvClientOptions patient() {
        KvClientOptions options = target.options(console);
        return target.timeout() == null ? options.timeout(PATIENCE) : options;
    }

    /** Runs the work with its own Vert.x instance, which is closed afterwards. */
    protected static <T> T ask(KvClientOptions options, BiFunction<CommandSession, KvClientOptions, T> work) {
        try (CommandSession session = new CommandSession()) {
            return work.apply(session, options);
        } catch (UnavailableException e) {
            throw named(e, options);
        }
    }

    /** Suggests {@code --server} if the only node tried is unreachable. A failed handshake has its own advice. */
    private static RuntimeException named(UnavailableException e, KvClientOptions options) {
        return e.status() == 0 && e.getCause() == null && options.endpoints().size() == 1
                ? new CliException(
                        Exit.UNAVAILABLE, e.codeText(), e.detail() + ". Use --server host:port to try another node")
                : e;
    }

    /** Parses {@code --w} or {@code --r}; returns null if the option was not given. */
    protected final QuorumLevel quorum(String text) {
        try {
            return text == null ? null : new QuorumLevel(text);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    /**
     * Adds the {@code --if-match} condition to a write's options.
     *
     * @param etag null if the option was not given
     */
    protected final <T> T matching(T options, BiFunction<T, String, T> ifMatch, String etag) {
        try {
            return etag == null ? options : ifMatch.apply(options, etag);
        } catch (IllegalArgumentException e) {
            throw usage("--if-match must be an ETag as printed by \"kvorum get -o etag\", got \"" + etag + "\"");
        }
    }

    /**
     * Parses a TTL; returns null if the value never expires.
     *
     * @param name the option or parameter to name in an error
     */
    protected final Duration lifetime(String name, String text) {
        try {
            Expiry expiry = ExpiryText.ttl(name, text);
            return expiry.equals(Expiry.NEVER) ? null : Duration.ofMillis(expiry.millis());
        } catch (KvorumException e) {
            throw usage(e.getMessage());
        }
    }

    /** Whether {@code --ttl} says {@code keep}. */
    protected final boolean keepsTtl(String text) {
        try {
            return ExpiryText.ttlOrKeep("--ttl", text).equals(Expiry.KEEP);
        } catch (KvorumException e) {
            throw usage(e.getMessage());
        }
    }

    protected final ParameterException usage(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }
}
