package io.kvorum.nemesis;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.kvorum.check.Register;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.process.LocalNode;
import io.kvorum.testing.NodeApi.Response;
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
    RegisterResult make(Register.Call call, Random random) {
        if (cluster.isClosing()) {
            throw new IllegalStateException("The cluster is being taken down");
        }
        LocalNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        RegisterOperation operation = call.asked();
        // Once a majority has a promise, every plain request meets it.
        boolean reserved = call.register().isReserved();
        // A node that forwards the write repeats it when the replica falls silent.
        call.mayBeRepeated();
        Response response = node.api()
                .call(
                        method(operation),
                        "/kv/" + call.register().key() + query(operation),
                        condition(operation),
                        operation.value() == null
                                ? null
                                : JsonNodeFactory.instance.objectNode().put("value", operation.value()),
                        Duration.ofMillis(cluster.settings().longestTimeoutMillis()));
        RegisterResult result = toResult(operation, response, reserved);
        cluster.coverage().count("register " + operation.verb() + " " + result.outcome());
        call.answered(result);
        return result;
    }

    private static String method(RegisterOperation operation) {
        return switch (operation.verb()) {
            case READ -> "GET";
            case ADD -> "PATCH";
            case TAKE -> "DELETE";
            case KEEP -> "PUT";
            default -> operation.verb().name();
        };
    }

    private static String query(RegisterOperation operation) {
        if (operation.verb() == RegisterOperation.Verb.ADD) {
            return "?add=" + operation.amount() + "&max=" + operation.max() + "&ttl="
                    + (operation.ttlMillis() > 0 ? operation.ttlMillis() + "ms" : "none");
        }
        if (operation.ttlMillis() > 0) {
            return "?ttl=" + operation.ttlMillis() + "ms";
        }
        return switch (operation.verb()) {
            case READ -> "?r=linearizable";
            case PATCH -> "?ttl=none";
            case TAKE -> "?take=true";
            case KEEP -> "?ttl=keep";
            default -> "";
        };
    }

    private static Map<String, String> condition(RegisterOperation operation) {
        if (operation.ifMatch() != null) {
            return Map.of("If-Match", operation.ifMatch());
        }
        return operation.ifAbsent() ? Map.of("If-None-Match", "*") : Map.of();
    }

    private RegisterResult toResult(RegisterOperation operation, Response response, boolean reserved) {
        if (operation.isRead() && (response.status() == 200 || response.status() == 404)) {
            return operation.verb() == RegisterOperation.Verb.READ || reserved
                    ? RegisterResult.read(response.status() == 200 ? readResult(response) : null, response.etag())
                    : RegisterResult.NOTHING;
        }
        if (operation.verb() == RegisterOperation.Verb.TAKE && response.status() == 404) {
            return RegisterResult.ABSENT;
        }
        return switch (response.status()) {
            case 200 ->
                RegisterResult.written(
                                response.etag(),
                                Answers.timestamp(response.body()),
                                operation.isPlainWrite() && !reserved)
                        .showing(readResult(response));
            case 412 -> RegisterResult.conditionFailed(response.etag()).showing(readResult(response));
            case Response.NOT_SENT -> RegisterResult.NOTHING;
            case Response.CONNECTION_LOST, Response.TIMED_OUT, 504 -> RegisterResult.UNKNOWN;
            default -> refused(operation, response);
        };
    }

    /** The value in an answer, be it text or a number; null when there is none. */
    private static String readResult(Response response) {
        return response.body().path("value").asText(null);
    }

    private RegisterResult refused(RegisterOperation operation, Response response) {
        if (response.status() != 503
                || !(operation.isRead() || response.outcome().equals("not_applied"))) {
            cluster.history()
                    .broken(new Violation(Promise.NO_SURPRISE, operation + " was answered with " + response.text()));
        }
        return RegisterResult.NOTHING;
    }
}
