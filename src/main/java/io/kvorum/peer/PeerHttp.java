package io.kvorum.peer;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.config.BuildVersion;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.SocketErrors;
import io.kvorum.port.Entropy;
import io.kvorum.protocol.ExcludedCalls;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCall;
import io.kvorum.request.ProblemJson;
import io.kvorum.runtime.PlainJson;
import io.kvorum.version.MalformedRecordException;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The HTTP conventions of calls between nodes: adds the headers that every internal call carries, and classifies
 * failures. A call that reached no server was definitely not applied. A call that was sent but got no response may have
 * been applied.
 */
final class PeerHttp {
    /** The error responses which mean that the intended node is not serving at the address. */
    private static final Set<FailureCode> NODE_ABSENT_CODES =
            EnumSet.of(FailureCode.NOT_READY, FailureCode.WRONG_NODE, FailureCode.FOREIGN_CLUSTER);

    /** The error responses with which a peer denies this node access. */
    private static final Set<FailureCode> ACCESS_DENIED_CODES = EnumSet.of(
            FailureCode.TLS_REQUIRED, FailureCode.UNAUTHENTICATED, FailureCode.FORBIDDEN, FailureCode.FOREIGN_HOST);

    private static final String VERSION = BuildVersion.read();

    private final Wire wire;
    private final PeerSettings settings;
    private final Supplier<Topology> topology;
    private final Supplier<Incarnations> incarnations;
    private final Supplier<Levels> levels;
    private final BiConsumer<String, Wire.Reply> observer;
    /** The prefix of this process's call ids, which differs from that of every other process. */
    private final String callPrefix;

    private final String placement;

    /** The number of calls made so far, which is the suffix of the next call id. */
    private long calls;

    /**
     * @param topology the current topology, which the headers describe
     * @param observer receives every response from a node, whatever its status, with the address that it came from,
     *     because its headers describe the peer's topology
     */
    PeerHttp(
            Wire wire,
            PeerSettings settings,
            Supplier<Topology> topology,
            Supplier<Incarnations> incarnations,
            Supplier<Levels> levels,
            Entropy entropy,
            BiConsumer<String, Wire.Reply> observer) {
        this.wire = wire;
        this.settings = settings;
        this.topology = topology;
        this.incarnations = incarnations;
        this.levels = levels;
        this.observer = observer;
        this.placement = settings.placement().toString();
        this.callPrefix = settings.self() + "-" + Long.toHexString(entropy.nextLong()) + "-";
    }

    /** Like {@link #call}, but decodes the response, without checking which node sent it. */
    <Q, A> Future<A> callAndDecode(PeerCall<Q, A> call, Q message, String node, String address, long timeoutMillis) {
        return call(call, message, node, address, timeoutMillis).map(reply -> decodeResponse(call, message, reply));
    }

    /**
     * Makes one call. If the status is not 2xx, fails with the error in the response's problem document.
     *
     * @param node the id of the node expected at the address; null if unknown
     */
    <Q> Future<Wire.Reply> call(PeerCall<Q, ?> call, Q message, String node, String address, long timeoutMillis) {
        return call(call, message, node, address, timeoutMillis, null);
    }

    /** Makes one call that the sender may give up; see {@link Wire.Call#hangUp}. */
    <Q> Future<Wire.Reply> call(
            PeerCall<Q, ?> call, Q message, String node, String address, long timeoutMillis, Future<Void> hangUp) {
        return send(call, message, address, headers(node, timeoutMillis), timeoutMillis, hangUp);
    }

    /**
     * Like {@link #call}, but omits the sender's address, so the peer cannot fetch the sender's member list and
     * responds according to its own.
     */
    <Q> Future<Wire.Reply> callWithoutCatchUp(
            PeerCall<Q, ?> call, Q message, String node, String address, long timeoutMillis) {
        Map<String, String> headers = headers(node, timeoutMillis);
        headers.remove(InternalHeaders.ADDRESS);
        return send(call, message, address, headers, timeoutMillis, null);
    }

