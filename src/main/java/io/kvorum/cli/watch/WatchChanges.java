package io.kvorum.cli.watch;

import io.kvorum.cli.command.Slips;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reduces the events of a watch to changes of keys, for people and scripts. Repeats are dropped, and a key that a resync lacks becomes
 * a delete. Whether the watch is current goes to stderr.
 */
final class WatchChanges implements Consumer<WatchEvent> {
    private final WatchOptions options;
    private final Consumer<WatchEvent> changes;
    private final Console console;

    /** The last seen version of each key. The node's {@code limits.watchBytes} bounds the number of keys. */
    private final Map<String, String> versions = new HashMap<>();
    /** During a resync, the keys that it has not named yet; else null. */
    private Set<String> unnamed;
    /** False in a resumed watch until a resync has ended. */
    private boolean knowsAllKeys;

    private boolean reporting;
    private boolean begun;
    private boolean stale;

    /** @param showsState whether the keys that the watch begins with are reported too */
    WatchChanges(WatchOptions options, boolean showsState, Consumer<WatchEvent> changes, Console console) {
        this.options = options;
        this.changes = changes;
        this.console = console;
        this.knowsAllKeys = options.since() == null;
        this.reporting = showsState || options.since() != null;
    }

    @Override
    public void accept(WatchEvent event) {
        switch (event.type()) {
            case PUT, DELETE, EXPIRE -> {
                if (isNews(event) && reporting) {
                    changes.accept(event);
                }
            }
            case RESYNC -> resync();
            case SYNCED -> synced();
            case STALE -> {
                if (begun && !stale) {
                    stale = true;
                    console.tell(event.problem().detail());
                    console.tell("Retrying. The output may be out of date until the watch catches up");
                }
            }
        }
    }

    private boolean isNews(WatchEvent event) {
        if (unnamed != null) {
            unnamed.remove(event.key());
        }
        KeyEntry entry = event.entry();
        if (entry == null) {
            return versions.remove(event.key()) != null || !knowsAllKeys;
        }
        String version = entry.etag() + " " + entry.expires();
        boolean isRepeat = version.equals(versions.put(event.key(), version));
        // Siblings have no ETag, so a repeat of them cannot be told from a change.
        return !isRepeat || entry.etag() == null;
    }

    private void resync() {
        if (!knowsAllKeys && unnamed == null) {
            console.tell("warning: the watch cannot resume where it left off, so all current keys will be reported"
                    + " again. Keys deleted in the meantime may not be reported");
        }
        unnamed = new TreeSet<>(versions.keySet());
    }

    private void synced() {
        Set<String> gone = unnamed;
        unnamed = null;
        if (gone != null) {
            gone.forEach(key -> accept(new WatchEvent(WatchEvent.Type.DELETE, key, null, null, null)));
            knowsAllKeys = true;
        }
        if (stale) {
            console.tell("The watch has caught up");
        }
        if (!begun) {
            greet();
        }
        stale = false;
        begun = true;
        reporting = true;
    }

    private void greet() {
        if (knowsAllKeys && versions.isEmpty() && !options.exact()) {
            Slips.patternHint(options.prefix()).ifPresent(console::tell);
        }
        if (console.watched()) {
            console.tell("Watching; press Ctrl-C to stop");
        }
    }
}
