package io.kvorum.request;

import java.util.List;

/**
 * The quorum on which a response is based.
 *
 * @param n the number of replicas that the key should have
 * @param required the number of responses or acks that were needed
 * @param asked the number of replicas that were contacted
 * @param nodes the replicas that had responded or acked when the quorum was reached, in preference order
 * @param strict whether W + R &gt; N, so that every read quorum overlaps every write quorum
 */
public record QuorumResult(int n, int required, int asked, List<String> nodes, boolean strict) {}
