package io.kvorum.client;

import io.kvorum.client.connection.BearerToken;
import io.kvorum.client.connection.Endpoint;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The endpoints, credentials, timeouts and limits of a client. Each setter returns a modified copy.
 *
 * @param endpoints the nodes, tried in this order, as {@code host:port}, {@code http://host:port} or
 *     {@code https://host:port} with an optional path prefix. The first form uses HTTPS if CAs or a certificate are set
 * @param timeout the timeout, including failover, for requests that do not set their own. The default of 5 s exceeds a
 *     node's own default of 2 s, so that the node's more informative error arrives first
 * @param connectTimeout the timeout for opening a connection; 1 s by default
 * @param backoff how long a failed endpoint is tried last; 500 ms by default. It doubles with each consecutive failure,
 *     up to 30 s
 * @param connections the pool size per endpoint; 32 by default
 * @param waitQueue the maximum number of requests waiting for a connection, per endpoint; 1000 by default
 * @param maxAnswerBytes the maximum size of a response; 128 MiB by default
 * @param credentials the trusted CAs and the client's credentials; none by default
 * @param batching whether concurrent calls to an endpoint are combined into one request; false by default
 * @param routeByKey whether each key goes to one of its replicas rather than to the first endpoint; false by default
 * @param retryWrites whether writes carry ids and are retried when their outcome is unknown; true by default
 * @param discover whether the client also uses the other members of the cluster; false by default
 */
public record KvClientOptions(
        List<String> endpoints,
        Duration timeout,
        Duration connectTimeout,
        Duration backoff,
        int connections,
        int waitQueue,
        int maxAnswerBytes,
        Credentials credentials,
        boolean batching,
        boolean routeByKey,
        boolean retryWrites,
        boolean discover) {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /** Stands for any longer timeout, whose deadline in nanoseconds could overflow. */
    private static final Duration LONGEST_TIMEOUT = Duration.ofDays(36_500);

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if there is no endpoint, an endpoint is malformed, or a limit is below 1
     */
    public KvClientOptions {
        Objects.requireNonNull(credentials, "credentials");
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("The client needs at least one endpoint");
        }
        endpoints.forEach(Endpoint::parse);
        timeout = checkedTimeout(timeout);
        connectTimeout = checkedTimeout(connectTimeout);
        backoff = checkedTimeout(backoff);
        checkPositive("connections", connections);
        checkPositive("waitQueue", waitQueue);
        checkPositive("maxAnswerBytes", maxAnswerBytes);
    }

    /** Creates options without discovery. */
    public KvClientOptions(
            List<String> endpoints,
            Duration timeout,
            Duration connectTimeout,
            Duration backoff,
            int connections,
            int waitQueue,
            int maxAnswerBytes,
            Credentials credentials,
            boolean batching,
            boolean routeByKey,
            boolean retryWrites) {
        this(
                endpoints,
                timeout,
                connectTimeout,
                backoff,
                connections,
                waitQueue,
                maxAnswerBytes,
                credentials,
                batching,
                routeByKey,
                retryWrites,
                false);
    }

    /** Creates options with write retries enabled. */
    public KvClientOptions(
            List<String> endpoints,
            Duration timeout,
            Duration connectTimeout,
            Duration backoff,
            int connections,
            int waitQueue,
            int maxAnswerBytes,
            Credentials credentials,
            boolean batching,
            boolean routeByKey) {
        this(
                endpoints,
                timeout,
                connectTimeout,
                backoff,
                connections,
                waitQueue,
                maxAnswerBytes,
                credentials,
                batching,
                routeByKey,
                true);
    }

    /** Creates options without batching or routing by key. */
    public KvClientOptions(
            List<String> endpoints,
            Duration timeout,
            Duration connectTimeout,
            Duration backoff,
            int connections,
            int waitQueue,
            int maxAnswerBytes,
            Credentials credentials) {
        this(
                endpoints,
                timeout,
                connectTimeout,
                backoff,
                connections,
                waitQueue,
                maxAnswerBytes,
                credentials,
                false,
                false);
    }

    /** Creates options without credentials. */
    public KvClientOptions(
            List<String> endpoints,
            Duration timeout,
            Duration connectTimeout,
            Duration backoff,
            int connections,
            int waitQueue,
            int maxAnswerBytes) {
        this(endpoints, timeout, connectTimeout, backoff, connections, waitQueue, maxAnswerBytes, Credentials.NONE);
    }

    /** Returns the default options for the given endpoints. */
    public static KvClientOptions of(String... endpoints) {
        return of(List.of(endpoints));
    }

    /** Returns the default options for the given endpoints. */
    public static KvClientOptions of(List<String> endpoints) {
        return new KvClientOptions(
                endpoints, DEFAULT_TIMEOUT, Duration.ofSeconds(1), Duration.ofMillis(500), 32, 1000, 128 << 20);
    }

    /**
     * Reads options in the format of {@link #toJson}, such as from a file or another verticle. Missing fields keep
     * their defaults. Numbers and booleans may be strings, durations and sizes may have units as in {@code "3s"} and
     * {@code "64MiB"}, and the endpoints may be one comma-separated string.
     *
     * @param json the options, for example {@code {"endpoints": ["localhost:8080"], "timeoutMs": 3000}}
     * @throws IllegalArgumentException if a field is unknown or invalid; the message names the field and the reason
     */
    public static KvClientOptions fromJson(JsonObject json) {
        return OptionsJson.read(json);
    }

    /**
     * Returns the options as JSON. These fields are always present: {@code endpoints}, {@code timeoutMs},
     * {@code connectTimeoutMs}, {@code backoffMs}, {@code connections}, {@code waitQueue} and {@code maxAnswerBytes}.
     * These are present if set: {@code batching}, {@code routeByKey}, {@code retryWrites}, {@code discover},
     * {@code tlsAuthoritiesFile}, {@code tlsCertificateFile}, {@code tlsKeyFile} and {@code tokenFile}. An {@code SSLContext}, a token or its
     * supplier is omitted, although {@link #fromJson} accepts {@code token}.
     */
    public JsonObject toJson() {
        return OptionsJson.write(this);
    }

    /** Sets the timeout for requests that do not set their own. */
    public KvClientOptions timeout(Duration limit) {
        return with(copy -> copy.timeout = limit);
    }

    /** Sets the timeout for opening a connection. */
    public KvClientOptions connectTimeout(Duration limit) {
        return with(copy -> copy.connectTimeout = limit);
    }

    /** Sets how long an endpoint is tried last after its first failure. */
    public KvClientOptions backoff(Duration first) {
        return with(copy -> copy.backoff = first);
    }

    /** Sets the maximum number of connections per endpoint. */
    public KvClientOptions connections(int most) {
        return with(copy -> copy.connections = most);
    }

    /** Sets the maximum number of requests waiting for a connection, per endpoint. */
    public KvClientOptions waitQueue(int most) {
        return with(copy -> copy.waitQueue = most);
    }

    /** Sets the maximum size of a response, in bytes. */
    public KvClientOptions maxAnswerBytes(int most) {
        return with(copy -> copy.maxAnswerBytes = most);
    }

    /**
     * Sets whether concurrent calls to the same endpoint are combined into batches. Each call keeps its own outcome,
     * deadline and failover. A node's log and HTTP metrics count a batch as one {@code POST /kv}.
     */
    public KvClientOptions batching(boolean on) {
        return with(copy -> copy.batching = on);
    }

    /**
     * Sets whether each key is sent to one of its replicas, and always to the same one while it is up. Lists and
     * watches are then spread over the nodes. Otherwise calls prefer the first endpoint.
     */
    public KvClientOptions routeByKey(boolean on) {
        return with(copy -> copy.routeByKey = on);
    }

    /**
     * Gives each write an id, and sends it again when its outcome is unknown. A conditional write, add or take still applies at most once.
     * Each attempt of a plain write can apply, but a retry never undoes a later write of this client. This has no effect with
     * siblings or with one connection, where a retry could overtake later calls.
     */
    public KvClientOptions retryWrites(boolean on) {
        return with(copy -> copy.retryWrites = on);
    }

    /**
     * Sets whether the client also uses the other members of the cluster, at their advertised addresses, and follows joins and leaves. It
     * finds them in the background, and uses only those that it can reach and that belong to the cluster of the configured endpoints. If
     * any endpoint uses HTTPS, so do all members. Combine this with {@link #routeByKey} to send each key to one of its replicas.
     */
    public KvClientOptions discover(boolean on) {
        return with(copy -> copy.discover = on);
    }

    /** Trusts the CAs in the given PEM file instead of those of the JDK. The file is read when a client is created. */
    public KvClientOptions authorities(Path file) {
        return credentials(credentials.withAuthorities(Objects.requireNonNull(file, "file")));
    }

    /**
     * Presents the given client certificate to the nodes. Both files are in PEM format, and the key must be
     * unencrypted. They are read when a client is created.
     */
    public KvClientOptions certificate(Path file, Path keyFile) {
        return credentials(credentials.withCertificate(Objects.requireNonNull(file, "file"), keyFile));
    }

    /**
     * Uses the trusted CAs and client certificate of the given context instead of PEM files. Host names are still
     * verified.
     */
    public KvClientOptions sslContext(SSLContext sslContext) {
        return credentials(credentials.withSslContext(Objects.requireNonNull(sslContext, "sslContext")));
    }

    /**
     * Sets the bearer token, replacing any that was set before.
     *
     * @throws IllegalArgumentException if the token is empty or not valid in a header
     */
    public KvClientOptions token(String secret) {
        return tokenSupplier(new BearerToken(secret));
    }

    /**
     * Reads the bearer token from the given file. The file is read when a client is created, and then as often as a
     * {@link #tokenSupplier} would be called.
     */
    public KvClientOptions tokenFile(Path file) {
        return credentials(credentials.withToken(Objects.requireNonNull(file, "file"), null));
    }

    /**
     * Sets a supplier of bearer tokens, for tokens that are renewed. It is called before a request if the last token
     * was obtained over a second ago or was rejected, so it should cache its token until shortly before expiry. It runs
     * on one of the client's threads and may block, which delays requests. If it throws, the previous token remains in
     * use.
     */
    public KvClientOptions tokenSupplier(Supplier<String> supplier) {
        return credentials(credentials.withToken(null, Objects.requireNonNull(supplier, "supplier")));
    }

    /** Replaces all credentials, for example with those of other options. */
    public KvClientOptions credentials(Credentials all) {
        return with(copy -> copy.credentials = all);
    }

    private KvClientOptions with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new KvClientOptions(
                endpoints,
                copy.timeout,
                copy.connectTimeout,
                copy.backoff,
                copy.connections,
                copy.waitQueue,
                copy.maxAnswerBytes,
                copy.credentials,
                copy.batching,
                copy.routeByKey,
                copy.retryWrites,
                copy.discover);
    }

    /** The options that have setters, while one of them is changed. */
    private final class Copy {
        Duration timeout = timeout();
        Duration connectTimeout = connectTimeout();
        Duration backoff = backoff();
        int connections = connections();
        int waitQueue = waitQueue();
        int maxAnswerBytes = maxAnswerBytes();
        Credentials credentials = credentials();
        boolean batching = batching();
        boolean routeByKey = routeByKey();
        boolean retryWrites = retryWrites();
        boolean discover = discover();
    }

    /** Checks that a timeout is at least 1 ms, or null for the default. */
    static Duration checkedTimeout(Duration timeout) {
        if (timeout != null && timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            return LONGEST_TIMEOUT;
        }
        if (timeout != null && timeout.toMillis() < 1) {
            throw new IllegalArgumentException("The timeout must be at least 1 ms, got " + timeout);
        }
        return timeout;
    }

    private static void checkPositive(String option, int value) {
        if (value < 1) {
            throw new IllegalArgumentException("The client option \"" + option + "\" must be at least 1, got " + value);
        }
    }
}
