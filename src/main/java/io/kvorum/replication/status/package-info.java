/**
 * Computes reports for operators: which failures the cluster can tolerate, how far a move has progressed, and warnings
 * about zones and nodes. Start at {@code FaultTolerance}.
 *
 * <p>Package rule: pure logic.
 */
package io.kvorum.replication.status;
