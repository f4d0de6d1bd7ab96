package io.kvorum.http.guard;

import io.kvorum.access.Caller;
import io.kvorum.access.Certified;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.TlsMode;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.gateway.auth.Authenticator;
import io.kvorum.gateway.auth.FailedLogins;
import io.kvorum.gateway.auth.Need;
import io.kvorum.http.server.TlsState;
import io.kvorum.port.Clock;
import io.kvorum.protocol.InternalHeaders;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Authentication and route-level authorization for HTTP requests. A refusal is thrown as an exception. Used on one
 * event loop.
 */
public final class Guard {
    private final AccessControl control;
    private final TlsMode tls;
    private final Clock clock;
    private final BrowserPolicy pages;
    private final Authenticator authenticator;
    private final MemberAuthorization members;
    private final NodeProof proof;

    /** @param topology the current topology; null until the node knows it */
    public Guard(KvorumConfig config, AccessControl control, Supplier<Topology> topology, Clock clock) {
        this.control = control;
        this.tls = config.tls().mode();
        this.clock = clock;
        this.pages = new BrowserPolicy(config, topology);
        this.authenticator = new Authenticator(control, clock);
        this.members = new MemberAuthorization(config.node().id(), topology, control.handovers());
        this.proof = new NodeProof(config, control, topology);
    }

    public AccessControl control() {
        return control;
    }

    public BrowserPolicy pages() {
        return pages;
    }

    /** Refuses a request that lacks required TLS or uses a foreign host name, regardless of its caller. */
    public void requireTlsAndHost(HttpServerRequest request) {
        if (tls == TlsMode.REQUIRED && TlsState.of(request.connection()) == null) {
            throw new KvorumException(
                    FailureCode.TLS_REQUIRED,
                    "This node requires TLS (tls.mode=required). Use https:// on the same port");
        }
        if (tls == TlsMode.OPTIONAL && TlsState.of(request.connection()) == null) {
            control.countPlain();
        }
        pages.requireHost(request, !control.refusesAnonymous());
    }

    /**
     * Refuses a foreign host name while anonymous access is allowed. If accounts are required, a foreign page gains
     * nothing, having no token.
     */
    void requireOwnHostIfAnonymous(HttpServerRequest request) {
        if (!control.refusesAnonymous()) {
            pages.requireOwnHost(request);
        }
    }

    /**
     * Identifies the caller of a request.
     *
     * @param isSigned whether the request has a valid signature by the cluster secret
     */
    public Caller authenticate(HttpServerRequest request, Need need, boolean isSigned) {
        TlsState state = tls == TlsMode.OFF ? null : TlsState.of(request.connection());
        Certified certified = checkCertificate(state, request, need);
        String signer = isSigned ? request.getHeader(InternalHeaders.NODE) : null;
        if (signer != null && need.isForNodes()) {
            return Caller.node(signer);
        }
        Optional<String> certificateError = Optional.empty();
        if (certified != null && need.isForNodes()) {
            String id = NodeProof.claimedId(certified, request.getHeader(InternalHeaders.NODE));
            certificateError = proof.objection(certified, id);
            if (certificateError.isEmpty()) {
                return Caller.node(id);
            }
            if (proof.mayBeMember(certified, id, need)) {
                return Caller.ANYBODY;
            }
        }
        boolean isForNodesOnly = need.isForNodesOnly();
        Caller account = control.hasAccounts()
                ? authenticator.account(
                        request.getHeader(HttpHeaders.AUTHORIZATION),
                        certified,
                        address(request),
                        request.connection(),
                        need)
                : null;
        if (account != null) {
            if (isForNodesOnly && certificateError.isPresent()) {
                throw new KvorumException(FailureCode.FORBIDDEN, certificateError.get(), Map.of("right", need.right()));
            }
            return account;
        }
        if (!control.acceptAnonymous(need)) {
            throw need.unauthenticated(
                    isForNodesOnly
                            ? certificateError.orElseGet(this::nodeCredentialsAdvice)
                            : loginAdvice(certified, state, need));
        }
        return Caller.ANYBODY;
    }

