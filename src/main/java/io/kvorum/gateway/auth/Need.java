package io.kvorum.gateway.auth;

import io.kvorum.access.Rights;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Map;

/** The access requirement of one method of a route. Every route has one. */
public enum Need {
    /** Open to all callers: the probes and the OpenAPI document. */
    NOTHING(null),
    /**
     * Any caller that meets the API's transport requirements and does not use a foreign host name: the console's files.
     */
    OWN_HOST(null),
    /** An account; the gateway checks whether it may read the key. */
    READ(Rights.READ),
    /** An account; the gateway checks whether it may write the key. */
    WRITE(Rights.WRITE),
    /** An account; the gateway checks its rights for each item. */
    READ_OR_WRITE(Rights.READ + " or " + Rights.WRITE),
    MONITOR(Rights.MONITOR),
    ADMIN(Rights.ADMIN),
    /**
     * An admin, or a node with the cluster's credentials that was never removed. The route checks that such a node asks
     * only for itself.
     */
    ADMIN_OR_NEWCOMER(Rights.ADMIN),
    MEMBER_OR_READ(Rights.READ),
    MEMBER(Need.OF_MEMBERS),
    /** A member, or a node with the cluster's credentials that is discovering the members in order to join. */
    MEMBER_OR_NEWCOMER(Need.OF_MEMBERS),
    /**
     * A member, or a node with the cluster's credentials that announces a newer member list: it may have joined while
     * this node was down.
     */
    MEMBER_OR_NEWS(Need.OF_MEMBERS);

    public static final String OF_MEMBERS = "member";

    private final String right;

    Need(String right) {
        this.right = right;
    }

    /** The right that a refusal names as missing. */
    public String right() {
        return right;
    }

    public boolean isForNodesOnly() {
        return OF_MEMBERS.equals(right);
    }

    public boolean isForNodes() {
        return this == ADMIN_OR_NEWCOMER || this == MEMBER_OR_READ || isForNodesOnly();
    }

    /** Creates the refusal for a caller that could not be authenticated. */
    public KvorumException unauthenticated(String why) {
        return new KvorumException(FailureCode.UNAUTHENTICATED, why, Map.of("right", right));
    }
}
