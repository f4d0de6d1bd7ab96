package io.kvorum.sim.paxos;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs {@link Register} operations on simulated nodes, and translates the responses into the results that the
 * linearizability checker expects.
 */
public final class RegisterClient {
    private final SimCluster cluster;
    private final SimClient client;
    private Function<SimNode, RequestOptions> attemptOfRound = node -> RequestOptions.NONE;

    public RegisterClient(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.client = new SimClient(cluster, "registers", random);
    }

    /**
     * Sends one operation with the default timeout.
     *
     * @param noForwarding whether this node must run the Paxos round itself, as it does when it cannot forward the request
     */
    public void call(
            SimNode node,
            String key,
            RegisterOperation operation,
            boolean noForwarding,
            Consumer<RegisterResult> onResult) {
        call(node, key, operation, noForwarding, SimSettings.TIMEOUT_MILLIS, onResult);
    }

    /** Sends one operation. The timeout applies to writes; reads always use the default. */
    public void call(
            SimNode node,
            String key,
            RegisterOperation operation,
            boolean noForwarding,
            long writeTimeoutMillis,
            Consumer<RegisterResult> onResult) {
        cluster.log(() -> key + " at " + node.id() + ": " + operation);
        Consumer<RegisterResult> logged = result -> {
            cluster.log(() -> key + " at " + node.id() + ": " + operation + " came to " + result);
            onResult.accept(result);
        };
        if (operation.isRead()) {
            client.call(
                    node,
                    readMessage(key, operation, noForwarding),
                    response -> logged.accept(toResult(response, read -> readResult(operation, read.versioned()))));
        } else {
            send(
                    node,
                    operation,
                    writeRequest(
                            key, operation, noForwarding, cluster.time().nowNanos() + writeTimeoutMillis * 1_000_000),
                    logged);
        }
    }

    /** Starts a read with {@code r=all} to trigger read repair, and ignores the response. */
    void readAll(SimNode node, String key) {
        if (cluster.moves() != null && cluster.moves().avoidsQuorumAll()) {
            return;
        }
        client.call(
                node,
                new CoordinatorMessages.Read(Requests.read(key, QuorumLevel.ALL, client.deadline())),
                response -> {});
    }

    /** Enables write ids and retries, as {@link SimClient#enableRetries} describes. */
    RegisterClient enableRetries() {
        client.enableRetries();
        return this;
    }

    /** Adds these fields to each write that needs a round. Like a client, it sends the write without them if its id is refused. */
    void identifyRounds(Function<SimNode, RequestOptions> attempt) {
        attemptOfRound = attempt;
    }

    /** Sends one attempt of a write with extra options, such as its id. */
    void attempt(
            SimNode node,
            String key,
            RegisterOperation operation,
            RequestOptions extraOptions,
            boolean noForwarding,
            Consumer<RegisterResult> onResult) {
        WriteRequest request = writeRequest(key, operation, noForwarding, client.deadline());
        send(node, operation, request.withOptions(request.options().and(extraOptions)), onResult);
    }

    private void send(
            SimNode node, RegisterOperation operation, WriteRequest request, Consumer<RegisterResult> onResult) {
        RequestOptions attempt = request.needsPaxos() ? attemptOfRound.apply(node) : RequestOptions.NONE;
        BiConsumer<SimNode, Future<WriteAnswer>> end =
                (last, response) -> onResult.accept(toResult(response, done -> writeResult(operation, done)));
        client.send(node, request.withOptions(request.options().and(attempt)), (last, response) -> {
            if (attempt.contains(RequestFields.ID)
                    && response != null
                    && ReplicaFailures.is(response.cause(), FailureCode.ID_TOO_OLD)) {
                client.send(node, request, end);
            } else {
                end.accept(last, response);
            }
        });
    }

    private BusMessage<ReadAnswer> readMessage(String key, RegisterOperation operation, boolean noForwarding) {
        if (operation.verb() == RegisterOperation.Verb.GET) {
            return new CoordinatorMessages.Read(Requests.read(key, null, client.deadline()));
        }
        return noForwarding
                ? new CoordinatorMessages.ForwardedRead(key, client.deadline())
                : new CoordinatorMessages.Read(Requests.read(key, QuorumLevel.LINEARIZABLE, client.deadline()));
    }

    private WriteRequest writeRequest(
            String key, RegisterOperation operation, boolean noForwarding, long deadlineNanos) {
        Expiry defaultExpiry =
                switch (operation.verb()) {
                    case PATCH -> Expiry.NEVER;
                    case KEEP -> Expiry.KEEP;
                    default -> null;
                };
        boolean isAdd = operation.verb() == RegisterOperation.Verb.ADD;
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.ADD, isAdd ? Long.valueOf(operation.amount()) : null)
                .with(RequestFields.MAX, isAdd ? Long.valueOf(operation.max()) : null)
                .with(RequestFields.TAKE, operation.verb() == RegisterOperation.Verb.TAKE ? Boolean.TRUE : null)
                .with(RequestFields.IF_NONE_MATCH, operation.ifAbsent() ? ETags.ANY : null)
                .with(
                        RequestFields.IF_MATCH,
                        operation.ifMatch() == null ? null : new ETags(List.of(operation.ifMatch())))
                .with(
                        RequestFields.TTL,
                        operation.ttlMillis() == 0 ? defaultExpiry : Expiry.after(operation.ttlMillis()));
        Value value = operation.value() == null ? null : Value.text(operation.value());
        return Requests.write(key, value, options, deadlineNanos, noForwarding);
    }

    private <A> RegisterResult toResult(Future<A> response, Function<A, RegisterResult> translate) {
        if (response == null) {
            return RegisterResult.UNKNOWN;
        }
        return response.succeeded() ? translate.apply(response.result()) : failureResult(response.cause());
    }

    /** A plain GET is linearizable only on a reserved key. On other keys it tells the checker nothing. */
    private static RegisterResult readResult(RegisterOperation operation, Versioned state) {
        if (operation.verb() == RegisterOperation.Verb.GET && !state.isReserved()) {
            return RegisterResult.NOTHING;
        }
        Sibling value = AnswerJson.onlyValue(state);
        return value == null
                ? RegisterResult.ABSENT
                : RegisterResult.read(value.value().asText(), ETags.of(value));
    }

    private static RegisterResult writeResult(RegisterOperation operation, WriteAnswer response) {
        Sibling value = AnswerJson.onlyValue(response.versioned());
        boolean isTake = operation.verb() == RegisterOperation.Verb.TAKE;
        RegisterResult result = RegisterResult.written(
                value == null || isTake ? null : ETags.of(value),
                response.timestamp(),
                !response.versioned().isReserved());
        return isTake || operation.verb() == RegisterOperation.Verb.ADD
                ? result.showing(value.value().asText())
                : result;
    }

    private RegisterResult failureResult(Throwable failure) {
        Outcome outcome = client.recordFailure(failure);
        if (failure instanceof KvorumException known && known.code() == FailureCode.PRECONDITION_FAILED) {
            return RegisterResult.conditionFailed((String) known.facts().get("etag"))
                    .showing(Objects.toString(known.facts().get("value"), null));
        }
        if (ReplicaFailures.is(failure, FailureCode.NOT_FOUND)) {
            return RegisterResult.ABSENT;
        }
        if (ReplicaFailures.isReserved(failure)) {
            cluster.reportViolation(
                    new Violation(Promise.NO_SURPRISE, "A client heard what only nodes tell each other: " + failure));
        }
        return outcome == Outcome.NOT_APPLIED ? RegisterResult.NOTHING : RegisterResult.UNKNOWN;
    }
}
