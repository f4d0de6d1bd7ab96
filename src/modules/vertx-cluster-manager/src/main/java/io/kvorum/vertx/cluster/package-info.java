/**
 * A Vert.x cluster manager that keeps its state in Kvorum. Applications use only
 * {@link io.kvorum.vertx.cluster.KvorumClusterManager}.
 *
 * <p>The implementation starts at {@code MembershipProtocol} and {@code Locks}, and the manual's
 * {@code internals/cluster-manager.md} explains it.
 */
package io.kvorum.vertx.cluster;
