package io.kvorum.access;

/**
 * What the certificate of a caller says, for which an authority vouches.
 *
 * @param commonName of its subject; null when it has none, or several
 * @param isOfNode whether the cluster's own authority made it for a server too; then the common name is a node's id
 * @param notAfterMillis when it ends, which a connection may outlast
 */
public record Certified(String commonName, boolean isOfNode, long notAfterMillis) {}
