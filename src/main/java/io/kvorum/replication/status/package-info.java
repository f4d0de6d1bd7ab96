/**
 * Reports for operators: which failures the cluster can tolerate, how far a move has progressed, and warnings about
 * zones and nodes. Pure logic.
 */
package io.kvorum.replication.status;
