/** How a starting node finds its cluster, and what becomes of requests until it has reached its peers. */
package io.kvorum.node.startup;
