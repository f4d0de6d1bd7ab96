package io.kvorum.nemesis;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.kvorum.check.Asked;
import io.kvorum.check.Register;
import io.kvorum.check.Registers;
import io.kvorum.check.Told;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.process.LocalNode;
import io.kvorum.testing.NodeApi.Answer;
import java.time.Duration;
import java.util.Map;
import java.util.Random;

/** Makes the calls of {@link Registers} over HTTP, and puts their answers in the words of the checks. Thread-safe. */
final class RegisterClient {
    private final Cluster cluster;
    private final Registers registers;

    RegisterClient(Cluster cluster, Registers registers) {
        this.cluster = cluster;
        this.registers = registers;
    }

    /** Any call of any key at any node, unless that key has enough calls. */
    void anyCall(Random random) {
        Register.Call call = registers.begin(registers.any(random), random);
        if (call != null) {
            make(call, random);
        }
    }

    /** Makes the call at any node, and notes its answer. */
    Told make(Register.Call call, Random random) {
        if (cluster.isClosing()) {
            throw new IllegalStateException("The cluster is being taken down");
        }
        LocalNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        Asked asked = call.asked();
        // Once a majority has a promise, every plain request meets it.
        boolean reserved = call.register().isReserved();
        // A node that forwards the write repeats it when the replica falls silent.
        call.mayBeRepeated();
        Answer answer = node.api()
                .call(
                        method(asked),
                        "/kv/" + call.register().key() + query(asked),
                        condition(asked),
                        asked.value() == null
                                ? null
                                : JsonNodeFactory.instance.objectNode().put("value", asked.value()),
                        Duration.ofMillis(cluster.settings().longestTimeoutMillis()));
        Told told = told(asked, answer, reserved);
        cluster.coverage().count("register " + asked.verb() + " " + told.outcome());
        call.answered(told);
        return told;
    }

    private static String method(Asked asked) {
        return switch (asked.verb()) {
            case READ -> "GET";
            case ADD -> "PATCH";
            case TAKE -> "DELETE";
            case KEEP -> "PUT";
            default -> asked.verb().name();
        };
    }

    private static String query(Asked asked) {
        if (asked.verb() == Asked.Verb.ADD) {
            return "?add=" + asked.amount() + "&max=" + asked.max() + "&ttl="
                    + (asked.ttlMillis() > 0 ? asked.ttlMillis() + "ms" : "none");
        }
        if (asked.ttlMillis() > 0) {
            return "?ttl=" + asked.ttlMillis() + "ms";
        }
        return switch (asked.verb()) {
            case READ -> "?r=linearizable";
            case PATCH -> "?ttl=none";
            case TAKE -> "?take=true";
            case KEEP -> "?ttl=keep";
            default -> "";
        };
    }

    private static Map<String, String> condition(Asked asked) {
        if (asked.ifMatch() != null) {
            return Map.of("If-Match", asked.ifMatch());
        }
        return asked.ifAbsent() ? Map.of("If-None-Match", "*") : Map.of();
    }

    private Told told(Asked asked, Answer answer, boolean reserved) {
        if (asked.isRead() && (answer.status() == 200 || answer.status() == 404)) {
            return asked.verb() == Asked.Verb.READ || reserved
                    ? Told.read(answer.status() == 200 ? shown(answer) : null, answer.etag())
                    : Told.NOTHING;
        }
        if (asked.verb() == Asked.Verb.TAKE && answer.status() == 404) {
            return Told.ABSENT;
        }
        return switch (answer.status()) {
            case 200 ->
                Told.written(answer.etag(), Answers.timestamp(answer.body()), asked.isPlainWrite() && !reserved)
                        .showing(shown(answer));
            case 412 -> Told.conditionFailed(answer.etag()).showing(shown(answer));
            case Answer.NOT_SENT -> Told.NOTHING;
            case Answer.BROKEN, Answer.LATE, 504 -> Told.UNKNOWN;
            default -> refused(asked, answer);
        };
    }

    /** The value in an answer, be it text or a number; null when there is none. */
    private static String shown(Answer answer) {
        return answer.body().path("value").asText(null);
    }

    private Told refused(Asked asked, Answer answer) {
        if (answer.status() != 503 || !(asked.isRead() || answer.outcome().equals("not_applied"))) {
            cluster.history().broken(new Violation(Promise.NO_SURPRISE, asked + " was answered with " + answer.text()));
        }
        return Told.NOTHING;
    }
}
