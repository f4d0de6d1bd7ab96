/** The options, timers and memory limits that a node passes to its parts. */
package io.kvorum.node.settings;
