/** A node's metrics, and the log lines that accompany them. */
package io.kvorum.node.meters;
