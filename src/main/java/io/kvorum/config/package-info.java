/**
 * What a node is told before it starts. {@link io.kvorum.config.KvorumConfig} holds one immutable record per section,
 * and an instance of it is always valid; {@link io.kvorum.config.ConfigLoader} layers defaults, a JSON file, the
 * environment and flags, and reports every error of all of them at once.
 *
 * <p>{@link io.kvorum.config.ConfigFields} is the one table of settings. The loader, the names of environment variables
 * and flags, the JSON Schema in {@code conf/} and the reference in {@code src/docs/reference/configuration.md} all
 * follow it, and tests hold them to it.
 *
 * <p>Package rule: of the packages above, imports {@code failure}, {@code text} and the types that settings have, from {@code version},
 * {@code ring}, {@code cluster}, {@code storage} and {@code replication}; of Vert.x only its JSON classes.
 * Reading a file is its only effect on the world, so load before an event loop waits for it.
 *
 * <h2>Ambiguous values</h2>
 *
 * <p>An ambiguous value is an error that names both readings:
 *
 * <table>
 * <caption>Ambiguous values</caption>
 * <tr><th>Example</th><th>Could mean</th></tr>
 * <tr><td>{@code 500m} or {@code 5M} as a size</td><td>powers of 1000 or of 1024</td></tr>
 * <tr><td>{@code 100Mb}, {@code 100Mib}; in a rate any small {@code b}, as in {@code 100mb/s}</td>
 *     <td>bytes or bits. As a size, {@code 100mb} is bytes</td></tr>
 * <tr><td>{@code 1,5}, {@code 10.000}, {@code 10.000ms}, {@code 1.125GiB}</td>
 *     <td>a fraction or thousands. For the fraction, write {@code 1.1250GiB}</td></tr>
 * <tr><td>{@code 1M} as a duration</td><td>minutes or months</td></tr>
 * <tr><td>{@code 1500ms} for a setting in seconds</td><td>{@code 1s} or {@code 2s}</td></tr>
 * </table>
 *
 * <p>Legal values that look like mistakes get a warning: {@code 20.000} without quotes (read as 20), {@code "C:\temp"}
 * (contains a tab), and the quota prefix {@code cache:*} (literal). So do stray quotes, spaces and unexpanded variables
 * in paths and prefixes.
 *
 * <h2>Warnings</h2>
 *
 * <p>The node starts, but warns, if:
 *
 * <ul>
 *   <li>it listens beyond loopback without accounts or TLS, or on a wildcard without {@code http.advertised};
 *   <li>{@code access.required} is false;
 *   <li>W + R &lt;= N, there are fewer than N members, or N is 1 despite peers;
 *   <li>{@code wal.fsync} is not {@code always}.
 * </ul>
 *
 * <p>A setting that differs from its default but has no effect causes a warning at startup:
 *
 * <table>
 * <caption>Warnings</caption>
 * <tr><th>Setting</th><th>Has no effect</th></tr>
 * <tr><td>{@code storage.cacheBytes}</td><td>with the memory engine</td></tr>
 * <tr><td>{@code storage.memoryBytes}</td><td>with the disk engine</td></tr>
 * <tr><td>{@code wal.fsyncIntervalMs}</td><td>unless {@code wal.fsync} is {@code interval}</td></tr>
 * <tr><td>{@code limits.siblings}</td><td>with {@code conflicts: lww}</td></tr>
 * <tr><td>{@code limits.watchBytes}, {@code limits.followers}, {@code limits.connections}</td>
 *     <td>above their caps; the first also if {@code limits.followers} is 0</td></tr>
 * <tr><td>the other {@code tls} settings</td>
 *     <td>if {@code tls.mode} is {@code off}; {@code tls.clientAuthoritiesFile} also without
 *         {@code access.accountsFile}</td></tr>
 * <tr><td>{@code jwt.audience}, {@code jwt.rightsClaim}</td><td>without {@code jwt.keysFile}</td></tr>
 * <tr><td>{@code log.keys}, {@code log.slowMs}</td><td>if their lines are not logged</td></tr>
 * <tr><td>{@code cluster.founders}</td><td>with {@code cluster.join}</td></tr>
 * <tr><td>{@code quorum.n}, {@code quorum.w}, {@code quorum.r}, {@code cluster.maxLevel}</td>
 *     <td>if the cluster's stored values override them</td></tr>
 * <tr><td>{@code log.level}, {@code log.format}, {@code http.transport}</td>
 *     <td>on an embedded node; {@code node.eventLoops} also above its Vert.x's pool size</td></tr>
 * <tr><td>settings of connections, TLS and accounts</td><td>if {@code http.port} is -1</td></tr>
 * </table>
 *
 * <p>The node logs at level {@code info} each value that a higher layer overrides, and where the stored member list
 * differs from {@code cluster.peers}. {@code log.level=error} hides all of this. {@code --check-config} still prints
 * whatever follows from the configuration and the JVM's flags alone.
 *
 * <p>A node also warns of JVM flags if:
 *
 * <ul>
 *   <li>{@code jvm.options} overrides a flag, or the JVM does not know it;
 *   <li>a {@code -Dkvorum.*} property other than {@code kvorum.memory} is set;
 *   <li>the flags in {@code JAVA_OPTS}, {@code JVM_OPTS} or {@code KVORUM_JAVA_OPTS} did not reach the JVM;
 *   <li>{@code -Dkvorum.memory} exceeds the available memory, or is combined with {@code -XX:MaxDirectMemorySize};
 *   <li>the heap leaves the JVM too little of the memory limit.
 * </ul>
 */
package io.kvorum.config;
