package io.kvorum.request;

import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonLines;

/**
 * Events as JSON, the same over HTTP and the event bus:
 *
 * <pre>
 * put             the key as {@link ListJson} shows it, and "etag" unless it has siblings
 * delete, expire  {"key"}
 * resync          {}
 * synced          {"id"}
 * loading         {"keys"}
 * stale, error    a problem, as {@link ProblemJson} writes it
 * </pre>
 *
 * @param name of the event
 * @param data its object as one line, with the line's end
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WatchJson(String name, byte[] data) {
    public static WatchJson of(WatchEvent event) {
        if (event instanceof WatchEvent.Put put) {
            return new WatchJson("put", ListJson.line(put.entry(), put.etag()));
        }
        if (event instanceof WatchEvent.Delete delete) {
            return new WatchJson("delete", member("key", delete.key()));
        }
        if (event instanceof WatchEvent.Expire expire) {
            return new WatchJson("expire", member("key", expire.key()));
        }
        if (event instanceof WatchEvent.Resync) {
            return new WatchJson("resync", JsonBytes.line(json -> {}));
        }
        if (event instanceof WatchEvent.Synced synced) {
            return new WatchJson("synced", member("id", synced.id()));
        }
        if (event instanceof WatchEvent.Loading loading) {
            return new WatchJson("loading", JsonBytes.line(json -> json.writeNumberField("keys", loading.keys())));
        }
        if (event instanceof WatchEvent.Stale stale) {
            return problem("stale", stale.cause());
        }
        return problem("error", ((WatchEvent.Failed) event).cause());
    }

    private static byte[] member(String name, String text) {
        return JsonLines.inOneLine(JsonBytes.line(json -> json.writeStringField(name, text)));
    }

    private static WatchJson problem(String name, KvorumException cause) {
        return new WatchJson(name, JsonLines.inOneLine(ProblemJson.encode(cause, null, false)));
    }
}
