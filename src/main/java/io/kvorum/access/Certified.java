package io.kvorum.access;

/**
 * What the certificate of a caller says, for which an authority vouches.
 *
 * @param subject in full, for messages
 * @param commonName of its subject; null when it has none, or several
 * @param isOfNode whether the cluster's own authority made it for a server too. A node's is, but a client's may be as well
 * @param hasHosts whether it has a host among its subject alternative names
 * @param notAfterMillis when it ends, which a connection may outlast
 */
public record Certified(String subject, String commonName, boolean isOfNode, boolean hasHosts, long notAfterMillis) {}
