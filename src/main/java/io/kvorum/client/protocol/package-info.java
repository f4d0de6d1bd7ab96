/**
 * Internal: requests, responses and failures, independent of the transport. Start at {@code KvRequest} and
 * {@code Answers}.
 */
package io.kvorum.client.protocol;
