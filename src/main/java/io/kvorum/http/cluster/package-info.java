/** The routes under {@code /cluster}: members, layout, status and the replicas of a key. */
package io.kvorum.http.cluster;
