package io.kvorum.replication.purge;

import io.kvorum.replication.walk.PacedWalk;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The members' responses in one step of a purge. Each member returns a boolean for each key, or nothing. */
final class PurgeAnswers {
    private final Ring ring;
    private final Map<String, List<Boolean>> byNode = new HashMap<>();

    private PurgeAnswers(Ring ring) {
        this.ring = ring;
    }

    /** Asks every member, and reports those that returned nothing to the scan as failed. */
    static Future<PurgeAnswers> askAll(Ring ring, PacedWalk.Part part, Function<String, Future<List<Boolean>>> ask) {
        PurgeAnswers answers = new PurgeAnswers(ring);
        List<Future<?>> calls = new ArrayList<>();
        for (String node : ring.nodes()) {
            calls.add(ask.apply(node).otherwiseEmpty().andThen(answer -> {
                if (answer.result() == null) {
                    part.failed(node);
                } else {
                    answers.byNode.put(node, answer.result());
                }
            }));
        }
        return Future.all(calls).map(answers);
    }

    boolean areComplete() {
        return byNode.size() == ring.nodes().size();
    }

    /** The items to which every member has said yes. */
    <T> List<T> agreed(List<T> asked) {
        return IntStream.range(0, areComplete() ? asked.size() : 0)
                .filter(at -> byNode.values().stream().allMatch(answer -> answer.get(at)))
                .mapToObj(asked::get)
                .toList();
    }

    /**
     * The number of keys whose removal counts for this node. Several nodes may purge a key at once, so the key counts
     * for the node whose request removed it from its first replica.
     */
    int removed(List<String> keys) {
        int removed = 0;
        for (int at = 0; at < keys.size(); at++) {
            List<Boolean> ofFirst =
                    byNode.get(ring.replicas(keys.get(at)).nodes().get(0));
            removed += ofFirst != null && ofFirst.get(at) ? 1 : 0;
        }
        return removed;
    }
}
