package io.kvorum.cli.backup;

import io.kvorum.cli.bulk.ImportRun;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.format.SetAsideItems;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.KeySpelling;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Restores the chosen keys of a set-aside file, without replacing any value. */
final class SetAsideRestore {
    private final Console console;
    private final String prefix;
    private final Set<String> keys;
    private final Set<String> notFound;

    /** @param keys empty for all keys with the prefix */
    SetAsideRestore(Console console, String prefix, List<String> keys) {
        this.console = console;
        this.prefix = prefix;
        this.keys = Set.copyOf(keys);
        this.notFound = new LinkedHashSet<>(keys);
    }

    void run(ClusterCalls cluster, Input input, boolean dryRun, boolean asSiblings) throws IOException {
        if (prefix.isEmpty() && keys.isEmpty()) {
            console.tell("warning: most set-aside values were deleted on purpose. "
                    + (dryRun ? "Use --prefix or --key to restore only those you need" : "Restoring all of them"));
        }
        Mode mode = dryRun ? Mode.DRY_RUN : asSiblings ? Mode.AS_SIBLINGS : Mode.MISSING_ONLY;
        ImportRun run = KeyImport.write(
                cluster,
                console,
                input,
                new SetAsideItems(input.stream(), this::isWanted),
                mode,
                dryRun ? "Nothing was written" : "It is safe to run the same command again",
                dryRun);
        KeyImport.warnOfMissingSiblings(run, sentence -> console.tell("warning: " + sentence), "use --as-siblings");
        notFound.forEach(key -> console.tell("warning: the file does not contain " + KeySpelling.of(key)));
        if (keys.isEmpty() && run.foundNothing()) {
            console.tell("warning: the file has no keys" + KeyImport.formatPrefix(prefix));
        }
        console.println(
                dryRun ? KeyImport.dryRunSummary(run, prefix, true) : "restored " + KeyImport.summary(run, prefix));
    }

    private boolean isWanted(String key) {
        notFound.remove(key);
        return keys.isEmpty() ? key.startsWith(prefix) : keys.contains(key);
    }
}
