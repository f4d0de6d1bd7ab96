/** Turns what the parts of a node do into metrics and log lines. */
package io.kvorum.node.meters;
