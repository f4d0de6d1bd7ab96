package io.kvorum.peer;

import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.kvorum.config.BuildVersion;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Entropy;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.protocol.PeerCall;
import io.kvorum.request.ProblemJson;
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
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * One call to a node: the headers that every internal call carries, and what its failure means. A call that found
 * nobody at the address was certainly not applied; one that was sent and not answered may have been.
 */
final class PeerHttp {
    private static final Set<FailureCode> MEANING_ABSENT =
            EnumSet.of(FailureCode.NOT_READY, FailureCode.WRONG_NODE, FailureCode.FOREIGN_CLUSTER);

    private static final Set<FailureCode> AT_THE_DOOR = EnumSet.of(
            FailureCode.TLS_REQUIRED, FailureCode.UNAUTHENTICATED, FailureCode.FORBIDDEN, FailureCode.FOREIGN_HOST);

    private static final String VERSION = BuildVersion.read();

    private final Wire wire;
    private final PeerSettings settings;
    private final Supplier<Topology> topology;
    private final Supplier<Incarnations> incarnations;
    private final Supplier<Levels> levels;
    private final BiConsumer<String, Wire.Reply> observer;
    /** Differs from that of every other process. */
    private final String callPrefix;

    private final String placement;

    private long calls;

    /**
     * @param topology the topology in force, which the headers tell
     * @param observer sees every answer of a node, whatever its status, and where it came from, for what its headers tell of the peer's
     *     topology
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

    /** As {@link #call}, and yields the answer of whoever is there. */
    <Q, A> Future<A> ask(PeerCall<Q, A> call, Q question, String node, String address, long timeoutMillis) {
        return call(call, question, node, address, timeoutMillis).map(reply -> answer(call, question, reply));
    }

    /**
     * Makes one call; fails with what the problem+json says when the status is not 2xx.
     *
     * @param node who is expected at the address, null when that is not known
     */
    <Q> Future<Wire.Reply> call(PeerCall<Q, ?> call, Q question, String node, String address, long timeoutMillis) {
        return send(call, question, address, headers(node, timeoutMillis), timeoutMillis);
    }

    /** As {@link #call}, but the node answers by its own member list: it is not told where to fetch the sender's. */
    <Q> Future<Wire.Reply> callWithoutCatchUp(
            PeerCall<Q, ?> call, Q question, String node, String address, long timeoutMillis) {
        Map<String, String> headers = headers(node, timeoutMillis);
        headers.remove(InternalHeaders.ADDRESS);
        return send(call, question, address, headers, timeoutMillis);
    }

    private <Q> Future<Wire.Reply> send(
            PeerCall<Q, ?> call, Q question, String address, Map<String, String> headers, long timeoutMillis) {
        PeerCall.Route route = call.route();
        return wire.call(new Wire.Call(
                        route.method(),
                        address,
                        route.path(),
                        headers,
                        route.type(),
                        call.request().apply(question),
                        timeoutMillis))
                .compose(reply -> {
                    if (!isFromNode(reply)) {
                        return Future.failedFuture(new ProxyReplyException(reply.status()));
                    }
                    if (isTurnedAway(reply)) {
                        return Future.failedFuture(new ConnectException("it " + denial(reply)));
                    }
                    // What a node of another cluster says of itself is no news of this one.
                    if (reply.status() != FailureCode.FOREIGN_CLUSTER.status()) {
                        observer.accept(address, reply);
                    }
                    return reply.status() / 100 == 2 ? requireLevelInUse(reply) : Future.failedFuture(problem(reply));
                });
    }

    /**
     * A member that was down when the others founded the cluster may speak less than they use. It counts as down until it is
     * upgraded, so that it gets no records and no vote. A node that has left may still hand over its keys.
     */
    private Future<Wire.Reply> requireLevelInUse(Wire.Reply reply) {
        String node = reply.header(InternalHeaders.NODE);
        String told = reply.header(InternalHeaders.LEVEL);
        Levels own = levels.get();
        boolean toldOfItself = node != null && reply.header(InternalHeaders.INCARNATION) != null;
        if (!toldOfItself || !own.isTooLittle(told) || !topology.get().isMember(node)) {
            return Future.succeededFuture(reply);
        }
        return Future.failedFuture(new UnusableReplyException(
                SpokenLevels.parse(told).tooLittle(node, own.own().uses(), VERSION)));
    }

