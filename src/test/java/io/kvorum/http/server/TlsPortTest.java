package io.kvorum.http.server;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestAuthority.Issued;
import io.kvorum.testing.TlsFiles;
import io.kvorum.testing.TlsServer;
import io.kvorum.tls.NodeCredentials;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.Vertx;
import io.vertx.core.transport.Transport;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsPortTest {
    private static final int PATIENCE = 30_000;

    @TempDir
    Path directory;

    private final List<Socket> sockets = new ArrayList<>();
    private TestAuthority authority;
    private TlsFiles files;
    private Vertx vertx;
    private TlsServer server;

    private void start(Transport transport, String... settings) {
        authority = new TestAuthority(directory);
        files = new TlsFiles(engine(), authority.settings("optional", authority.node("node1")));
        vertx = Vertx.builder().withTransport(transport).build();
        server = new TlsServer(vertx, files, settings);
    }

    SslProvider engine() {
        return NodeCredentials.bestEngine();
    }

    @AfterEach
    void close() throws IOException {
        await(vertx.close());
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket plain(String from) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.port(), InetAddress.getAllByName(from)[0], 0);
        sockets.add(socket);
        socket.setSoTimeout(PATIENCE);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private SSLSocket tls(SSLContext context, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket(plain("127.0.0.1"), "localhost", server.port(), true);
        socket.setEnabledProtocols(new String[] {protocol});
        return socket;
    }

    private static String ask(Socket socket, String body) throws IOException {
        socket.getOutputStream().write(RawHttp.request("PUT", "/", body.getBytes(US_ASCII)));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readByte());
        }
        return new String(
                in.readNBytes(Integer.parseInt(head.toString().replaceAll("(?s).*content-length: (\\d+).*", "$1"))),
                US_ASCII);
    }

    @ParameterizedTest
    @MethodSource("io.kvorum.http.server.ConnectionsTest#transports")
    void one_port_takes_plain_and_tls_and_knows_the_caller_from_the_first_request_on(Transport transport)
            throws IOException {
        start(transport);
        String large = "x".repeat(300_000);

        assertThat(ask(plain("127.0.0.1"), "")).isEqualTo("plain");
        assertThat(ask(tls(authority.clientContext(null), "TLSv1.3"), "")).isEqualTo("nobody");
        assertThat(ask(tls(authority.clientContext(authority.client("shop")), "TLSv1.2"), ""))
                .isEqualTo("client shop");
        // It follows the handshake at once, and is more than is read before that is done.
        assertThat(ask(tls(authority.clientContext(authority.node("node2")), "TLSv1.3"), large))
                .isEqualTo("node node2" + large);
        assertThat(server.handshakes("ok")).isEqualTo(3);
    }

    @Test
    void a_weak_cipher_and_an_expired_certificate_are_refused_and_counted() throws IOException {
        start(Transport.NIO);
        SSLSocket weak = tls(authority.clientContext(null), "TLSv1.2");
        weak.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"});
        Issued expired = authority.issue(
                "old", "old", builder -> builder.notAfter(Instant.now().minusSeconds(60)));

        assertThatThrownBy(weak::startHandshake).hasMessageContaining("handshake_failure");
        assertThatThrownBy(() -> ask(tls(authority.clientContext(expired), "TLSv1.3"), ""))
                .isInstanceOf(IOException.class);

        server.awaitConnections(0);
        assertThat(server.requests).hasValue(0);
        assertThat(server.handshakes("failed")).isEqualTo(2);
        assertThat(server.refusals)
                .hasSize(2)
                .first()
                .asString()
                .startsWith("127.0.0.1")
                .containsIgnoringCase("cipher");
    }

    @Test
    void a_caller_may_change_keys_but_not_negotiate_again() throws IOException {
        start(Transport.NIO);
        SSLSocket modern = tls(authority.clientContext(null), "TLSv1.3");
        SSLSocket older = tls(authority.clientContext(null), "TLSv1.2");
        ask(modern, "");
        ask(older, "");

        modern.startHandshake();

        assertThat(ask(modern, "")).isEqualTo("nobody");
        assertThatThrownBy(() -> {
                    older.startHandshake();
                    ask(older, "");
                    ask(older, "");
                })
                .isInstanceOf(IOException.class);
        server.awaitConnections(1);
    }

    @Test
    void a_renewal_holds_for_new_connections_and_leaves_the_old_open() throws IOException {
        start(Transport.NIO);
        SSLSocket kept = tls(authority.clientContext(authority.client("shop")), "TLSv1.3");
        ask(kept, "");

        Issued renewed = authority.node("node1");
        files.watch.look();

        assertThat(tls(authority.clientContext(null), "TLSv1.3").getSession().getPeerCertificates()[0])
                .isEqualTo(renewed.bundle().getCertificate());
        assertThat(ask(kept, "")).isEqualTo("client shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void neither_a_connection_nor_a_session_outlives_its_authority(String protocol) throws IOException {
        start(Transport.NIO);
        SSLContext shop = authority.clientContext(authority.client("shop"));
        SSLSocket kept = tls(shop, protocol);
        ask(kept, "");
        assertThat(ask(tls(shop, protocol), "")).as("resumed").isEqualTo("client shop");

        TestAuthority next = new TestAuthority(directory.resolve("next"));
        Issued renewed = next.node("node1");
        for (Path file : List.of(next.file(), renewed.certificate(), renewed.key())) {
            Files.writeString(directory.resolve(file.getFileName()), Files.readString(file));
        }
        files.watch.look();

        assertThat(ask(kept, "")).isEqualTo("nobody");
        assertThatThrownBy(() -> ask(tls(shop, protocol), ""))
                .as("no session is resumed, so the client meets a certificate that it does not trust")
                .isInstanceOf(IOException.class);
    }

    private String refusalOf(SSLContext caller, String protocol) {
        server.refusals.clear();
        assertThatThrownBy(() -> ask(tls(caller, protocol), "")).isInstanceOf(IOException.class);
        Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> !server.refusals.isEmpty());
        return server.refusals.get(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void a_refusal_names_subject_and_reason(String protocol) {
        start(Transport.NIO);
        Issued old = authority.issue(
                "old", "old", builder -> builder.notAfter(Instant.now().minusSeconds(60)));
        Issued early = authority.issue(
                "early", "early", builder -> builder.notBefore(Instant.now().plusSeconds(600)));

        assertThat(refusalOf(authority.clientContext(old), protocol)).contains("CN=old", "it expired at");
        assertThat(refusalOf(authority.clientContext(early), protocol)).contains("CN=early", "not valid before");
        assertThat(refusalOf(authority.clientContext(authority.server("web", "web")), protocol))
                .contains("CN=web", "client authentication");
        assertThat(refusalOf(authority.clientContext(authority.impostor().client("till")), protocol))
                .contains("CN=till", "does not chain to a trusted CA");
    }

    @Test
    void a_caller_that_refuses_the_nodes_certificate_without_encryption_is_understood() throws IOException {
        start(Transport.NIO);
        SSLEngine caller = authority.clientContext(null).createSSLEngine();
        caller.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(caller.getSession().getPacketBufferSize());
        caller.wrap(ByteBuffer.allocate(0), hello);
        Socket socket = plain("127.0.0.1");
        socket.getOutputStream().write(hello.array(), 0, hello.position());
        assertThat(socket.getInputStream().read()).isEqualTo(22);

        byte[] unknownAuthority = {21, 3, 3, 0, 2, 2, 48};
        socket.getOutputStream().write(unknownAuthority);

        server.awaitConnections(0);
        assertThat(server.refusals)
                .singleElement()
                .asString()
                .containsPattern("(rejected|does not trust) this node's certificate CN=node1");
    }

    @Test
    void an_authority_that_expires_vouches_no_more_also_on_open_connections() throws IOException {
        start(Transport.NIO);
        TestAuthority brief = new TestAuthority(
                directory.resolve("brief"),
                builder -> builder.notAfter(Instant.now().plusSeconds(3_600)));
        Files.writeString(authority.file(), Files.readString(brief.file()), StandardOpenOption.APPEND);
        files.watch.look();
        SSLContext shop = authority.clientContext(brief.client("shop"));
        SSLSocket kept = tls(shop, "TLSv1.3");
        assertThat(ask(kept, "")).isEqualTo("client shop");

        files.clock.advanceMillis(Duration.ofHours(2).toMillis());
        files.certificates.checkDates();

        assertThat(ask(kept, "")).isEqualTo("nobody");
        assertThat(refusalOf(shop, "TLSv1.3"))
                .contains("CN=shop", "its CA certificate CN=Authority brief", "expired at");
        assertThat(ask(tls(authority.clientContext(authority.client("till")), "TLSv1.3"), ""))
                .isEqualTo("client till");
    }

    @Test
    void a_key_of_rsa_does_too() throws IOException {
        start(Transport.NIO);
        authority.node("node1", builder -> builder.rsa2048().addSanDnsName("localhost"));
        files.watch.look();

        assertThat(files.renewals).hasSize(1);
        assertThat(ask(tls(authority.clientContext(null), "TLSv1.3"), "")).isEqualTo("nobody");
        assertThat(ask(tls(authority.clientContext(null), "TLSv1.2"), "")).isEqualTo("nobody");
    }

    @Test
    void silence_and_half_a_handshake_end_in_time() throws IOException {
        start(Transport.NIO);
        Socket served = plain("127.0.0.1");
        ask(served, "");
        plain("127.0.0.1");
        plain("127.0.0.1").getOutputStream().write(new byte[] {22, 3, 1});
        server.awaitConnections(3);

        server.advanceAndFireTimer(Handshake.PATIENCE_MILLIS);
        server.advanceAndFireTimer(0);

        server.awaitConnections(1);
        assertThat(server.handshakes("late")).isEqualTo(2);
        assertThat(ask(served, "")).isEqualTo("plain");
    }

    @Test
    @NeedsLoopbackAliases
    void a_source_that_crowds_displaces_only_itself() throws IOException {
        start(Transport.NIO, "limits.connections=6");
        SSLSocket slow = tls(authority.clientContext(null), "TLSv1.3");
        Socket first = plain("127.0.0.2");
        for (int i = 0; i < 10; i++) {
            plain("127.0.0.2");
        }

        assertThat(first.getInputStream().read()).isEqualTo(-1);
        assertThat(ask(slow, "")).isEqualTo("nobody");
        assertThat(server.refusals).isNotEmpty().allMatch(line -> line.startsWith("127.0.0.2 too many"));
    }
}
