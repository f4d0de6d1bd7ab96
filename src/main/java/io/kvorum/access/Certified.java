package io.kvorum.access;

/**
 * The identity in a caller's trusted certificate.
 *
 * @param subject the full subject, for messages
 * @param commonName the subject's common name; null if it has none or several
 * @param isOfNode whether a cluster CA issued it for server use too. This holds for nodes, but may also hold for a client
 * @param notAfterMillis when it expires, which may happen while a connection is open
 */
public record Certified(String subject, String commonName, boolean isOfNode, long notAfterMillis) {}
