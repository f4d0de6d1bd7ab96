package io.kvorum.replication.purge;

import io.kvorum.replication.members.KeyHolders;
import io.kvorum.replication.walk.PacedWalk;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The responses in one step of a purge. Each member is asked about the keys that it may hold, and returns a boolean for
 * each of them, or nothing.
 *
 * @param <T> how a request names a key
 */
final class PurgeAnswers<T> {
    private final List<T> asked;
    private final Function<T, String> keyOf;
    private final Map<String, Set<T>> granted = new HashMap<>();
    private final Set<T> refused = new HashSet<>();
    private final Set<T> unanswered = new HashSet<>();

    PurgeAnswers(List<T> asked, Function<T, String> keyOf) {
        this.asked = asked;
        this.keyOf = keyOf;
    }

    /** Asks the holders of each key, and reports those that returned nothing to the scan as failed. */
    Future<PurgeAnswers<T>> collect(
            KeyHolders holders, PacedWalk.Part part, BiFunction<String, List<T>, Future<List<Boolean>>> ask) {
        Map<String, List<T>> byNode = new TreeMap<>();
        for (T item : asked) {
            holders.of(keyOf.apply(item)).forEach(node -> byNode.computeIfAbsent(node, first -> new ArrayList<>())
                    .add(item));
        }
        List<Future<?>> calls = new ArrayList<>();
        byNode.forEach((node, items) ->
                calls.add(ask.apply(node, items).otherwiseEmpty().andThen(answer -> {
                    if (answer.result() == null) {
                        part.failed(node);
                        unanswered.addAll(items);
                    } else {
                        answered(node, items, answer.result());
                    }
                })));
        return Future.all(calls).map(this);
    }

    private void answered(String node, List<T> items, List<Boolean> answers) {
        Set<T> yes = new HashSet<>();
        for (int at = 0; at < items.size(); at++) {
            (answers.get(at) ? yes : refused).add(items.get(at));
        }
        granted.put(node, yes);
    }

    /** The items to which every holder has said yes. */
    List<T> agreed() {
        return asked.stream()
                .filter(item -> !unanswered.contains(item) && !refused.contains(item))
                .toList();
    }

    /** The items about which every holder has responded, and one has said no. */
    List<T> objected() {
        return asked.stream()
                .filter(item -> !unanswered.contains(item) && refused.contains(item))
                .toList();
    }

    /**
     * The number of keys whose removal counts for this node. Several nodes may purge a key at once, so the key counts
     * for the node whose request removed it from its first replica that was asked.
     */
    int removed(KeyHolders holders) {
        return (int) asked.stream()
                .filter(item -> granted.getOrDefault(
                                holders.replicas(keyOf.apply(item)).get(0), Set.of())
                        .contains(item))
                .count();
    }
}
