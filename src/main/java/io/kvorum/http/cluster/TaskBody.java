package io.kvorum.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.access.Caller;
import io.kvorum.access.Rights;
import io.kvorum.bus.StatusMessages.ReportTask;
import io.kvorum.cluster.status.TaskStatus;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The bodies of {@code POST /cluster/tasks}. Operators read what any account reports here, so a report has only numbers,
 * flags and one of two kinds.
 */
final class TaskBody {
    static final JsonShape SHAPE = JsonShape.ofRequest(
            "The body",
            "{\"id\": 7, \"kind\": \"backup\", \"done\": 0.4, \"bytesPerSecond\": 1000000}",
            Map.of(
                    "id", Kind.NUMBER,
                    "kind", Kind.TEXT,
                    "done", Kind.ANY,
                    "bytesPerSecond", Kind.NUMBER,
                    "secondsLeft", Kind.NUMBER,
                    "idleSeconds", Kind.NUMBER,
                    "throttled", Kind.FLAG,
                    "ended", Kind.FLAG));

    private TaskBody() {}

    /**
     * Checks a report.
     *
     * @throws KvorumException INVALID_REQUEST, or FORBIDDEN if the caller could not run such a task on any key
     */
    static ReportTask read(JsonFields fields, Caller caller, String address) {
        if (!fields.has("id")) {
            throw invalid("The field \"id\" is missing. Choose a random whole number, and send it with every report");
        }
        // The account is part of the id, so that no account can change or end the task of another.
        UUID id = UUID.nameUUIDFromBytes((caller + "/" + fields.number("id")).getBytes(UTF_8));
        TaskStatus status = new TaskStatus(
                kind(fields.text("kind"), caller),
                done(fields),
                Objects.requireNonNullElse(amount(fields, "bytesPerSecond"), 0L),
                amount(fields, "secondsLeft"),
                Objects.requireNonNullElse(amount(fields, "idleSeconds"), 0L),
                fields.flag("throttled"),
                new TaskStatus.Command(id.toString(), address));
        return new ReportTask(caller.toString(), status, fields.flag("ended"));
    }

    private static String kind(String kind, Caller caller) {
        boolean isBackup = TaskKind.BACKUP.wireName().equals(kind);
        if (!isBackup && !TaskKind.RESTORE.wireName().equals(kind)) {
            throw invalid("The field \"kind\" must be \"backup\" or \"restore\"");
        }
        if ((isBackup ? caller.rights().read() : caller.rights().write()).isEmpty()) {
            throw caller.lacks(isBackup ? Rights.READ : Rights.WRITE, " for any key, so it cannot report a " + kind);
        }
        return kind;
    }

    private static Double done(JsonFields fields) {
        byte[] document = fields.document("done");
        Object found = document == null ? fields.text("done") : PlainJson.value(Buffer.buffer(document));
        if (found == null) {
            return null;
        }
        if (!(found instanceof Number share) || share.doubleValue() < 0 || share.doubleValue() > 1) {
            throw invalid("The field \"done\" must be a number between 0 and 1, or null if the share is unknown");
        }
        return share.doubleValue();
    }

    private static Long amount(JsonFields fields, String name) {
        Long number = fields.number(name);
        if (number != null && number < 0) {
            throw invalid("The field \"" + name + "\" must not be negative, got " + number);
        }
        return number;
    }

    /** Encodes the response, {@code {"maxBytesPerSecond":…}}, with null for no limit. */
    static byte[] limit(OptionalLong bytesPerSecond) {
        return JsonBytes.line(json -> json.writeObjectField(
                "maxBytesPerSecond", bytesPerSecond.isPresent() ? (Long) bytesPerSecond.getAsLong() : null));
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
