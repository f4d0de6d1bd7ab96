package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.RawJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The requests of a batch that go to one node, in their order. All requests for a key are in the same lane, so lanes may
 * run at the same time.
 *
 * @param key one of its keys, which determines the node
 * @param indexes the places of its requests in the batch
 */
public record Lane(String key, List<Integer> indexes) {
    /** A single address may be that of a load balancer, so a long batch uses this many connections to it. */
    private static final int LANES_OF_ONE_ADDRESS = 3;

    private static final int LONG_BATCH = 1_000;
    private static final int LONG_BATCH_CHARS = 1_000_000;
    private static final String BEGINNING = "{\"key\":\"";

    /**
     * Divides a batch among the nodes.
     *
     * @param nodeOf names the node for a key. It is asked once for each key, because its answer may change
     */
    public static List<Lane> split(List<String> requests, Function<String, ?> nodeOf) {
        List<String> keys = requests.stream().map(Lane::keyOf).toList();
        Map<String, Object> nodes = new LinkedHashMap<>();
        List<Lane> lanes = group(keys, key -> nodes.computeIfAbsent(key, nodeOf));
        return lanes.size() == 1 && isLong(requests)
                ? group(keys, key -> Math.floorMod(key.hashCode(), LANES_OF_ONE_ADDRESS))
                : lanes;
    }

    private static boolean isLong(List<String> requests) {
        return requests.size() >= LONG_BATCH
                || requests.stream().mapToLong(String::length).sum() >= LONG_BATCH_CHARS;
    }

    private static List<Lane> group(List<String> keys, Function<String, ?> laneOf) {
        Map<Object, Lane> lanes = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            lanes.computeIfAbsent(laneOf.apply(key), first -> new Lane(key, new ArrayList<>()))
                    .indexes()
                    .add(i);
        }
        return List.copyOf(lanes.values());
    }

    private static String keyOf(String request) {
        int end = request.startsWith(BEGINNING) ? request.indexOf('"', BEGINNING.length()) : -1;
        return end >= 0 && request.lastIndexOf('\\', end) < 0
                ? request.substring(BEGINNING.length(), end)
                : Objects.requireNonNullElse(RawJson.textOfMember(request, "key"), "");
    }
}
