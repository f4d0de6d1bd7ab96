/**
 * What a node knows of its cluster: the state files, their checks at startup, and the view that all threads read.
 * Start at {@code StateDirectory}.
 */
package io.kvorum.node.state;
