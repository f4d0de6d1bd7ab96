/** How a starting node finds its cluster, and how it handles requests until it has reached its peers. */
package io.kvorum.node.startup;
