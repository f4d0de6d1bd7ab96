package io.kvorum.replication;

import io.kvorum.ring.RingMembers;
import io.kvorum.storage.table.KeyPage;

/**
 * A page of the keys that one node holds.
 *
 * @param among while the node receives key ranges: the nodes of the ring by which it is known to hold its keys. What it says of
 *     other keys does not count. Null when it holds all that it should
 */
public record HeldKeys(KeyPage page, RingMembers among) {}
