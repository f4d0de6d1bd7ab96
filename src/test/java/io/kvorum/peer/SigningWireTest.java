package io.kvorum.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.ClusterSecret;
import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.ProbeResult;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.SignedCall;
import io.kvorum.ring.Placement;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ProxyReply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SigningWireTest {
    private static final String TEXT = "s".repeat(32);
    private static final List<ClusterSecret> SECRETS = ClusterSecret.parse(TEXT);
    private static final Wire.Call CALL =
            new Wire.Call("GET", "localhost:1", "/internal/ping", Map.of(), null, null, 1);

    private record Said(int status, Map<String, String> headers, Buffer body) implements Wire.Reply {
        @Override
        public String header(String name) {
            return headers.get(name);
        }
    }

    private static Said honest(Wire.Call call) {
        assertThat(call.toString()).doesNotContain(TEXT);
        SignedCall signed = SignedCall.verify(
                SECRETS,
                call.headers().get(InternalHeaders.SIGNATURE),
                new SignedCall.Head(call.method(), call.path(), null, call.headers()::get));
        Map<String, String> headers = new HashMap<>(Map.of(InternalHeaders.NODE, "node2"));
        headers.put(InternalHeaders.SIGNATURE, signed.signAnswer(200, headers::get, List.of("yes".getBytes(UTF_8))));
        return new Said(200, headers, Buffer.buffer("yes"));
    }

    private static boolean takes(boolean needsSigned, UnaryOperator<Said> onTheWay) {
        return new SigningWire(
                        call -> Future.succeededFuture(onTheWay.apply(honest(call))),
                        () -> SECRETS.get(0),
                        reply -> needsSigned,
                        new ManualClock(),
                        new SecureEntropy())
                .call(CALL)
                .succeeded();
    }

    @Test
    void takes_only_the_answer_that_a_member_gave_to_this_call() {
        AtomicReference<Said> earlier = new AtomicReference<>();
        assertThat(takes(true, said -> earlier.updateAndGet(none -> said))).isTrue();

        assertThat(takes(true, said -> earlier.get())).isFalse();
        assertThat(takes(true, said -> new Said(503, said.headers(), said.body())))
                .isFalse();
        assertThat(takes(true, said -> new Said(200, said.headers(), Buffer.buffer("no"))))
                .isFalse();
        assertThat(takes(
                        true,
                        said -> new Said(
                                200,
                                Map.of(InternalHeaders.SIGNATURE, said.header(InternalHeaders.SIGNATURE)),
                                said.body())))
                .isFalse();
        assertThat(takes(true, said -> new Said(200, Map.of(), said.body()))).isFalse();
    }

    private static ProbeResult.State probeResultOf(Wire.Reply unsigned) {
        Wire wire = new SigningWire(
                call -> Future.succeededFuture(unsigned),
                () -> SECRETS.get(0),
                reply -> true,
                new ManualClock(),
                new SecureEntropy());
        PeerSettings settings = new PeerSettings(
                "node1", "localhost:1", "kvorum", new Placement(3, 150), 1_000, 10, 10_000, () -> 1 << 20);
        return new SeedProbe(wire, settings, "", new Applicant(true, 3, false, null, null), 3)
                .look("localhost:2")
                .result()
                .state();
    }

    @Test
    void discovery_finds_nobody_behind_a_proxy_but_waits_for_a_node_that_lacks_the_secret() {
        assertThat(ProxyReply.all()).map(SigningWireTest::probeResultOf).containsOnly(ProbeResult.State.NOBODY);
        assertThat(probeResultOf(new Said(204, Map.of(InternalHeaders.NODE, "node2"), null)))
                .isEqualTo(ProbeResult.State.UNKNOWN);
    }

    @Test
    void takes_unsigned_answers_while_others_may_lack_the_secret() {
        assertThat(takes(false, said -> new Said(200, Map.of(), said.body()))).isTrue();
    }
}
