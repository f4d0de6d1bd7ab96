/** The options, timers and memory limits that a node passes to its parts. Start at {@code NodeOptions}. */
package io.kvorum.node.settings;
