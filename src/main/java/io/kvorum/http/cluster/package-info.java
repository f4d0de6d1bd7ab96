/**
 * The routes under {@code /cluster}: members, layout, status and the replicas of a key. Start at
 * {@code ClusterRoutes}.
 */
package io.kvorum.http.cluster;
