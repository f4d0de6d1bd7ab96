package io.kvorum.gateway.auth;

import io.kvorum.access.Rights;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Map;

/** Who may use one method of a route. No route is without one. */
public enum Need {
    /** Anybody: the probes and the OpenAPI document. */
    NOTHING(null),
    /** Anybody who comes as the API demands, and not under a foreign host name: the files of the console. */
    OWN_HOST(null),
    /** An account; the gateway asks whether it may read the key. */
    READ(Rights.READ),
    /** An account; the gateway asks whether it may write the key. */
    WRITE(Rights.WRITE),
    /** An account; the gateway asks for each item. */
    READ_OR_WRITE(Rights.READ + " or " + Rights.WRITE),
    MONITOR(Rights.MONITOR),
    ADMIN(Rights.ADMIN),
    /** Also a node of the cluster's making that was never let go; the route sees that it asks for itself. */
    ADMIN_OR_NEWCOMER(Rights.ADMIN),
    MEMBER_OR_READ(Rights.READ),
    MEMBER(Need.OF_MEMBERS),
    /** Also a node of the cluster's making that looks for the members, to ask one of them to take it in. */
    MEMBER_OR_NEWCOMER(Need.OF_MEMBERS),
    /** Also such a node that tells of a later member list: it may have joined while this one was down. */
    MEMBER_OR_NEWS(Need.OF_MEMBERS);

    public static final String OF_MEMBERS = "member";

    private final String right;

    Need(String right) {
        this.right = right;
    }

    /** What a refusal says is missing. */
    public String right() {
        return right;
    }

    public boolean isForNodesOnly() {
        return OF_MEMBERS.equals(right);
    }

    public boolean isForNodes() {
        return this == ADMIN_OR_NEWCOMER || this == MEMBER_OR_READ || isForNodesOnly();
    }

    /** The refusal of somebody who is not known. */
    public KvorumException unauthenticated(String why) {
        return new KvorumException(FailureCode.UNAUTHENTICATED, why, Map.of("right", right));
    }
}
