package io.kvorum.cluster.status;

/**
 * The progress of one long task, such as a rebuild or a backup.
 *
 * @param kind for example {@code rebuild}; later versions may add others
 * @param done the share that is done, from 0 to 1; null if it is not known
 * @param bytesPerSecond the recent rate
 * @param secondsLeft null if it is not known
 * @param idleSeconds how long the task has made no progress. Waiting for the rate limit does not count
 * @param throttled whether the task has recently waited for the rate limit
 * @param command the command that runs the task; null if the node runs it
 */
public record TaskStatus(
        String kind,
        Double done,
        long bytesPerSecond,
        Long secondsLeft,
        long idleSeconds,
        boolean throttled,
        Command command) {
    /** A task that has made no progress for this long is stalled. The alerting rules use the same time. */
    public static final long STALLED_SECONDS = 300;

    /**
     * A run of a command that reports its progress to a node.
     *
     * @param id the same at every node that the run reports to
     * @param address where the last report came from
     */
    public record Command(String id, String address) {}

    public boolean isStalled() {
        return idleSeconds >= STALLED_SECONDS;
    }
}
