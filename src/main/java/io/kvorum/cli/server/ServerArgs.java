package io.kvorum.cli.server;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The unvalidated arguments of the {@code server} command. The configuration's own rules validate them.
 *
 * @param conf the configuration file from {@code --conf} or {@code KVORUM_CONF}
 * @param flags settings by dotted path, for example {@code 8081} for {@code http.port}
 * @param salvage whether to set damaged files aside and start with the readable data
 * @param checkConfig whether to check the configuration instead of starting
 * @param stopWhenReady whether to stop as soon as the node is ready
 * @param env the process environment
 */
public record ServerArgs(
        Optional<Path> conf,
        SortedMap<String, String> flags,
        boolean salvage,
        boolean checkConfig,
        boolean stopWhenReady,
        Map<String, String> env) {
    public ServerArgs {
        flags = Collections.unmodifiableSortedMap(new TreeMap<>(flags));
        env = Map.copyOf(env);
    }
}
