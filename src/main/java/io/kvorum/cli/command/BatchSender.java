package io.kvorum.cli.command;

import io.kvorum.cli.bulk.Lane;
import io.kvorum.client.KvClientException;
import io.kvorum.client.RawClient;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends a large batch to the replicas of its keys, one request at a time to each. A node runs only a limited number of a request's items at
 * once, so even a large batch leaves capacity for applications.
 */
final class BatchSender {
    /** The default body limit of nginx, less room for a newline after each item. */
    private static final long MAX_CHARS = 1_000_000;

    private final RawClient members;

    /** A longer request is halved before it is sent. */
    private volatile long fittingChars = MAX_CHARS;

    BatchSender(RawClient members) {
        this.members = members;
    }

    /** Returns the outcomes in the order of the items, once nothing is in flight any more. */
    Future<List<String>> send(List<String> items) {
        List<Lane> lanes = Lane.split(items, members::endpointFor);
        List<Future<List<String>>> sent = lanes.stream()
                .map(lane -> inFittingParts(
                        lane.key(), lane.indexes().stream().map(items::get).toList()))
                .toList();
        return Future.join(sent).transform(ended -> outcomes(items.size(), lanes, sent));
    }

    /** Merges the outcomes. If only some nodes failed to respond, only their items fail, so that the rest are not repeated. */
    private static Future<List<String>> outcomes(int count, List<Lane> lanes, List<Future<List<String>>> sent) {
        boolean someResponded = sent.stream().anyMatch(Future::succeeded);
        String[] outcomes = new String[count];
        for (int i = 0; i < lanes.size(); i++) {
            List<Integer> indexes = lanes.get(i).indexes();
            Throwable failure = sent.get(i).cause();
            boolean mayPass = failure instanceof UnavailableException || failure instanceof UnknownOutcomeException;
            if (failure != null && !(mayPass && someResponded)) {
                return sent.get(i);
            }
            List<String> own = failure == null
                    ? sent.get(i).result()
                    : Collections.nCopies(
                            indexes.size(), outcome(FailureCode.OUTCOME_UNKNOWN, (KvClientException) failure));
            if (own.size() != indexes.size()) {
                return Future.failedFuture(
                        "The node returned " + own.size() + " results for " + indexes.size() + " requests");
            }
            for (int at = 0; at < own.size(); at++) {
                outcomes[indexes.get(at)] = own.get(at);
            }
        }
        return Future.succeededFuture(List.of(outcomes));
    }

    /** Splits a request that is too large for a node or a proxy in half. A single oversized write fails on its own. */
    private Future<List<String>> inFittingParts(String key, List<String> items) {
        long chars = items.stream().mapToLong(String::length).sum();
        if (items.size() > 1 && chars > fittingChars) {
            return inHalves(key, items);
        }
        return members.backgroundBatch(key, items).recover(failure -> {
            if (!(failure instanceof KvClientException refusal)
                    || !refusal.codeText().equals(FailureCode.TOO_LARGE.code())) {
                return Future.failedFuture(failure);
            }
            // Lower the limit, because the next request is about as long and would be rejected too.
            fittingChars = Math.min(fittingChars, chars * 3 / 4);
            return items.size() > 1
                    ? inHalves(key, items)
                    : Future.succeededFuture(List.of(outcome(FailureCode.TOO_LARGE, refusal)));
        });
    }

    private Future<List<String>> inHalves(String key, List<String> items) {
        int half = items.size() / 2;
        return inFittingParts(key, items.subList(0, half)).compose(first -> inFittingParts(
                        key, items.subList(half, items.size()))
                .map(second -> Stream.concat(first.stream(), second.stream()).toList()));
    }

    /** Formats a failure like a node's result for one batch item. */
    private static String outcome(FailureCode code, KvClientException failure) {
        return JsonObject.of("status", code.status(), "code", code.code(), "detail", failure.detail())
                .encode();
    }
}
