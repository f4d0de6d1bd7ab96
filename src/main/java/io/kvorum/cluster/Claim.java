package io.kvorum.cluster;

/**
 * A call by id to a node that has no cluster yet. It shows that the caller's member list names that node.
 *
 * @param address the caller's address
 * @param isProven whether the caller has proved to be a node, or needs no proof
 */
public record Claim(String address, boolean isProven) {}
