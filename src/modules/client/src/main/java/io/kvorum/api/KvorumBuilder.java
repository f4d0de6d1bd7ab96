package io.kvorum.api;

import io.kvorum.client.KvClientOptions;
import io.kvorum.client.QuorumLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Builds a {@link Kvorum}; see {@link Kvorum#builder()}. Setters throw {@link IllegalArgumentException} for invalid
 * values.
 */
public final class KvorumBuilder {
    private KvClientOptions options =
            KvClientOptions.of("localhost:8080").batching(true).routeByKey(true).waitQueue(10_000);
    private Quorums quorums = new Quorums(null, null);
    private JsonCodec json;
    private Executor executor = Runnable::run;
    private CallListener listener = (operation, took, failure) -> {};

    KvorumBuilder() {}

    /** See {@link #endpoints(List)}. */
    public KvorumBuilder endpoints(String... endpoints) {
        return endpoints(List.of(endpoints));
    }

    /**
     * Sets the nodes; the default is {@code localhost:8080}. They are tried in this order, subject to
     * {@link #routeByKey}.
     *
     * @param endpoints each is {@code host:port}, {@code http://host:port} or {@code https://host:port}, or a
     *     comma-separated list of these. The first form uses HTTPS if CAs, a certificate or an {@code SSLContext} are
     *     set
     */
    public KvorumBuilder endpoints(List<String> endpoints) {
        List<String> single = endpoints.stream()
                .flatMap(text -> List.of(text.split(",", -1)).stream())
                .map(String::strip)
                .toList();
        return with(new KvClientOptions(
                single,
                options.timeout(),
                options.connectTimeout(),
                options.backoff(),
                options.connections(),
                options.waitQueue(),
                options.maxAnswerBytes(),
                options.credentials(),
                options.batching(),
                options.routeByKey(),
                options.retryWrites(),
                options.discover()));
    }

    /** Sets the timeout for a whole request, including failover; 5 seconds by default. */
    public KvorumBuilder timeout(Duration timeout) {
        return with(options.timeout(Objects.requireNonNull(timeout, "timeout")));
    }

    /** Sets the timeout for opening a connection; 1 second by default. */
    public KvorumBuilder connectTimeout(Duration timeout) {
        return with(options.connectTimeout(Objects.requireNonNull(timeout, "timeout")));
    }

    /**
     * Sets how long a failed node is tried last; 500 ms by default. The time doubles with each consecutive failure, up
     * to 30 seconds.
     */
    public KvorumBuilder backoff(Duration first) {
        return with(options.backoff(Objects.requireNonNull(first, "first")));
    }

    /** Sets the default read quorum: {@code one}, {@code quorum}, {@code all}, {@code linearizable} or a number. */
    public KvorumBuilder r(String level) {
        quorums = new Quorums(new QuorumLevel(level).text(), quorums.w());
        return this;
    }

    /** Sets the default write quorum: {@code one}, {@code quorum}, {@code all} or a number. */
    public KvorumBuilder w(String level) {
        quorums = new Quorums(quorums.r(), new QuorumLevel(level).text());
        return this;
    }

    /** Sets the maximum number of connections per node; 32 by default. */
    public KvorumBuilder connections(int most) {
        return with(options.connections(most));
    }

    /** Sets how many calls may wait for a connection to a node before further calls are refused; 10,000 by default. */
    public KvorumBuilder waitQueue(int most) {
        return with(options.waitQueue(most));
    }

    /**
     * Sets whether concurrent calls to the same node are combined into batches; true by default. Each call keeps its
     * own outcome, deadline and failover. Turn this off if a node or proxy must log each call as a separate request.
     */
    public KvorumBuilder batching(boolean on) {
        return with(options.batching(on));
    }

    /**
     * Sets whether each key is sent to one of its replicas, and always to the same one while it is up; true by default.
     * Turn this off to prefer the first endpoint, for example because the others are far away.
     */
    public KvorumBuilder routeByKey(boolean on) {
        return with(options.routeByKey(on));
    }

    /**
     * Sets whether the client also uses the other members of the cluster, at their advertised addresses, and follows
     * joins and leaves; false by default. It finds them in the background, and uses only those that it can reach and that
     * belong to the cluster of the configured endpoints. If any endpoint uses HTTPS, so do all members.
     */
    public KvorumBuilder discover(boolean on) {
        return with(options.discover(on));
    }

    /**
     * Sets whether a write is retried when its outcome is unknown; true by default. A conditional write, add or take
     * still applies at most once. Each attempt of a plain write can apply, but a retry never undoes a later write
     * of this client. This has no effect with siblings or with one connection.
     */
    public KvorumBuilder retryWrites(boolean on) {
        return with(options.retryWrites(on));
    }

    /** Sets the maximum size of a response, in bytes; 128 MiB by default. */
    public KvorumBuilder maxAnswerBytes(int most) {
        return with(options.maxAnswerBytes(most));
    }

    /** Trusts the CAs in the given PEM file instead of those of the JDK. */
    public KvorumBuilder authorities(Path file) {
        return with(options.authorities(file));
    }

    /**
     * Presents the given client certificate to the nodes. Both files are in PEM format, and the key must be
     * unencrypted.
     */
    public KvorumBuilder certificate(Path file, Path keyFile) {
        return with(options.certificate(file, keyFile));
    }

    /**
     * Uses the trusted CAs and client certificate of the given context instead of PEM files. Host names are still
     * verified.
     */
    public KvorumBuilder sslContext(SSLContext context) {
        return with(options.sslContext(context));
    }

    /** Sends this token or JWT with each request. */
    public KvorumBuilder token(String secret) {
        return with(options.token(secret));
    }

    /** Reads the token from the given file, which may change while the client is running. */
    public KvorumBuilder tokenFile(Path file) {
        return with(options.tokenFile(file));
    }

    /**
     * Sets a supplier of tokens, for tokens that are renewed. It is called when the last token was obtained over a
     * second ago or was rejected, so it should cache its token. It may block. If it throws, the previous token remains
     * in use.
     */
    public KvorumBuilder tokenSupplier(Supplier<String> supplier) {
        return with(options.tokenSupplier(supplier));
    }

    /**
     * Sets the codec that converts objects to and from JSON. By default the client looks for Jackson 3, then Jackson 2,
     * when it first needs one.
     */
    public KvorumBuilder json(JsonCodec codec) {
        this.json = Objects.requireNonNull(codec, "codec");
        return this;
    }

    /**
     * Sets the executor that completes the stages of {@link Kvorum#async()} and runs their update functions. The
     * default is a bounded pool owned by the client. Blocking calls, listeners and {@link FencedLock#lost()} never use
     * this executor. A task that it rejects with an exception runs on a client thread instead. The client does not shut
     * it down.
     *
     * @param executor an executor that never drops tasks silently. If it has few threads, a stage must not wait for
     *     another stage
     */
    public KvorumBuilder executor(Executor executor) {
        this.executor = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /** Sets a listener that is notified of every call, typically for metrics. */
    public KvorumBuilder listener(CallListener listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Creates the client. No node is contacted before the first request.
     *
     * @throws IllegalArgumentException if a TLS or token file is unreadable or invalid
     */
    public Kvorum build() {
        return new BlockingClient(
                options, quorums, json != null ? json : JacksonCodec.whenNeeded(), listener, executor);
    }

    private KvorumBuilder with(KvClientOptions changed) {
        options = changed;
        return this;
    }
}
