/** Who the members are, and what they know of each other. */
package io.kvorum.replication.members;
