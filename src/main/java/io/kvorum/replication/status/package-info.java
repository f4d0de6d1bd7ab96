/** What operators are told about the cluster: which failures it can stand, how far a move is, and what is amiss with zones or nodes. Pure logic. */
package io.kvorum.replication.status;
