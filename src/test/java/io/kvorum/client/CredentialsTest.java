package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.connection.Authorization;
import io.kvorum.failure.FailureCode;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens and TLS of the client, against servers that do as they are told. */
@ExtendWith(VertxExtension.class)
class CredentialsTest {
    private static final String SECRET = "s3cr3t";
    private final Instant yesterday = Instant.now().minus(Duration.ofDays(1));

    @TempDir
    private static Path directory;

    private static Vertx vertx;
    private static TestAuthority authority;

    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final Set<Integer> ports = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void start(Vertx provided) {
        vertx = provided;
        authority = new TestAuthority(directory.resolve("ours"));
    }

    private KvClientOptions serve(HttpServerOptions options, FailureCode answer) {
        HttpServer server = await(vertx.createHttpServer(options)
                .requestHandler(request -> request.body().onSuccess(body -> {
                    ports.add(request.remoteAddress().port());
                    heard.add(request.getHeader("Authorization"));
                    request.response()
                            .setStatusCode(answer.status())
                            .end(FakeStore.problem(answer).encode());
                }))
                .listen(0, "127.0.0.1"));
        return KvClientOptions.of("127.0.0.1:" + server.actualPort())
                .retryWrites(false)
                .timeout(Duration.ofSeconds(30));
    }

    private KvClientOptions plain(FailureCode answer) {
        return serve(new HttpServerOptions(), answer);
    }

    private KvClientOptions tls(TestAuthority.Issued node, String protocol) {
        return serve(
                        new HttpServerOptions()
                                .setSsl(true)
                                .setEnabledSecureTransportProtocols(Set.of(protocol))
                                .setClientAuth(ClientAuth.REQUEST)
                                .setTrustOptions(new PemTrustOptions()
                                        .addCertPath(authority.file().toString()))
                                .setKeyCertOptions(new PemKeyCertOptions()
                                        .setCertPath(node.certificate().toString())
                                        .setKeyPath(node.key().toString())),
                        FailureCode.NOT_FOUND)
                .authorities(authority.file())
                .token(SECRET);
    }

    private void isNotSent(KvClientOptions options, String... words) {
        KvClient client = KvClient.http(vertx, options);
        // The second finds the endpoint in trouble, and takes another way.
        for (int i = 0; i < 2; i++) {
            UnavailableException failure = awaitFailure(client.put("k", "v"), UnavailableException.class);
            assertThat(failure).hasMessageContainingAll(words).hasMessageNotContaining(SECRET);
        }
        assertThat(heard).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void a_program_without_vertx_speaks_tls(String protocol) {
        try (KvConnection connection = KvClient.connect(tls(authority.node("node1"), protocol))) {
            assertThat(connection.get("k").found()).isFalse();
        }
        assertThat(heard).containsExactly("Bearer " + SECRET);
    }

    @Test
    void a_failed_handshake_sends_nothing_and_names_cause_and_remedy() {
        isNotSent(
                tls(new TestAuthority(directory.resolve("other")).node("node1"), "TLSv1.3"),
                "does not chain to a trusted CA",
                "CN=node1",
                "--cacert");
        isNotSent(
                tls(authority.node("far", node -> node.addSanDnsName("far.invalid")), "TLSv1.3"),
                "is not valid for 127.0.0.1");
        isNotSent(
                tls(
                        authority.node(
                                "old", node -> node.addSanIpAddress("127.0.0.1").notAfter(yesterday)),
                        "TLSv1.3"),
                "because it expired at",
                "Renew the node's certificate");
        isNotSent(plain(FailureCode.NOT_FOUND).authorities(authority.file()), "Use http://");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void a_write_with_a_refused_certificate_is_not_applied(String protocol) {
        TestAuthority.Issued old = authority.issue("ann", "ann", client -> client.notAfter(yesterday));
        isNotSent(
                tls(authority.node("node1"), protocol).certificate(old.certificate(), old.key()), "client certificate");
    }

    @Test
    void files_of_no_use_are_named_when_the_client_is_made() {
        KvClientOptions options = plain(FailureCode.NOT_FOUND);
        TestAuthority.Issued ann = authority.client("ann");
        for (KvClientOptions bad : List.of(
                options.authorities(ann.key()),
                options.certificate(ann.key(), ann.certificate()),
                options.certificate(authority.client("bob").certificate(), ann.key()),
                options.tokenFile(ann.key()))) {
            assertThatThrownBy(() -> KvClient.connect(bad))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(ann.key().toString());
        }
    }

    @Test
    void options_keep_their_credentials_and_show_no_token() {
        KvClientOptions files = KvClientOptions.of("h:1")
                .tokenFile(Path.of("t"))
                .authorities(Path.of("a"))
                .certificate(Path.of("c"), Path.of("k"));
        KvClientOptions secret = files.token(SECRET + "\r\n");
        Duration second = Duration.ofSeconds(1);

        assertThat(KvClientOptions.fromJson(files.toJson())).isEqualTo(files);
        assertThat(KvClientOptions.fromJson(secret.toJson().put("token", SECRET)))
                .isEqualTo(secret);
        assertThat(secret + " " + secret.toJson() + secret.credentials().token())
                .doesNotContain(SECRET);
        assertThat(files.timeout(second)
                        .connectTimeout(second)
                        .backoff(second)
                        .connections(1)
                        .waitQueue(1)
                        .maxAnswerBytes(1)
                        .credentials())
                .isEqualTo(files.credentials());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'token':'s3cr3t\\nX: y'",
                "'token':'Bearer s3cr3t'",
                "'token':'s3cr3tä'",
                "'token':' '",
                "'token':['s3cr3t']",
                "'token':'s3cr3t','tokenFile':'t'",
                "'tlsCertificateFile':'c'",
                "'tlsCertificateFile':'c','tlsKeyFile':'-----BEGIN s3cr3t'",
                "'endpoints':['https://ann:s3cr3t@h']",
                "'endpoints':['ann:p@/s3cr3t@h:1 ']",
                "'endpoints':'ann:s3cr3t@h'",
                "'endpoints':'ann:s3cr3t,x@h:1,i:1'",
                "'endpoints':['h:1?token=s3cr3t']"
            })
    void bad_options_are_refused_without_the_secret(String members) {
        JsonObject json =
                KvClientOptions.of("h:1").toJson().mergeIn(new JsonObject("{" + members.replace('\'', '"') + "}"));
        assertThatThrownBy(() -> KvClientOptions.fromJson(json))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining(SECRET);
    }

    @Test
    void a_file_is_followed_and_its_last_token_outlives_it() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFFfirst\r\n");
        KvClient client =
                KvClient.http(vertx, plain(FailureCode.UNAUTHENTICATED).tokenFile(file));
        for (String next : List.of("second", "", "")) {
            awaitFailure(client.get("k"), RejectedException.class);
            Files.writeString(file, next);
        }
        assertThat(heard).containsExactly("Bearer first", "Bearer second", "Bearer second");
    }

