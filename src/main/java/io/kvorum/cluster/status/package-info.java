/**
 * What a node reports about itself to operators: {@code NodeStatus} and its parts.
 */
package io.kvorum.cluster.status;
