package io.kvorum.sim;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.Question;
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
import io.kvorum.testing.Requests;
import io.kvorum.version.Expiry;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;

/** Makes the calls of a {@link Register} at simulated nodes, and puts their answers in the words of the checks. */
final class RegisterClient {
    private final SimCluster cluster;
    private final SimClient client;

    RegisterClient(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.client = new SimClient(cluster, "registers", random);
    }

    /** @param here whether this very node runs the rounds, as it does when it cannot reach the one at which they queue */
    void call(SimNode node, String key, Asked asked, boolean here, Consumer<Told> answered) {
        cluster.log(() -> key + " at " + node.id() + ": " + asked);
        Consumer<Told> logged = told -> {
            cluster.log(() -> key + " at " + node.id() + ": " + asked + " came to " + told);
            answered.accept(told);
        };
        if (asked.isRead()) {
            ask(node, read(key, asked, here), answer -> shown(asked, answer.versioned()), logged);
        } else {
            ask(node, write(key, asked, here), RegisterClient::written, logged);
        }
    }

    private Question<ReadAnswer> read(String key, Asked asked, boolean here) {
        if (asked.verb() == Asked.Verb.GET) {
            return new CoordinatorMessages.Read(Requests.read(key, null, client.deadline()));
        }
        return here
                ? new CoordinatorMessages.ForwardedRead(key, client.deadline())
                : new CoordinatorMessages.Read(Requests.read(key, QuorumLevel.LINEARIZABLE, client.deadline()));
    }

    private Question<WriteAnswer> write(String key, Asked asked, boolean here) {
        Expiry lasting = asked.verb() == Asked.Verb.PATCH ? Expiry.NEVER : null;
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.IF_NONE_MATCH, asked.ifAbsent() ? ETags.ANY : null)
                .with(RequestFields.IF_MATCH, asked.ifMatch() == null ? null : new ETags(List.of(asked.ifMatch())))
                .with(RequestFields.TTL, asked.ttlMillis() == 0 ? lasting : Expiry.after(asked.ttlMillis()));
        Value value = asked.value() == null ? null : Value.text(asked.value());
        return new CoordinatorMessages.Write(
                asked.verb() == Asked.Verb.PATCH
                        ? WriteRequest.changingEnd(key, options, client.deadline(), here)
                        : new WriteRequest(key, value, options, client.deadline(), here));
    }

    private <A> void ask(SimNode node, Question<A> question, Function<A, Told> meaning, Consumer<Told> answered) {
        client.call(node, question, answer -> {
            if (answer == null) {
                answered.accept(Told.UNKNOWN);
            } else {
                answered.accept(answer.succeeded() ? meaning.apply(answer.result()) : failed(answer.cause()));
            }
        });
    }

    /** A plain read is linearizable once it has met a promise. */
    private static Told shown(Asked asked, Versioned state) {
        if (asked.verb() == Asked.Verb.GET && !state.isReserved()) {
            return Told.NOTHING;
        }
        Sibling value = AnswerJson.onlyValue(state);
        return value == null ? Told.ABSENT : Told.read(value.value().asText(), ETags.of(value));
    }

    private static Told written(WriteAnswer answer) {
        Sibling value = AnswerJson.onlyValue(answer.versioned());
        return Told.written(
                value == null ? null : ETags.of(value),
                answer.timestamp(),
                !answer.versioned().isReserved());
    }

    private Told failed(Throwable failure) {
        Outcome outcome = client.foreseen(failure);
        if (failure instanceof KvorumException known && known.code() == FailureCode.PRECONDITION_FAILED) {
            return Told.conditionFailed((String) known.facts().get("etag"));
        }
        if (ReplicaFailures.isReserved(failure)) {
            cluster.broken(
                    new Violation(Promise.NO_SURPRISE, "A client heard what only nodes tell each other: " + failure));
        }
        return outcome == Outcome.NOT_APPLIED ? Told.NOTHING : Told.UNKNOWN;
    }
}
