package io.kvorum.gateway.auth;

import io.kvorum.access.Audit;
import io.kvorum.access.ClusterSecret;
import io.kvorum.access.SeenCalls;
import io.kvorum.port.Clock;
import io.kvorum.protocol.SignedCall;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The verifier of calls that other nodes have signed with the cluster secret. Callable from any thread. */
public final class Signatures {
    /**
     * How old a signature may be, beyond the allowed clock skew. The limit is generous so that a node with a wrong
     * clock keeps serving reads, and it matters only for replays of calls from before this node started.
     */
    private static final long MIN_AGE_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private final Clock clock;
    private final long maxAgeMillis;
    private final SeenCalls seen;
    private volatile List<ClusterSecret> secrets = List.of();

    Signatures(Clock clock, long maxSkewMillis) {
        this.clock = clock;
        this.maxAgeMillis = MIN_AGE_MILLIS + maxSkewMillis;
        this.seen = new SeenCalls(clock, 2 * maxAgeMillis);
    }

    void take(String file) {
        secrets = ClusterSecret.parse(file);
        Audit.event("cluster_secret_read", "secrets", secrets.size());
    }

    /** The secret with which this node signs its calls. */
    public ClusterSecret own() {
        return secrets.get(0);
    }

    /**
     * Verifies the signature header of a call.
     *
     * @throws io.kvorum.failure.KvorumException UNAUTHENTICATED if the signature is wrong, too old or replayed
     */
    public SignedCall verify(String header, SignedCall.Head head) {
        SignedCall call = SignedCall.verify(secrets, header, head);
        if (call == null) {
            throw Need.MEMBER.unauthenticated(
                    "The request is not signed with this cluster's secret; access.clusterSecretFile must be the same on all members");
        }
        long age = Math.abs(clock.wallMillis() - call.stamp().millis());
        if (age > maxAgeMillis) {
            throw Need.MEMBER.unauthenticated("The clocks differ by " + age / 1_000
                    + " s; set the clocks of both nodes to the correct time (check NTP)");
        }
        if (!seen.isFirst(call.stamp().sender(), call.stamp().number())) {
            throw Need.MEMBER.unauthenticated("The signature has already been used (replayed request)");
        }
        return call;
    }

    /** Returns the body if it matches the call's signature, and throws UNAUTHENTICATED otherwise. */
    public static byte[] signedBody(SignedCall call, byte[] body) {
        if (!call.hasBody(body)) {
            throw Need.MEMBER.unauthenticated("The request body does not match its signature");
        }
        return body;
    }
}
