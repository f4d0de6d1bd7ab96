/**
 * Failure codes and outcomes. {@link io.kvorum.failure.FailureCode} maps each failure to its HTTP status, stable code
 * and exit status, and {@link io.kvorum.failure.KvorumException} carries one between packages.
 *
 * <p>Package rule: pure, imports nothing of Kvorum.
 */
package io.kvorum.failure;
