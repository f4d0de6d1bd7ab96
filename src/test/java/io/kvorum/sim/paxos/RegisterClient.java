package io.kvorum.sim.paxos;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Told;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ETags;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.testing.Requests;
import io.kvorum.version.Expiry;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs {@link Register} operations on simulated nodes, and translates the responses into the results that the
 * linearizability checker expects.
 */
public final class RegisterClient {
    private final SimCluster cluster;
    private final SimClient client;

    public RegisterClient(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.client = new SimClient(cluster, "registers", random);
    }

    /**
     * Sends one operation with the default timeout.
     *
     * @param here whether this node must run the Paxos round itself, as it does when it cannot forward the request
     */
    public void call(SimNode node, String key, Asked asked, boolean here, Consumer<Told> answered) {
        call(node, key, asked, here, SimSettings.TIMEOUT_MILLIS, answered);
    }

    /** Sends one operation. The timeout applies to writes; reads always use the default. */
    void call(SimNode node, String key, Asked asked, boolean here, long writeMillis, Consumer<Told> answered) {
        cluster.log(() -> key + " at " + node.id() + ": " + asked);
        Consumer<Told> logged = told -> {
            cluster.log(() -> key + " at " + node.id() + ": " + asked + " came to " + told);
            answered.accept(told);
        };
        if (asked.isRead()) {
            client.call(
                    node,
                    read(key, asked, here),
                    answer -> logged.accept(told(answer, read -> shown(asked, read.versioned()))));
        } else {
            send(node, asked, write(key, asked, here, cluster.time().nowNanos() + writeMillis * 1_000_000), logged);
        }
    }

    /** Starts a read with {@code r=all} to trigger read repair, and ignores the response. */
    void readAll(SimNode node, String key) {
        if (cluster.moves() != null && cluster.moves().avoidsAll()) {
            return;
        }
        client.call(
                node,
                new CoordinatorMessages.Read(Requests.read(key, QuorumLevel.ALL, client.deadline())),
                answer -> {});
    }

    /** Enables write ids and retries, as {@link SimClient#repeatingWrites} describes. */
    RegisterClient repeatingWrites() {
        client.repeatingWrites();
        return this;
    }

    /** Sends one attempt of a write with extra options, such as its id. */
    void attempt(SimNode node, String key, Asked asked, RequestOptions fields, boolean here, Consumer<Told> answered) {
        WriteRequest request = write(key, asked, here, client.deadline());
        send(node, asked, request.withOptions(request.options().and(fields)), answered);
    }

    private void send(SimNode node, Asked asked, WriteRequest request, Consumer<Told> answered) {
        client.send(node, request, (last, answer) -> answered.accept(told(answer, done -> written(asked, done))));
    }

    private BusMessage<ReadAnswer> read(String key, Asked asked, boolean here) {
        if (asked.verb() == Asked.Verb.GET) {
            return new CoordinatorMessages.Read(Requests.read(key, null, client.deadline()));
        }
        return here
                ? new CoordinatorMessages.ForwardedRead(key, client.deadline())
                : new CoordinatorMessages.Read(Requests.read(key, QuorumLevel.LINEARIZABLE, client.deadline()));
    }

    private WriteRequest write(String key, Asked asked, boolean here, long deadlineNanos) {
        Expiry lasting =
                switch (asked.verb()) {
                    case PATCH -> Expiry.NEVER;
                    case KEEP -> Expiry.KEEP;
                    default -> null;
                };
        boolean adds = asked.verb() == Asked.Verb.ADD;
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.ADD, adds ? Long.valueOf(asked.amount()) : null)
                .with(RequestFields.MAX, adds ? Long.valueOf(asked.max()) : null)
                .with(RequestFields.TAKE, asked.verb() == Asked.Verb.TAKE ? Boolean.TRUE : null)
                .with(RequestFields.IF_NONE_MATCH, asked.ifAbsent() ? ETags.ANY : null)
                .with(RequestFields.IF_MATCH, asked.ifMatch() == null ? null : new ETags(List.of(asked.ifMatch())))
                .with(RequestFields.TTL, asked.ttlMillis() == 0 ? lasting : Expiry.after(asked.ttlMillis()));
        Value value = asked.value() == null ? null : Value.text(asked.value());
        return Requests.write(key, value, options, deadlineNanos, here);
    }

    private <A> Told told(Future<A> answer, Function<A, Told> meaning) {
        if (answer == null) {
            return Told.UNKNOWN;
        }
        return answer.succeeded() ? meaning.apply(answer.result()) : failed(answer.cause());
    }

    /** A plain GET is linearizable only on a reserved key. On other keys it tells the checker nothing. */
    private static Told shown(Asked asked, Versioned state) {
        if (asked.verb() == Asked.Verb.GET && !state.isReserved()) {
            return Told.NOTHING;
        }
        Sibling value = AnswerJson.onlyValue(state);
        return value == null ? Told.ABSENT : Told.read(value.value().asText(), ETags.of(value));
    }

    private static Told written(Asked asked, WriteAnswer answer) {
        Sibling value = AnswerJson.onlyValue(answer.versioned());
        boolean takes = asked.verb() == Asked.Verb.TAKE;
        Told told = Told.written(
                value == null || takes ? null : ETags.of(value),
                answer.timestamp(),
                !answer.versioned().isReserved());
        return takes || asked.verb() == Asked.Verb.ADD
                ? told.showing(value.value().asText())
                : told;
    }

    private Told failed(Throwable failure) {
        Outcome outcome = client.foreseen(failure);
        if (failure instanceof KvorumException known && known.code() == FailureCode.PRECONDITION_FAILED) {
            return Told.conditionFailed((String) known.facts().get("etag"))
                    .showing(Objects.toString(known.facts().get("value"), null));
        }
        if (ReplicaFailures.is(failure, FailureCode.NOT_FOUND)) {
            return Told.ABSENT;
        }
        if (ReplicaFailures.isReserved(failure)) {
            cluster.broken(
                    new Violation(Promise.NO_SURPRISE, "A client heard what only nodes tell each other: " + failure));
        }
        return outcome == Outcome.NOT_APPLIED ? Told.NOTHING : Told.UNKNOWN;
    }
}
