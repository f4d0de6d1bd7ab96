/**
 * Who a caller is and what it may do: {@link io.kvorum.access.Accounts} with their {@link io.kvorum.access.Rights}, and the secret
 * by which nodes know each other.
 *
 * <p>Package rule: pure; no message and no {@code toString} holds a secret.
 */
package io.kvorum.access;
