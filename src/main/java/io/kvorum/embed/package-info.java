/**
 * A node inside somebody's Vert.x application.
 *
 * <p>Package rule: the front door for embedders; wires {@code node} and {@code client}.
 *
 * <h2>Interceptors</h2>
 *
 * <p>The node and its client never wait for a cluster manager. Interceptors see your requests and the replies, and also
 * the messages between the node's own verticles. Those are empty JSON objects at {@code kvorum.<nodeId>.storage},
 * {@code .coordinator} and {@code .requests}, and reveal nothing of what HTTP clients send. An interceptor may log
 * them, delay them or continue on another thread, but must call {@code next()}. Its delay counts several times towards
 * each request's timeout.
 */
package io.kvorum.embed;
