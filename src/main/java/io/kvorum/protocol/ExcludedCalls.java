package io.kvorum.protocol;

import io.kvorum.cluster.Exclusions;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which calls between nodes count while one of the two is excluded. Both ends apply the same rule. */
public final class ExcludedCalls {

    /** The calls that carry no record and no vote. */
    private static final Set<String> EXEMPT =
            paths(PeerCalls.PING, PeerCalls.TOPOLOGY, PeerCalls.STATUS, PeerCalls.PURGE_STATUS);

    /** The calls with which an excluded node checks its files. They only read at their receiver. */
    private static final Set<String> OF_CHECK = paths(
            PeerCalls.FETCH,
            PeerCalls.RECEIVED,
            PeerCalls.SHARED_DIGESTS,
            PeerCalls.BUCKET_DIGESTS,
            PeerCalls.TRANSFER,
            PeerCalls.TRANSFER_DIGESTS);

    private ExcludedCalls() {}

    private static Set<String> paths(PeerCall<?, ?>... calls) {
        return Stream.of(calls).map(call -> call.route().path()).collect(Collectors.toUnmodifiableSet());
    }

    /** Why this node must not serve the peer's call; null if it may. */
    public static KvorumException refusalOfCall(Exclusions own, String self, String peer, String stated, String path) {
        return own.countsAll(stated)
                ? null
                : refusal(
                        own.obstacle(self, peer, stated, OF_CHECK.contains(path) ? peer : null),
                        path,
                        FailureCode.NOT_READY);
    }

    /** Why this node must not count the peer's response; null if it may. The peer has served the call, so its outcome is unknown. */
    public static KvorumException refusalOfResponse(
            Exclusions own, String self, String peer, String stated, String path) {
        return own.countsAll(stated)
                ? null
                : refusal(
                        own.obstacle(self, peer, stated, OF_CHECK.contains(path) ? self : null),
                        path,
                        FailureCode.OUTCOME_UNKNOWN);
    }

    private static KvorumException refusal(String excludedOrNull, String path, FailureCode code) {
        return excludedOrNull == null || EXEMPT.contains(path)
                ? null
                : new KvorumException(
                        code,
                        "Node " + excludedOrNull + " has yet to check for keys that were deleted while it was away");
    }
}
