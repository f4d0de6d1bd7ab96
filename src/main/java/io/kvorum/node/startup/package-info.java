/**
 * How a starting node finds its cluster, and how it handles requests until it has reached its peers.
 *
 * <p>A starting node probes its seeds before it announces a member list. {@code BootstrapDecision} then decides:
 *
 * <ul>
 *   <li><b>It has a list on disk.</b> It uses that list. Configuration can change addresses, but cannot add members.
 *   <li><b>Others have a list.</b> It adopts theirs, and asks to join if necessary.
 *   <li><b>No node has a list.</b> The nodes found a cluster. A majority does so after five seconds, or thirty if
 *       connections time out, but keeps waiting for a peer that accepts connections and has not said that it is new. A
 *       minority waits at epoch 0, since an existing cluster may be down. {@code /health/ready} still succeeds, because
 *       the others may not be started until it does.
 *   <li><b>Another process has its id.</b> It waits ten seconds for that process to exit, then gives up.
 * </ul>
 *
 * <h2>Telling clusters apart</h2>
 *
 * <p>Every call and response states the {@code ClusterId}. Different ids prove nothing yet, because each founder
 * proposes one and the lowest wins. A node takes nothing from such a peer before {@code ClusterCheck} has passed. Each
 * side's list or peers must lead to the other, and {@code conflicts} must agree. The check probes the addresses and
 * compares incarnations, because an address has many spellings.
 *
 * <p>A peer that states no id is judged by its list. A newly founded list counts as having a new id.
 * {@code SeedClusters} applies the same rule at startup, and {@code SameClusterWire} to responses.
 *
 * <table>
 * <caption>Telling clusters apart</caption>
 * <tr><th>The wrong address is in</th><th>Result</th></tr>
 * <tr><td>{@code cluster join}</td>
 *     <td>refused with status 4. If nothing answers there, or it has other credentials, the member is added and stays
 *         down</td></tr>
 * <tr><td>a member's {@code --peers} or {@code --join}, or was a member's and is reused</td>
 *     <td>the node there counts as down, and the log names both ids</td></tr>
 * <tr><td>an empty node's {@code --peers}</td><td>it waits while its peers belong to different clusters</td></tr>
 * <tr><td>a removed node's {@code --join}</td><td>it exits</td></tr>
 * </table>
 *
 * <p>A single node that has never had a peer can be added despite its own cluster id.
 */
package io.kvorum.node.startup;
