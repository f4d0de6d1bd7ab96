/**
 * Who votes in rounds while members come and go: the voter lists, their election, and the reserved keys that a new replica receives
 * before it votes. A node goes by nothing, and tells nothing, that is not on its disk. All of it is used on the coordinator's loop.
 */
package io.kvorum.replication.paxos.voters;
