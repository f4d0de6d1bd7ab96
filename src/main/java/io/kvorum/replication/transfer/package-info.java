/** Brings a node the key ranges that a change of members gave it. */
package io.kvorum.replication.transfer;
