package io.kvorum.cli.entry;

/** Receives a run's progress and enforces its rate limit. */
@FunctionalInterface
public interface Pace {
    Pace UNLIMITED = bytes -> {};

    /**
     * Reports a finished step, and blocks until the next one may begin.
     *
     * @param bytes about how much the step sent to the cluster or received from it
     */
    void advanced(long bytes);
}
