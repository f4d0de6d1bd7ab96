package io.kvorum.http.cluster;

import io.kvorum.access.Audit;
import io.kvorum.access.Caller;
import io.kvorum.access.Rights;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.CancelMove;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.Confirm;
import io.kvorum.bus.CoordinatorMessages.GetCluster;
import io.kvorum.bus.CoordinatorMessages.Join;
import io.kvorum.bus.CoordinatorMessages.Leave;
import io.kvorum.bus.CoordinatorMessages.SetLayout;
import io.kvorum.bus.NodeBus;
import io.kvorum.cluster.Applicant;
import io.kvorum.cluster.Member;
import io.kvorum.config.Address;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.ApiHandler;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.JsonBodies;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.exchange.RequestKeys;
import io.kvorum.http.internal.PeerGate;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.protocol.InternalHeaders;
import io.kvorum.replication.moves.MovePlan;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;
import java.util.Map;
import java.util.function.Function;

/** The routes under {@code /cluster/} that show and change the members and the placement of keys. */
public final class ClusterRoutes {
    private static final JsonShape JOIN = new JsonShape(
            "The body",
            "{\"id\": \"node4\", \"address\": \"host:port\"}",
            Map.of("id", Kind.TEXT, "address", Kind.TEXT));

    private static final JsonShape LEAVE = new JsonShape("The body", "{\"id\": \"node4\"}", Map.of("id", Kind.TEXT));

    /**
     * Lets a leave run as a move. Released clients expect the node to be gone with the response, and released nodes
     * refuse unknown members of the body, so this is a header.
     */
    private static final String GRACEFUL = "X-Kvorum-Graceful";

    private static final JsonShape EMPTY = new JsonShape("The body", "{}", Map.of());

    private final NodeBus bus;
    private final RequestRules rules;
    private final PeerGate gate;
    private final long timeoutMillis;

    /** @param timeoutMillis the timeout of a change, which has to notify every member */
    public ClusterRoutes(NodeBus bus, RequestRules rules, PeerGate gate, long timeoutMillis) {
        this.bus = bus;
        this.rules = rules;
        this.gate = gate;
        this.timeoutMillis = timeoutMillis;
    }

    /** Creates a handler that sends a message to the coordinator and returns the response as JSON. */
    public <A> ApiHandler show(BusMessage<A> message, Function<A, byte[]> writer) {
        return exchange -> show(exchange, message, writer);
    }

    public Future<Answer> owners(Exchange exchange) {
        String key = RequestKeys.decode(exchange.rawKey(), rules);
        return show(exchange, new GetCluster(), view -> ClusterJson.owners(view, key));
    }

    private <A> Future<Answer> show(Exchange exchange, BusMessage<A> message, Function<A, byte[]> writer) {
        check(exchange);
        return ask(message).map(writer).map(Answer::json);
    }

    public Future<Answer> join(Exchange exchange) {
        check(exchange);
        gate.requireSameCluster(exchange);
        gate.requireLevelOfNewcomer(exchange);
        return JsonBodies.read(exchange, JOIN)
                .map(fields -> member(fields.text("id"), fields.text("address")))
                .compose(member -> join(exchange, member));
    }

    private Future<Answer> join(Exchange exchange, Member member) {
        Caller caller = exchange.caller();
        if (caller.kind() == Caller.Kind.NODE && !caller.name().equals(member.id())) {
            throw caller.lacks(Rights.ADMIN, ", so it cannot add other nodes to the cluster");
        }
        return change(
                exchange,
                "join",
                member,
                new Join(member, Applicant.parse(exchange.header(InternalHeaders.APPLICANT))));
    }

    public Future<Answer> leave(Exchange exchange) {
        check(exchange);
        gate.requireSameCluster(exchange);
        boolean force = !isGraceful(exchange);
        return JsonBodies.read(exchange, LEAVE)
                .map(fields -> id(fields.text("id")))
                .compose(id -> change(exchange, "leave", id, new Leave(id, force)));
    }

    private static boolean isGraceful(Exchange exchange) {
        String text = exchange.header(GRACEFUL);
        return text != null && RequestRules.flag(() -> "header " + GRACEFUL, text);
    }

    public Future<Answer> confirm(Exchange exchange) {
        check(exchange);
        gate.requireSameCluster(exchange);
        return JsonBodies.readOptional(exchange, EMPTY)
                .compose(nothing -> change(exchange, "confirm", null, new Confirm()));
    }

    public Future<Answer> setLayout(Exchange exchange) {
        check(exchange);
        gate.requireSameCluster(exchange);
        return JsonBodies.read(exchange, LayoutBody.SHAPE)
                .map(LayoutBody::read)
                .compose(set -> setLayout(exchange, set));
    }

    private Future<Answer> setLayout(Exchange exchange, SetLayout set) {
        Future<MovePlan> planned = set.dryRun()
                ? ask(set)
                : audited(exchange, "layout", "change", LayoutBody.described(set.request()), set);
        return planned.compose(
                plan -> ask(new GetCluster()).map(view -> Answer.json(LayoutJson.plan(plan, set.dryRun(), view))));
    }

    public Future<Answer> cancelMove(Exchange exchange) {
        check(exchange);
        gate.requireSameCluster(exchange);
        return JsonBodies.readOptional(exchange, EMPTY)
                .compose(nothing -> audited(exchange, "layout", "change", "cancel", new CancelMove()))
                .map(view -> Answer.json(LayoutJson.layout(view)));
    }

    public Future<Answer> reportTask(Exchange exchange) {
        check(exchange);
        return JsonBodies.read(exchange, TaskBody.SHAPE)
                .compose(fields -> ask(TaskBody.read(fields, exchange.caller(), exchange.remoteAddress())))
                .map(limit -> Answer.json(TaskBody.limit(limit)));
    }

    private Future<Answer> change(Exchange exchange, String event, Object member, BusMessage<ClusterView> message) {
        return audited(exchange, event, "member", member, message).map(view -> Answer.json(ClusterJson.nodes(view)));
    }

    /**
     * Requests a change and records it in the audit trail. Failures are recorded too, because a change that timed out
     * may have been made.
     */
    private <A> Future<A> audited(Exchange exchange, String event, String name, Object subject, BusMessage<A> message) {
        return ask(message)
                .andThen(done -> Audit.event(
                        event,
                        "from",
                        exchange.remoteAddress(),
                        "by",
                        exchange.caller(),
                        name,
                        subject,
                        "outcome",
                        done.succeeded() ? "done" : done.cause().getMessage(),
                        "id",
                        exchange.requestId()));
    }

    private static void check(Exchange exchange) {
        exchange.requireNoParameters();
        Accept.of(exchange).require(MediaType.JSON_NAME);
    }

    private <A> Future<A> ask(BusMessage<A> message) {
        return bus.ask(message, timeoutMillis);
    }

    private static Member member(String id, String address) {
        try {
            Member member = new Member(id, address);
            if (Address.isWildcard(member.host())) {
                throw new IllegalArgumentException(
                        member.host() + " is a wildcard address; specify an address that other members can reach");
            }
            return member;
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    static String id(String id) {
        try {
            Member.requireId(id);
            return id;
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    private static KvorumException invalid(IllegalArgumentException e) {
        return new KvorumException(FailureCode.INVALID_REQUEST, e.getMessage());
    }
}
