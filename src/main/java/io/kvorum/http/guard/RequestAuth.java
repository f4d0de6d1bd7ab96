package io.kvorum.http.guard;

import io.kvorum.access.Caller;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.auth.Need;
import io.kvorum.gateway.auth.Signatures;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.SignedCall;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The access control state of one request: runs the checks of the {@link Guard}, and keeps the caller and signature
 * that they establish. Used on one event loop.
 */
public final class RequestAuth {
    private static final Set<FailureCode> REFUSALS = EnumSet.of(
            FailureCode.TLS_REQUIRED,
            FailureCode.UNAUTHENTICATED,
            FailureCode.FORBIDDEN,
            FailureCode.FOREIGN_HOST,
            FailureCode.FOREIGN_ORIGIN,
            FailureCode.TOO_MANY_FAILED_LOGINS);

    private final Guard guard;
    private final HttpServerRequest request;
    private Caller caller = Caller.NOBODY;
    /** The route's access requirement; null before {@link #checkAccess}. */
    private Need need;

    /** The request's verified signature; null if it has none. */
    private SignedCall signed;
    /** Whether the request has the form of a relayed one, which says nothing about its sender. */
    private boolean claimsRelay;

    public RequestAuth(Guard guard, HttpServerRequest request) {
        this.guard = guard;
        this.request = request;
    }

    /**
     * Lets a healing member relay its event bus requests to this route. Call it before {@link #checkAccess}. Relays are
     * plain JSON both ways, because a signature covers neither a streamed body nor the Accept header.
     */
    public void allowRelay() {
        claimsRelay = request.headers().contains(InternalHeaders.RECEIVER)
                && !request.headers().contains(HttpHeaders.ACCEPT)
                && request.headers().getAll(HttpHeaders.CONTENT_TYPE).stream().allMatch(PeerCall.Route.JSON::equals);
    }

    /** Throws {@link KvorumException} unless the request meets the given requirement of its route. */
    public void checkAccess(Need routeNeed) {
        need = routeNeed;
        if (need == Need.NOTHING) {
            return;
        }
        guard.requireTlsAndHost(request);
        if (need == Need.OWN_HOST) {
            guard.requireOwnHostIfAnonymous(request);
            return;
        }
        if (need.isForNodes() || claimsRelay) {
            verifySignature();
        }
        checkCaller();
    }

    /**
     * Verifies the request's signature, if any, so that the response is signed too; throws {@link KvorumException} if
     * it is invalid.
     */
    public void verifySignature() {
        Signatures signatures = guard.control().signatures();
        String header = signatures == null ? null : request.getHeader(InternalHeaders.SIGNATURE);
        if (header != null) {
            String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
            signed = signatures.verify(
                    header, new SignedCall.Head(request.method().name(), request.uri(), type, request::getHeader));
        }
    }

    /**
     * Authenticates and authorizes the caller against the current accounts; throws {@link KvorumException} if either
     * check fails.
     */
    public void checkCaller() {
        if (claimsRelay && guard.isRelayedByMember(request, need, signed != null)) {
            // The event bus has no accounts, so its requests have this caller on their own node too.
            caller = Caller.ANYBODY;
            return;
        }
        caller = guard.authenticate(request, need, signed != null);
        guard.authorize(caller, need, request);
    }

    /** The caller, which is anonymous and has no rights until {@link #checkAccess} has identified it. */
    public Caller caller() {
        return caller;
    }

    /** Whether the caller has proved to be a node, or no such proof is required. */
    public boolean isTrustedAsNode() {
        return caller.kind() == Caller.Kind.NODE || !guard.control().refusesUnprovenNodes();
    }

    /** Returns the body, or a failure if the request's signature is for a different body. */
    public Future<byte[]> verifyBody(Future<byte[]> body) {
        return signed == null ? body : body.map(bytes -> Signatures.signedBody(signed, bytes));
    }

    public boolean isSigned() {
        return signed != null;
    }

    /** Signs the response to a signed request. Call it after all internal headers have been set. */
    public void sign(int status, List<byte[]> body) {
        if (signed != null) {
            MultiMap headers = request.response().headers();
            headers.set(InternalHeaders.SIGNATURE, signed.signAnswer(status, headers::get, body));
        }
    }

    /** Records a failure in the audit trail if it is a refusal by access control. */
    public void auditFailure(String pattern, String requestId, KvorumException failure) {
        if (REFUSALS.contains(failure.code())) {
            guard.control()
                    .refused(Guard.address(request), caller, request.method() + " " + pattern, requestId, failure);
        }
    }
}