    private <Q> Future<Wire.Reply> send(
            PeerCall<Q, ?> call,
            Q message,
            String address,
            Map<String, String> headers,
            long timeoutMillis,
            Future<Void> hangUp) {
        PeerCall.Route route = call.route();
        return wire.call(new Wire.Call(
                        route.method(),
                        address,
                        route.path(),
                        headers,
                        route.type(),
                        call.request().apply(message),
                        timeoutMillis,
                        hangUp))
                .compose(reply -> {
                    if (!isFromNode(reply)) {
                        return Future.failedFuture(new ProxyReplyException(reply.status()));
                    }
                    if (isAccessDenied(reply)) {
                        return Future.failedFuture(new ConnectException("it " + denialReason(reply)));
                    }
                    // The headers from a node of another cluster say nothing about this cluster.
                    if (reply.status() != FailureCode.FOREIGN_CLUSTER.status()) {
                        observer.accept(address, reply);
                    }
                    return reply.status() / 100 == 2
                            ? requireNoExclusion(route, reply)
                            : Future.failedFuture(problem(reply));
                });
    }

    /** Rejects a response that must not count because one of the two nodes is excluded. */
    private Future<Wire.Reply> requireNoExclusion(PeerCall.Route route, Wire.Reply reply) {
        KvorumException refusal = ExcludedCalls.refusalOfResponse(
                incarnations.get().exclusions(),
                settings.self(),
                reply.header(InternalHeaders.NODE),
                reply.header(InternalHeaders.EXCLUSIONS),
                route.path());
        return refusal == null ? requireLevelInUse(reply) : Future.failedFuture(refusal);
    }

    /**
     * Rejects the response of a member that does not support the level in use, which can happen if it was down when the
     * others founded the cluster. The member counts as down until it is upgraded, so it gets no records and no vote. A
     * node that has left is exempt, so that it can still hand over its keys.
     */
    private Future<Wire.Reply> requireLevelInUse(Wire.Reply reply) {
        String node = reply.header(InternalHeaders.NODE);
        String peerLevels = reply.header(InternalHeaders.LEVEL);
        Levels own = levels.get();
        boolean identifiesItself = node != null && reply.header(InternalHeaders.INCARNATION) != null;
        if (!identifiesItself || !own.isTooLittle(peerLevels) || !topology.get().isMember(node)) {
            return Future.succeededFuture(reply);
        }
        return Future.failedFuture(new UnusableReplyException(
                SpokenLevels.parse(peerLevels).tooLittle(node, own.own().uses(), VERSION)));
    }

    private Map<String, String> headers(String node, long timeoutMillis) {
        Topology current = topology.get();
        Incarnations currentIncarnations = incarnations.get();
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(InternalHeaders.CLUSTER, settings.cluster());
        ClusterId.of(current).ifPresent(id -> headers.put(ClusterId.HEADER, id));
        headers.put(
                InternalHeaders.PLACEMENT,
                current.layout().quorum() == null
                        ? placement
                        : settings.placement().vnodesText());
        headers.put(InternalHeaders.NODE, settings.self());
        headers.put(InternalHeaders.ADDRESS, settings.address());
        headers.put(InternalHeaders.EPOCH, Long.toString(current.epoch()));
        headers.put(InternalHeaders.TOPOLOGY, current.digest());
        headers.put(InternalHeaders.INCARNATION, currentIncarnations.ownText());
        headers.put(InternalHeaders.LEVEL, levels.get().ownText());
        if (currentIncarnations.exclusions().header() != null) {
            headers.put(
                    InternalHeaders.EXCLUSIONS, currentIncarnations.exclusions().header());
        }
        if (node != null) {
            headers.put(InternalHeaders.RECEIVER, node);
            String known = currentIncarnations.knownText(node);
            if (known != null) {
                headers.put(InternalHeaders.KNOWS, known);
            }
        }
        headers.put(InternalHeaders.DEADLINE, Long.toString(timeoutMillis));
        headers.put(InternalHeaders.CALL, callPrefix + calls++);
        return headers;
    }

    /**
     * Whether the reply was written by a node, and not by a proxy. A node's error response is always its own problem
     * document, but may lack the node header. A node's successful response names the node and never the cluster, unlike
     * a reply that merely echoes the call's headers.
     */
    static boolean isFromNode(Wire.Reply reply) {
        return reply.status() / 100 == 2
                ? reply.header(InternalHeaders.NODE) != null && reply.header(InternalHeaders.CLUSTER) == null
                : parseProblemOrNull(reply) != null;
    }

    /**
     * Whether the peer denied this node access. The peer then counts as down, and the denial is not passed on to this
     * node's clients.
     */
    static boolean isAccessDenied(Wire.Reply reply) {
        return reply.status() / 100 == 4
                && ACCESS_DENIED_CODES.contains(problem(reply).code());
    }

