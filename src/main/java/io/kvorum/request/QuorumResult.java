package io.kvorum.request;

import java.util.List;

/**
 * The quorum on which an answer is based.
 *
 * @param n the number of replicas that the key should have
 * @param required the number of answers or acks that were needed
 * @param asked the number of replicas that were asked
 * @param nodes the replicas that had answered or acked when the quorum was met, in preference order
 * @param strict whether W + R &gt; N, so that every read quorum overlaps every write quorum
 */
public record QuorumResult(int n, int required, int asked, List<String> nodes, boolean strict) {}