    private Map<String, String> headers(String node, long timeoutMillis) {
        Topology current = topology.get();
        Incarnations told = incarnations.get();
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(InternalHeaders.CLUSTER, settings.cluster());
        headers.put(
                InternalHeaders.PLACEMENT,
                current.layout().quorum() == null
                        ? placement
                        : settings.placement().vnodesText());
        headers.put(InternalHeaders.NODE, settings.self());
        headers.put(InternalHeaders.ADDRESS, settings.address());
        headers.put(InternalHeaders.EPOCH, Long.toString(current.epoch()));
        headers.put(InternalHeaders.TOPOLOGY, current.digest());
        headers.put(InternalHeaders.INCARNATION, told.ownText());
        headers.put(InternalHeaders.LEVEL, levels.get().ownText());
        if (node != null) {
            headers.put(InternalHeaders.RECEIVER, node);
            String known = told.knownText(node);
            if (known != null) {
                headers.put(InternalHeaders.KNOWS, known);
            }
        }
        headers.put(InternalHeaders.DEADLINE, Long.toString(timeoutMillis));
        headers.put(InternalHeaders.CALL, callPrefix + calls++);
        return headers;
    }

    /**
     * Whether a node wrote the reply, and not a proxy in its place. A node refuses only with a problem document of its own, sometimes
     * before it has named itself. A success names the node, and never the cluster, as a reply does that echoes the call's headers.
     */
    static boolean isFromNode(Wire.Reply reply) {
        return reply.status() / 100 == 2
                ? reply.header(InternalHeaders.NODE) != null && reply.header(InternalHeaders.CLUSTER) == null
                : ownProblem(reply) != null;
    }

    /** Whether the other did not let this node in. That is as if it were down, and no refusal for this node's clients to hear. */
    static boolean isTurnedAway(Wire.Reply reply) {
        return reply.status() / 100 == 4 && AT_THE_DOOR.contains(problem(reply).code());
    }

    /** Why the other node did not let this one in, as the rest of a sentence whose subject is the other node. */
    static String denial(Wire.Reply reply) {
        KvorumException problem = problem(reply);
        return problem.code() == FailureCode.TLS_REQUIRED
                ? "requires TLS (tls.mode=required), but this node connected without TLS. Enable TLS on this node"
                : "is refusing requests from this node. " + problem.getMessage();
    }

    static KvorumException problem(Wire.Reply response) {
        KvorumException problem = ownProblem(response);
        return problem != null
                ? problem
                : new KvorumException(
                        FailureCode.OUTCOME_UNKNOWN,
                        "Unexpected HTTP " + response.status() + " response, possibly from a proxy");
    }

    /** Null unless the body is a node's problem document. The errors of proxies have codes such as "unavailable" too. */
    private static KvorumException ownProblem(Wire.Reply response) {
        try {
            JsonObject problem = new JsonObject(response.body());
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

    /** What a reply says; throws {@link KvorumException} when it is not readable. */
    static <Q, A> A answer(PeerCall<Q, A> call, Q question, Wire.Reply reply) {
        try {
            return call.answer().read(question, reply.body());
        } catch (MalformedRecordException e) {
            throw new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN,
                    "Node " + reply.header(InternalHeaders.NODE) + " sent an invalid response: " + e.getMessage());
        }
    }

    /**
     * The answer, if it is this node's. An address can come to lead to another node, after restarts with a name that is still
     * cached for example. Counting what that one says as this one's would count one replica twice.
     */
    static Future<Wire.Reply> from(String node, Wire.Reply response) {
        String answering = response.header(InternalHeaders.NODE);
        return node.equals(answering)
                ? Future.succeededFuture(response)
                : Future.failedFuture(
                        new UnusableReplyException("a different node (" + answering + ") answered at that address"));
    }

    /** What a failed call means for what it carried. */
    KvorumException explained(String node, String address, Throwable failure) {
        return explained("Node " + node + " at " + address, failure);
    }

    /**
     * The same.
     *
     * @param where begins the sentence
     */
    static KvorumException explained(String where, Throwable failure) {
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
        return isWrapped ? failure.getCause().getMessage() : failure.getMessage();
    }

    /**
     * Whether the failure speaks against the peer's life rather than against the request: a peer that answered itself is there,
     * whatever it answered, unless it says itself that it is starting or stopping, another node, or not of this cluster.
     *
     * @param failure as {@link #call} gave it
     */
    static boolean meansDown(Throwable failure) {
        return failure instanceof KvorumException answered
                ? MEANING_ABSENT.contains(answered.code())
                : !(failure instanceof ConnectionPoolTooBusyException);
    }
}
