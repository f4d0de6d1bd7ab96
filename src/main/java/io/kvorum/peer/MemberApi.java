package io.kvorum.peer;

import io.kvorum.cluster.Member;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.net.ConnectException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Calls the client API of other members without an account, at the first one that serves. Used on the wire's loop. */
public final class MemberApi {
    private static final int OK = 200;

    private final Wire wire;
    private final List<Member> members;
    private final long timeoutMillis;
    /** The index of the member to call. It changes only when that member fails. */
    private int current;

    public MemberApi(Wire wire, List<Member> members, long timeoutMillis) {
        this.wire = wire;
        this.members = List.copyOf(members);
        this.timeoutMillis = timeoutMillis;
    }

    /** Wraps a wire to name the calling member, which then needs no account if the wire proves that name. */
    public static Wire asMember(String self, Wire proving) {
        return call -> {
            Map<String, String> headers = new LinkedHashMap<>(call.headers());
            headers.put(InternalHeaders.NODE, self);
            return proving.call(new Wire.Call(
                    call.method(),
                    call.address(),
                    call.path(),
                    headers,
                    call.contentType(),
                    call.body(),
                    call.timeoutMillis()));
        };
    }

    /** Returns the response's body, or fails with a {@link KvorumException}. */
    public Future<Buffer> call(String method, String path, Buffer jsonOrNull) {
        return call(method, path, jsonOrNull, members.size());
    }

    private Future<Buffer> call(String method, String path, Buffer jsonOrNull, int attempts) {
        int index = current;
        Member member = members.get(index);
        String type = jsonOrNull == null ? null : PeerCall.Route.JSON;
        Map<String, String> headers = Map.of(InternalHeaders.RECEIVER, member.id());
        return wire.call(new Wire.Call(method, member.address(), path, headers, type, jsonOrNull, timeoutMillis))
                .compose(MemberApi::bodyOf)
                .recover(cause -> {
                    KvorumException failure = PeerHttp.translateFailure("Node " + member.id(), cause);
                    if (!PeerHttp.meansDown(cause)) {
                        return Future.failedFuture(failure);
                    }
                    current = (index + 1) % members.size();
                    return attempts > 1 && failure.code() != FailureCode.OUTCOME_UNKNOWN
                            ? call(method, path, jsonOrNull, attempts - 1)
                            : Future.failedFuture(failure);
                });
    }

    /** A member that denies access counts as down. One that is starting does so until it has read its member list. */
    private static Future<Buffer> bodyOf(Wire.Reply reply) {
        if (PeerHttp.isAccessDenied(reply)) {
            return Future.failedFuture(new ConnectException("it " + PeerHttp.denialReason(reply)));
        }
        return reply.status() == OK
                ? Future.succeededFuture(reply.body())
                : Future.failedFuture(PeerHttp.problem(reply));
    }
}
