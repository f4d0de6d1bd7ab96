package io.kvorum.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvorum.cluster.status.TaskStatus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/**
 * The JSON of a node's tasks, between nodes and in the cluster's status:
 * <pre>"tasks":[{"kind":"backup","done":0.4,"bytesPerSecond":1000,"secondsLeft":60,"idleSeconds":0,"stalled":false,
 * "throttled":false,"command":{"id":"…","address":"10.0.0.7:40312"}}]</pre>
 */
public final class TaskCodec {
    private TaskCodec() {}

    /** Writes the field, or nothing for null. */
    public static void write(JsonGenerator json, List<TaskStatus> tasksOrNull) throws IOException {
        if (tasksOrNull == null) {
            return;
        }
        json.writeArrayFieldStart("tasks");
        for (TaskStatus task : tasksOrNull) {
            json.writeStartObject();
            json.writeStringField("kind", task.kind());
            json.writeObjectField("done", task.done());
            json.writeNumberField("bytesPerSecond", task.bytesPerSecond());
            json.writeObjectField("secondsLeft", task.secondsLeft());
            json.writeNumberField("idleSeconds", task.idleSeconds());
            json.writeBooleanField("stalled", task.isStalled());
            json.writeBooleanField("throttled", task.throttled());
            if (task.command() != null) {
                json.writeObjectFieldStart("command");
                json.writeStringField("id", task.command().id());
                json.writeStringField("address", task.command().address());
                json.writeEndObject();
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Reads the items that name a kind. Other versions may omit fields and add others. */
    static List<TaskStatus> read(JsonArray items) {
        return items.stream()
                .filter(item -> item instanceof JsonObject task && task.getValue("kind") instanceof String)
                .map(item -> task((JsonObject) item))
                .toList();
    }

    private static TaskStatus task(JsonObject json) {
        return new TaskStatus(
                json.getString("kind"),
                json.getValue("done") instanceof Number done ? (Double) done.doubleValue() : null,
                json.getValue("bytesPerSecond") instanceof Number rate ? rate.longValue() : 0,
                json.getValue("secondsLeft") instanceof Number left ? (Long) left.longValue() : null,
                json.getValue("idleSeconds") instanceof Number idle ? idle.longValue() : 0,
                Boolean.TRUE.equals(json.getValue("throttled")),
                json.getValue("command") instanceof JsonObject command
                                && command.getValue("id") instanceof String id
                                && command.getValue("address") instanceof String address
                        ? new TaskStatus.Command(id, address)
                        : null);
    }
}
