/**
 * Internal: reads a watch's events, and resumes it at another node after a failure. Start at {@code WatchFailover}.
 */
package io.kvorum.client.watch;
