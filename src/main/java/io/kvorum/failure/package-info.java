/**
 * Failure codes and outcomes. {@link io.kvorum.failure.FailureCode} maps each failure to its HTTP status, stable code
 * and exit status, and {@link io.kvorum.failure.KvorumException} carries one between packages.
 *
 * <p>Package rule: pure, imports nothing of Kvorum.
 *
 * <p>Every {@code FailureCode} is either <em>definite</em> or <em>unknown</em>, and stays so from the socket to the
 * exit status. A refused connection is definite; an unanswered call is unknown. With siblings, a write dropped on a
 * full disk is also unknown, because a later write may already have replicated it.
 */
package io.kvorum.failure;
