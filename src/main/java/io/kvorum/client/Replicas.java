package io.kvorum.client;

import java.util.List;

/**
 * The replicas that took part in a request.
 *
 * @param n the number of replicas of the key
 * @param required how many had to respond to the read or acknowledge the write
 * @param asked how many were contacted
 * @param answered how many had responded when the quorum was reached
 * @param names the ids of those that had responded
 * @param strict whether read and write quorums of these sizes always overlap ({@code w + r > n})
 */
public record Replicas(int n, int required, int asked, int answered, List<String> names, boolean strict) {
    public Replicas {
        names = List.copyOf(names);
    }
}
