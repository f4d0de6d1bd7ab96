/**
 * The commands that inspect a cluster, change its members or layout, and wait for such a change. Start at
 * {@code ClusterCommand}.
 */
package io.kvorum.cli.cluster;