    @Test
    void a_supplied_token_is_good_for_a_second() {
        ManualClock clock = new ManualClock();
        Authorization authorization =
                new Authorization(Credentials.NONE.withToken(null, () -> "at" + clock.nanoTime()), clock::nanoTime);
        for (int i = 0; i < 2; i++) {
            assertThat(authorization.isStale()).isTrue();
            Promise<Void> renewed = Promise.promise();
            authorization.renew(renewed);
            await(renewed.future());
            assertThat(authorization.header()).isEqualTo("Bearer at" + clock.nanoTime());
            clock.advanceMillis(999);
            assertThat(authorization.isStale()).isFalse();
            clock.advanceMillis(1);
        }
    }

    @Test
    void a_supplier_that_fails_or_hangs_sends_nothing() {
        KvClientOptions options = plain(FailureCode.NOT_FOUND);
        isNotSent(
                options.tokenSupplier(() -> {
                    throw new IllegalStateException(SECRET);
                }),
                "supplier threw");
        isNotSent(options.tokenSupplier(() -> SECRET + "\nX: y"), "printable ASCII characters");
        CompletableFuture<String> late = new CompletableFuture<>();
        isNotSent(options.tokenSupplier(late::join).timeout(Duration.ofMillis(5)), "no token could be obtained");
        late.complete(SECRET);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAUTHENTICATED", "FORBIDDEN", "TOO_MANY_FAILED_LOGINS", "TLS_REQUIRED"})
    void a_refusal_is_not_tried_again(FailureCode code) {
        KvClient client = KvClient.http(vertx, plain(code));
        KvSharedData shared = KvSharedData.create(vertx, client);
        List<Future<?>> requests = List.of(
                client.update("k", value -> value),
                client.count(""),
                shared.lock("l"),
                shared.getCounter("c").compose(counter -> counter.incrementAndGet()),
                shared.getAsyncMap("m").compose(map -> map.put("k", "v")));
        requests.forEach(request -> assertThat(
                        awaitFailure(request, RejectedException.class).code())
                .contains(code));
        assertThat(heard).hasSameSizeAs(requests);
    }

    @Test
    void the_bus_client_names_the_setting_that_turns_its_addresses_off() {
        assertThat(awaitFailure(KvClient.eventBus(vertx, "node1").get("k"), UnavailableException.class))
                .hasMessageContaining("access.bus=false");
    }

    @Test
    void connections_with_a_certificate_are_kept() {
        TestAuthority.Issued ann = authority.client("ann");
        KvClient client = KvClient.http(
                vertx,
                tls(authority.node("node1"), "TLSv1.3")
                        .certificate(ann.certificate(), ann.key())
                        .connections(1));
        for (int i = 0; i < 3; i++) {
            await(client.get("k"));
        }
        assertThat(ports).hasSize(1);
        assertThat(heard)
                .as("one question without the token, then the requests")
                .hasSize(4)
                .containsOnlyOnce((String) null);
    }

    @Test
    void a_long_batch_is_one_failed_login() {
        KvClient client = KvClient.http(vertx, plain(FailureCode.UNAUTHENTICATED));
        assertThat(await(client.batch(Collections.nCopies(600, BatchRequest.put("k", "v")))))
                .hasSize(600)
                .allMatch(outcome -> outcome.failure().status() == 401);
        assertThat(heard).hasSize(1);
    }
}
