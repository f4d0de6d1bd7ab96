package io.kvorum.cli.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.cli.command.Failures;
import io.kvorum.cli.keys.KeyPrinter;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.client.WatchEvent;
import io.kvorum.json.JsonLines;
import io.vertx.core.json.JsonObject;
import java.util.Locale;

/** How {@code kvorum watch} prints an event, always in one line. */
final class WatchLines {
    private WatchLines() {}

    static String name(WatchEvent event) {
        return event.type().name().toLowerCase(Locale.ROOT);
    }

    /** Formats a key's change as text. */
    static String text(WatchEvent change, boolean values) {
        String line = name(change) + " " + KeySpelling.of(change.key());
        return values && change.entry() != null ? line + "\t" + KeyPrinter.shown(change.entry()) : line;
    }

    /** The object that the node sent, with the event's name and id as members. */
    static String json(WatchEvent event) {
        JsonObject json = new JsonObject().put("event", name(event));
        if (event.entry() != null) {
            json.mergeIn(KeyPrinter.Document.asStored(event.entry()));
        } else if (event.key() != null) {
            json.put("key", event.key());
        }
        if (event.id() != null) {
            json.put("id", event.id());
        }
        if (event.problem() != null) {
            json.put("code", Failures.name(event.problem()))
                    .put("detail", event.problem().detail());
        }
        byte[] line = JsonLines.inOneLine((json.encode() + "\n").getBytes(UTF_8));
        return new String(line, 0, line.length - 1, UTF_8);
    }
}
