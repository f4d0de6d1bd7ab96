package io.kvorum.peer;

import io.kvorum.access.ClusterSecret;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.port.Entropy;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.SignedCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Signs each call with the cluster's secret, and takes only answers that are signed with it: anybody may be at a member's address. */
public final class SigningWire implements Wire {
    private static final byte[] NOTHING = {};

    private final Wire wire;
    private final Supplier<ClusterSecret> secret;
    private final Predicate<Reply> needsSignature;
    private final Clock clock;
    private final String sender;
    private long calls;

    /** @param needsSignature false for an answer that is believed without one */
    public SigningWire(
            Wire wire, Supplier<ClusterSecret> secret, Predicate<Reply> needsSignature, Clock clock, Entropy entropy) {
        this.wire = wire;
        this.secret = secret;
        this.needsSignature = needsSignature;
        this.clock = clock;
        this.sender = Long.toHexString(entropy.nextLong());
    }

    @Override
    public Future<Reply> call(Call call) {
        SignedCall signed = SignedCall.sign(
                secret.get(),
                new SignedCall.Stamp(clock.wallMillis(), sender, calls++),
                new SignedCall.Head(call.method(), call.path(), call.contentType(), call.headers()::get),
                bytes(call.body()));
        Map<String, String> headers = new LinkedHashMap<>(call.headers());
        headers.put(InternalHeaders.SIGNATURE, signed.header());
        Future<Reply> reply = wire.call(new Call(
                call.method(),
                call.address(),
                call.path(),
                headers,
                call.contentType(),
                call.body(),
                call.timeoutMillis()));
        return reply.compose(came -> needsSignature.test(came) ? checked(signed, came) : Future.succeededFuture(came));
    }

    /** An unsigned refusal is quoted, but not believed to mean that nothing was done. */
    private static Future<Reply> checked(SignedCall signed, Reply reply) {
        if (signed.isAnswer(reply.status(), reply::header, bytes(reply.body()))) {
            return Future.succeededFuture(reply);
        }
        KvorumException problem = PeerHttp.problem(reply);
        String error = reply.status() / 100 == 2 ? "" : problem.getMessage();
        if (error.endsWith(PeerHttp.NO_DETAILS)) {
            return Future.failedFuture(
                    new IOException(
                            "received an unsigned HTTP " + reply.status()
                                    + PeerHttp.NO_DETAILS
                                    + ". If it came from the peer, check that both nodes have the same secret in access.clusterSecretFile"));
        }
        String said = error.isEmpty()
                ? "a reply that was not signed with this node's cluster secret"
                : "the unverified reply \"" + error.replaceAll("[^ -~]", "?") + "\"";
        // A failed authentication comes with its own remedy.
        String advice = problem.code() == FailureCode.UNAUTHENTICATED
                ? ""
                : ". If this persists, check that both nodes have the same secret in access.clusterSecretFile";
        return Future.failedFuture(new IOException(said + advice, problem));
    }

    private static byte[] bytes(Buffer body) {
        return body == null ? NOTHING : body.getBytes();
    }
}