    /** Explains why the peer denied this node access, as the rest of a sentence whose subject is the peer. */
    static String denialReason(Wire.Reply reply) {
        KvorumException problem = problem(reply);
        return problem.code() == FailureCode.TLS_REQUIRED
                ? "requires TLS (tls.mode=required), but this node connected without TLS. Enable TLS on this node"
                : "is refusing requests from this node. " + problem.getMessage();
    }

    static KvorumException problem(Wire.Reply response) {
        KvorumException problem = parseProblemOrNull(response);
        return problem != null
                ? problem
                : new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN,
                        "Unexpected HTTP " + response.status() + " response, possibly from a proxy");
    }

    /**
     * Parses a node's problem document, or returns null for any other body. The type is checked because proxies use
     * codes such as "unavailable" too.
     */
    private static KvorumException parseProblemOrNull(Wire.Reply response) {
        try {
            JsonObject problem = PlainJson.object(response.body());
            if (!problem.getString("type", "").startsWith(ProblemJson.TYPE_PREFIX)) {
                return null;
            }
            FailureCode code =
                    FailureCode.fromCode(problem.getString("code", "")).orElse(FailureCode.OUTCOME_UNKNOWN);
            return new KvorumException(
                    code, problem.getString("detail", "no detail given"), ProblemJson.facts(problem.getMap()));
        } catch (RuntimeException notAProblem) {
            return null;
        }
    }

    /** Decodes a reply; throws {@link KvorumException} if it is malformed. */
    static <Q, A> A decodeResponse(PeerCall<Q, A> call, Q message, Wire.Reply reply) {
        try {
            return call.response().read(message, reply.body());
        } catch (MalformedRecordException e) {
            throw new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "Node " + reply.header(InternalHeaders.NODE) + " sent an invalid response: " + e.getMessage());
        }
    }

    /**
     * Accepts a response only if it comes from the given node. An address can come to point to another node, for
     * example through a cached host name after restarts. Crediting that node's response to the intended node would
     * count one replica twice.
     */
    static Future<Wire.Reply> requireFrom(String node, Wire.Reply response) {
        String responder = response.header(InternalHeaders.NODE);
        return node.equals(responder)
                ? Future.succeededFuture(response)
                : Future.failedFuture(
                        new UnusableReplyException("a different node (" + responder + ") answered at that address"));
    }

    /** Translates a failed call into a failure whose code says whether the call may have been applied. */
    KvorumException translateFailure(String node, String address, Throwable failure) {
        return translateFailure("Node " + node + " at " + address, failure);
    }

    /**
     * Translates a failed call into a failure whose code says whether the call may have been applied.
     *
     * @param where names the peer, as the subject of the message
     */
    static KvorumException translateFailure(String where, Throwable failure) {
        if (failure instanceof KvorumException known) {
            return known;
        }
        if (failure instanceof ConnectException
                || failure instanceof ConnectTimeoutException
                || failure instanceof NoRouteToHostException
                || failure instanceof UnknownHostException) {
            return new KvorumException(FailureCode.UNAVAILABLE, where + " cannot be reached: " + reason(failure));
        }
        if (failure instanceof ConnectionPoolTooBusyException) {
            return new KvorumException(FailureCode.OVERLOADED, where + " is busy: all connections to it are in use");
        }
        String what = failure instanceof UnusableReplyException ? " is unavailable: " : " did not respond: ";
        return new KvorumException(FailureCode.OUTCOME_UNKNOWN, where + what + reason(failure));
    }

    /** Why a call failed, for a sentence that has named the node already. */
    static String reason(Throwable failure) {
        // Netty's wrapper only repeats the address.
        boolean isWrapped = failure instanceof ConnectException && failure.getCause() instanceof ConnectException;
        return SocketErrors.describe(isWrapped ? failure.getCause() : failure);
    }

    /**
     * Whether a failure is a sign that the peer is down, rather than a problem with the request. A peer that responded
     * is up, whatever the status, unless the response says that it is starting or stopping, is a different node, or
     * belongs to another cluster.
     *
     * @param failure the failure as {@link #call} reported it
     */
    static boolean meansDown(Throwable failure) {
        return failure instanceof KvorumException errorResponse
                ? NODE_ABSENT_CODES.contains(errorResponse.code())
                : !(failure instanceof ConnectionPoolTooBusyException || failure instanceof CancellationException);
    }
}
