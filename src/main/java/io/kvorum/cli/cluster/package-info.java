/** The commands that inspect a cluster, change its members or layout, and wait for such a change. */
package io.kvorum.cli.cluster;