    /** Whether the sender of a relayed request proves to be a member, as it would on the internal routes. */
    boolean isRelayedByMember(HttpServerRequest request, Need need, boolean isSigned) {
        String id = request.getHeader(InternalHeaders.NODE);
        if (id == null || !members.mayRelay(id, request)) {
            return false;
        }
        TlsState state = tls == TlsMode.OFF ? null : TlsState.of(request.connection());
        Certified certified = checkCertificate(state, request, need);
        return isSigned || (certified != null && proof.objection(certified, id).isEmpty());
    }

    /**
     * Counts a failed login and returns its penalty, or returns null for any other failure. A caller that sent no token
     * was not guessing.
     */
    public FailedLogins.Penalty recordFailedLogin(HttpServerRequest request, Throwable failure) {
        return request.headers().contains(HttpHeaders.AUTHORIZATION)
                ? authenticator.penalty(address(request), failure)
                : null;
    }

    static String address(HttpServerRequest request) {
        // The router's request would first build an absolute URI, if it were asked for the address.
        SocketAddress remote = request.connection().remoteAddress();
        return remote == null ? "unknown" : remote.hostAddress();
    }

    private Certified checkCertificate(TlsState state, HttpServerRequest request, Need need) {
        Certified certified = state == null ? null : state.certified();
        if (certified != null && clock.wallMillis() > certified.notAfterMillis()) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            throw need.unauthenticated("The client certificate has expired; reconnect with a valid certificate");
        }
        return certified;
    }

    private String nodeCredentialsAdvice() {
        return control.hasAuthority()
                ? "No node certificate was presented. Give all nodes the same access.clusterSecretFile,"
                        + " or use certificates from the cluster's CA. Each certificate must allow serverAuth"
                        + " and clientAuth, and have the node id as its common name"
                : "No node credentials were presented. Configure both nodes with the same access.clusterSecretFile,"
                        + " or with TLS and the same tls.authoritiesFile";
    }

    private static String loginAdvice(Certified certified, TlsState state, Need need) {
        String token = "a token in the header \"Authorization: Bearer TOKEN\"";
        if (certified == null) {
            return "This request requires " + need.right() + " permission, but no credentials were provided. Send "
                    + token
                    + (state != null && state.mayHaveEd25519Certificate()
                            ? ". If you sent a client certificate, it must use a P-256, P-384 or RSA key;"
                                    + " Ed25519 certificates are ignored"
                            : "");
        }
        return certified.commonName() == null
                ? "The certificate's subject (" + certified.subject()
                        + ") must have exactly one common name to identify an account. Use a different certificate,"
                        + " or send " + token
                : "No account matches the certificate's common name \"" + certified.commonName() + "\"; send " + token;
    }

    /** Refuses a caller that may not use the route. Rights to individual keys are checked by the gateway. */
    public void authorize(Caller caller, Need need, HttpServerRequest request) {
        if (caller.kind() == Caller.Kind.NODE) {
            if (control.refusesUnprovenNodes()) {
                members.require(caller, need, request);
            }
            return;
        }
        boolean allowed =
                switch (need) {
                    case NOTHING, OWN_HOST, READ, WRITE, READ_OR_WRITE, MEMBER_OR_READ -> true;
                    case MONITOR -> caller.rights().monitor();
                    case ADMIN, ADMIN_OR_NEWCOMER -> caller.rights().admin();
                    case MEMBER, MEMBER_OR_NEWCOMER, MEMBER_OR_NEWS -> !caller.isAccount();
                };
        if (!allowed) {
            throw caller.lacks(
                    need.right(),
                    need.isForNodesOnly()
                            ? ", which only nodes have"
                            : "; grant it with \"kvorum token create --" + need.right() + "\"");
        }
    }
}
