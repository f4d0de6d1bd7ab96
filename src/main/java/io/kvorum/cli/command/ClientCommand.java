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

/** A command that asks a node one question and prints the answer. */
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

    /** Does the work; a return is success, a failure is an exception. */
    protected abstract void execute();

    @Override
    public final Integer call() {

        execute();
        return exitStatus();
    }

    /** What the process ends with when {@link #execute} has returned. */
    protected int exitStatus() {
        return Exit.OK;
    }

    protected final Console console() {
        return console;
    }

    protected final Target target() {
        return target;
    }

    /** Asks one question about keys and waits for the answer. */
    protected final <T> T askKv(Function<KvClient, Future<T>> call) {
        return ask(
                target.options(console),
                (session, options) -> session.await(call.apply(KvClient.http(session.vertx(), options))));
    }

    /** Puts as many questions about keys as it takes. */
    protected final void askMore(BiConsumer<Session, KvClient> work) {
        ask(patient(), (session, options) -> {
            work.accept(session, KvClient.http(session.vertx(), options));
            return null;
        });
    }

    /** Asks one of the other routes and waits for the answer. */
    protected final <T> T askRaw(Function<RawClient, Future<T>> call) {
        return ask(
                target.options(console),
                (session, options) -> session.await(call.apply(RawClient.http(session.vertx(), options))));
    }

    /** Moves many keys. */
    protected final void askOften(Consumer<ClusterCalls> work) {
        ask(patient(), (session, options) -> {
            work.accept(new ClusterCalls(session, options));
            return null;
        });
    }

    /** One of many questions may take longer than a single one. */
    protected final KvClientOptions patient() {
        KvClientOptions options = target.options(console);
        return target.timeout() == null ? options.timeout(PATIENCE) : options;
    }

    /** Gives the work a Vert.x for as long as it takes. */
    protected static <T> T ask(KvClientOptions options, BiFunction<Session, KvClientOptions, T> work) {
        try (Session session = new Session()) {
            return work.apply(session, options);
        } catch (UnavailableException e) {
            throw named(e, options);
        }
    }

    /** Says how to ask another node when the only one that was asked is not there. A failed handshake has its own remedy. */
    private static RuntimeException named(UnavailableException e, KvClientOptions options) {
        return e.status() == 0 && e.getCause() == null && options.endpoints().size() == 1
                ? new CliException(
                        Exit.UNAVAILABLE, e.codeText(), e.detail() + ". Use --server host:port to try another node")
                : e;
    }

    /** The quorum of {@code --w} or {@code --r}, null when it was not given. */
    protected final QuorumLevel quorum(String text) {
        try {
            return text == null ? null : new QuorumLevel(text);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    /**
     * The options of a write with the condition of {@code --if-match}.
     *
     * @param etag null when it was not given
     */
    protected final <T> T matching(T options, BiFunction<T, String, T> ifMatch, String etag) {
        try {
            return etag == null ? options : ifMatch.apply(options, etag);
        } catch (IllegalArgumentException e) {
            throw usage("--if-match must be an ETag as printed by \"kvorum get -o etag\", got \"" + etag + "\"");
        }
    }

    /**
     * How long a value lives, null when it lasts.
     *
     * @param name what says so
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
