package io.kvorum.gateway;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.Operation;

/**
 * How one item of a batch ended, for metrics and the log.
 *
 * @param operation null if the item could not be read
 * @param problem null if the item succeeded
 * @param timeoutMillis the time that the item was given
 * @param nanos from when the item was read to its result
 */
public record ItemOutcome(Operation operation, int status, KvorumException problem, long timeoutMillis, long nanos) {}
