package io.kvorum.ring;

import java.util.List;

/**
 * Dynamo's preference list: the replicas of a key, most preferred first. Keys with the same list share one instance.
 *
 * @param nodes distinct node ids, unmodifiable; empty only on a ring without nodes
 */
public record PreferenceList(List<String> nodes) {
    static final PreferenceList EMPTY = new PreferenceList(List.of());

    public PreferenceList {
        nodes = List.copyOf(nodes);
    }

    public boolean contains(String node) {
        return nodes.contains(node);
    }

    public int size() {
        return nodes.size();
    }
}
