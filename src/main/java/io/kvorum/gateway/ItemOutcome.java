package io.kvorum.gateway;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.Operation;

/**
 * The outcome of one batch item, for metrics and the log.
 *
 * @param operation null if the item could not be read
 * @param problem null if the item succeeded
 * @param timeoutMillis the item's timeout
 * @param nanos the time from reading the item to its result
 */
public record ItemOutcome(Operation operation, int status, KvorumException problem, long timeoutMillis, long nanos) {}
