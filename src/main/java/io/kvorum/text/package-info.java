/**
 * Formatting that the messages of several packages share.
 *
 * <p>Package rule: pure, imports nothing of Kvorum.
 */
package io.kvorum.text;
