/**
 * Accounts, their permissions, and the secret with which nodes authenticate each other. Start at {@code Accounts}.
 *
 * <p>Package rule: pure logic; secrets never appear in messages or in {@code toString}.
 */
package io.kvorum.access;
