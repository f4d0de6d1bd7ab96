package io.kvorum.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.cluster.status.ServedRequests;
import io.kvorum.cluster.status.ServedRequests.Bucket;
import io.kvorum.cluster.status.ServedRequests.Counts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The wire format of the {@code requests} field in a node's status:
 * <pre>{"read":{"count":123,"failed":0,"buckets":[{"le":0.001,"count":100},…]},"write":{…},"batch":{…},
 * "batchRead":{…},"batchWrite":{…}}</pre>
 */
final class ServedRequestsCodec {
    private ServedRequestsCodec() {}

    static void write(JsonGenerator json, ServedRequests requests) throws IOException {
        json.writeStartObject();
        write(json, "read", requests.read());
        write(json, "write", requests.write());
        write(json, "batch", requests.batch());
        write(json, "batchRead", requests.batchRead());
        write(json, "batchWrite", requests.batchWrite());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String kind, Counts counts) throws IOException {
        if (counts == null) {
            return;
        }
        json.writeObjectFieldStart(kind);
        json.writeNumberField("count", counts.count());
        json.writeNumberField("failed", counts.failed());
        json.writeArrayFieldStart("buckets");
        for (Bucket bucket : counts.buckets()) {
            json.writeStartObject();
            json.writeNumberField("le", bucket.seconds());
            json.writeNumberField("count", bucket.count());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * Decodes the field. Returns null if a part that all versions send is malformed, so that the rest of the status
     * remains usable.
     */
    static ServedRequests read(JsonObject json) {
        Counts read = counts(json.getValue("read"));
        Counts write = counts(json.getValue("write"));
        Counts batch = counts(json.getValue("batch"));
        return read == null || write == null || batch == null
                ? null
                : new ServedRequests(
                        read, write, batch, counts(json.getValue("batchRead")), counts(json.getValue("batchWrite")));
    }

    private static Counts counts(Object value) {
        if (!(value instanceof JsonObject json
                && json.getValue("count") instanceof Number count
                && json.getValue("failed") instanceof Number failed
                && json.getValue("buckets") instanceof JsonArray items)) {
            return null;
        }
        List<Bucket> buckets = new ArrayList<>();
        for (Object item : items) {
            if (!(item instanceof JsonObject bucket
                    && bucket.getValue("le") instanceof Number seconds
                    && bucket.getValue("count") instanceof Number within)) {
                return null;
            }
            buckets.add(new Bucket(seconds.doubleValue(), within.longValue()));
        }
        return new Counts(count.longValue(), failed.longValue(), buckets);
    }
}
