/**
 * Formatting and hashing of text that several packages share.
 *
 * <p>Package rule: pure, imports nothing of Kvorum.
 */
package io.kvorum.text;
