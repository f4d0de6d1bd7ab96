/**
 * The commands that back up, restore, export and import keys. Their runs are in {@code cli.bulk}, and their file formats
 * in {@code cli.backupfile} and {@code cli.format}.
 *
 * <h2>Backup files</h2>
 *
 * <p>A backup records its prefix, which {@code restore} applies. A replaced file keeps its mode, symbolic links and,
 * where possible, owner. Every command recognizes a compressed backup by its content, and {@code backups cat} copies it
 * as it is. One directory can hold both kinds.
 *
 * <p>For the rate limit, each key counts as 64 bytes, plus its value if that is read. With {@code --prefix}, the share
 * done is known only in a terminal or from an earlier backup.
 *
 * <p>A partial backup says so in its last line. Without {@code --partial}, {@code restore} refuses such a file; from a
 * pipe, it writes the keys and exits with 3.
 *
 * <h2>Unfinished files</h2>
 *
 * <table>
 * <caption>Unfinished files</caption>
 * <tr><th>Destination</th><th>The next run copies from</th><th>Unfinished files left, at most</th></tr>
 * <tr><td>{@code FILE}</td><td>the longest unfinished file</td><td>2</td></tr>
 * <tr><td>{@code --dir}</td>
 *     <td>up to two unfinished files, newest first, and then the last complete backup</td>
 *     <td>3</td></tr>
 * <tr><td>standard output</td><td>nothing</td><td>0</td></tr>
 * </table>
 *
 * <p>They are deleted only after a success or a full disk. A damaged one is used up to the damage. One of another user,
 * cluster or prefix is deleted with a warning, though {@code --dir} leaves those of another cluster or prefix to their
 * own jobs for an hour.
 *
 * <p>While a backup is running, a second one to the same file or directory exits with 1.
 *
 * <h2>Scheduled backups</h2>
 *
 * <p>The nodes list every key, and a changed TTL counts as a change. The command takes a full backup if:
 *
 * <ul>
 *   <li>the last backup is damaged, is of another user, cluster or prefix, or was written before 0.6.0;
 *   <li>the cluster is below level 7, or a proxy does not pass {@code POST /backup/page}.
 * </ul>
 *
 * <p>Rotation never deletes the backups of other clusters, or those without a cluster id. A backup from before a loss
 * of over half the keys goes once each of the newest {@code --keep} backups again has at least half as many. Failing to
 * delete an old backup or write the metric is only a warning.
 *
 * <h2>Restores</h2>
 *
 * <p>Each key goes to one of its replicas if there is one among the addresses. A single address gets up to three
 * batches at a time. If some keys have to be forwarded to other members, the command prints a hint.
 *
 * <p>{@code restore}, {@code import} and a {@code delete} of several keys first ask each address for its cluster's name
 * and id. An address that is down is used only once it has responded. They cannot tell clones apart, or the nodes
 * behind one load balancer.
 *
 * <p>A resumed restore compares the values, which costs about as much as a backup of them. Without {@code --overwrite},
 * it replaces no key that it found restored. The newest 16 MiB may lack a quorum, so it checks them with linearizable
 * reads, which need a majority. In siblings mode it writes the unchanged ones again.
 *
 * <p>{@code --missing-only} warns of keys that have only some of their siblings, which adding {@code --resume}
 * completes.
 *
 * <h2>Set-aside files</h2>
 *
 * <ul>
 *   <li>Each line is one key's record in JSON, so you can read the values there, or select lines with {@code grep} and
 *       pipe them to {@code kvorum restore -}.
 *   <li>Repeated lines count once. A last line that a crash cut short is skipped with a warning. Other corrupt lines
 *       are reported and make {@code restore} exit with 1, after it has written the rest.
 * </ul>
 *
 * <h2>Ambiguous imports</h2>
 *
 * <table>
 * <caption>Ambiguous imports</caption>
 * <tr><th>Input</th><th>Flag</th></tr>
 * <tr><td>one JSON object that resembles another format</td><td>{@code --format}</td></tr>
 * <tr><td>a {@code ttl}, {@code expires} or {@code contentType} column, unless all headings exactly match record
 *         fields</td>
 *     <td>{@code --ttl-column}, {@code --expires-column}, {@code --type-column} or {@code --ignore-column}</td></tr>
 * <tr><td>an expiry without a time zone</td><td>{@code --time-zone}</td></tr>
 * <tr><td>unquoted spaces before a value or around a key</td>
 *     <td>{@code --spaces trim} or {@code --spaces keep}; the header {@code key, value} implies {@code trim}</td></tr>
 * <tr><td>a truncated or partial listing</td><td>{@code --partial}</td></tr>
 * <tr><td>etcd output without values</td><td>{@code --empty-values}</td></tr>
 * </table>
 */
package io.kvorum.cli.backup;
