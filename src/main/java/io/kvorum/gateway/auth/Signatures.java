package io.kvorum.gateway.auth;

import io.kvorum.access.Audit;
import io.kvorum.access.ClusterSecret;
import io.kvorum.access.SeenCalls;
import io.kvorum.port.Clock;
import io.kvorum.protocol.SignedCall;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Checks the calls that other nodes have signed with the cluster's secret. Callable from any thread. */
public final class Signatures {
    /** A node whose clock is wrong should go on serving reads; and this matters only for calls from before this node's start. */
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
     * Checks the signature in the header of a call.
     *
     * @throws io.kvorum.failure.KvorumException UNAUTHENTICATED when it is wrong, old or used up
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

    /** The body, if it is the one that was signed; else throws UNAUTHENTICATED. */
    public static byte[] signedBody(SignedCall call, byte[] body) {
        if (!call.hasBody(body)) {
            throw Need.MEMBER.unauthenticated("The request body does not match its signature");
        }
        return body;
    }
}
