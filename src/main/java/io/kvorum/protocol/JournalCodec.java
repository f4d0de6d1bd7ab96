package io.kvorum.protocol;

import io.kvorum.replication.watch.JournalMessages.Answer;
import io.kvorum.replication.watch.JournalMessages.Detail;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.replication.watch.JournalMessages.Poll;
import io.kvorum.replication.watch.JournalMessages.Polled;
import io.kvorum.replication.watch.JournalMessages.Position;
import io.kvorum.replication.watch.JournalMessages.Renewed;
import io.kvorum.replication.watch.JournalMessages.Replay;
import io.kvorum.replication.watch.JournalMessages.Replayed;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.replication.watch.JournalMessages.Subscribe;
import io.kvorum.replication.watch.JournalMessages.Subscribed;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.replication.watch.JournalMessages.Swept;
import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.RecordDigest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The wire format of {@link io.kvorum.replication.watch.JournalMessages}: an object with a field for each component that is not null.
 * Other versions may add fields, so readers ignore unknown ones. They throw {@link IllegalArgumentException} for a missing or mistyped one.
 *
 * <p>An object mapper could derive all this, but loading it would stall every member's event loop at the first watch.
 */
final class JournalCodec {
    private JournalCodec() {}

    static JsonObject json(Request request) {
        if (request instanceof Subscribe subscribe) {
            return JsonObject.of("node", subscribe.node())
                    .put(
                            "filters",
                            subscribe.filters().stream().map(JournalCodec::json).toList())
                    .put("nowMillis", subscribe.nowMillis());
        }
        if (request instanceof Poll poll) {
            return JsonObject.of(
                    "node",
                    poll.node(),
                    "journal",
                    poll.journal(),
                    "after",
                    poll.after(),
                    "waitMillis",
                    poll.waitMillis());
        }
        if (request instanceof Sweep sweep) {
            JsonObject json = withOptional(JsonObject.of("prefix", sweep.prefix()), "after", sweep.after());
            return withOptional(
                            json,
                            "detail",
                            sweep.detail() == Detail.FINGERPRINTS
                                    ? null
                                    : sweep.detail().name())
                    .put("nowMillis", sweep.nowMillis());
        }
        Replay replay = (Replay) request;
        return JsonObject.of("filter", json(replay.filter()))
                .put("since", replay.since().stream().map(JournalCodec::json).toList())
                .put("endedAfterMillis", replay.endedAfterMillis())
                .put("nowMillis", replay.nowMillis());
    }

    static JsonObject json(Reply reply) {
        return withOptional(JsonObject.of("journal", reply.journal()), "held", reply.held())
                .put("answer", json(reply.answer()));
    }

    private static JsonObject json(Answer answer) {
        if (answer instanceof Subscribed subscribed) {
            return JsonObject.of("position", subscribed.position(), "lastChange", subscribed.lastChange())
                    .put(
                            "subscriptions",
                            subscribed.subscriptions().stream()
                                    .map(JournalCodec::json)
                                    .toList());
        }
        if (answer instanceof Polled polled) {
            JsonObject json = json(polled.notices(), polled.position())
                    .put("next", polled.next())
                    .put("droppedUpTo", polled.droppedUpTo());
            return polled.listSteps() == 0 ? json : json.put("listSteps", polled.listSteps());
        }
        if (answer instanceof Swept swept) {
            // Only a caller that has asked for detail gets digests, and it can read the packed form.
            JsonObject json = swept.notices().stream().anyMatch(notice -> notice.digest() != null)
                    ? JsonObject.of("packed", PackedNotices.encode(swept.notices()), "position", swept.position())
                    : json(swept.notices(), swept.position());
            return withOptional(json, "upTo", swept.upTo());
        }
        Replayed replayed = (Replayed) answer;
        return JsonObject.of("whole", replayed.whole(), "keys", replayed.keys());
    }

    private static JsonObject json(List<Notice> notices, long position) {
        return JsonObject.of("notices", notices.stream().map(JournalCodec::json).toList(), "position", position);
    }

    private static JsonObject json(Notice notice) {
        JsonObject json = JsonObject.of("key", notice.key(), "fingerprint", notice.fingerprint());
        RecordDigest digest = notice.digest();
        if (digest == null) {
            return json;
        }
        JsonObject bits = JsonObject.of("high", digest.high(), "low", digest.low());
        // The digest of a reserved record has its own name, because it counts only by the rules of Paxos.
        return notice.isReserved()
                ? json.put("vote", bits.put("voterList", notice.voterList()))
                : json.put("digest", bits);
    }

    private static JsonObject json(KeyFilter filter) {
        return JsonObject.of("prefix", filter.prefix(), "exact", filter.exact());
    }

    private static JsonObject json(Position position) {
        return JsonObject.of("journal", position.journal(), "position", position.position());
    }

    private static JsonObject json(Renewed renewed) {
        return JsonObject.of("since", renewed.since(), "fingerprint", renewed.fingerprint());
    }

    private static JsonObject withOptional(JsonObject json, String name, String textOrNull) {
        return textOrNull == null ? json : json.put(name, textOrNull);
    }

    static Subscribe subscribe(JsonObject json) {
        return new Subscribe(
                field(json, "node", String.class),
                list(json, "filters", JsonObject.class, JournalCodec::filter),
                number(json, "nowMillis"));
    }

    static Poll poll(JsonObject json) {
        return new Poll(
                field(json, "node", String.class),
                number(json, "journal"),
                number(json, "after"),
                number(json, "waitMillis"));
    }

    static Sweep sweep(JsonObject json) {
        String detail = optional(json, "detail", String.class);
        return new Sweep(
                field(json, "prefix", String.class),
                optional(json, "after", String.class),
                number(json, "nowMillis"),
                detail == null ? Detail.FINGERPRINTS : Detail.valueOf(detail));
    }

    static Replay replay(JsonObject json) {
        return new Replay(
                filter(field(json, "filter", JsonObject.class)),
                list(
                        json,
                        "since",
                        JsonObject.class,
                        at -> new Position(number(at, "journal"), number(at, "position"))),
                number(json, "endedAfterMillis"),
                number(json, "nowMillis"));
    }

    static Reply reply(JsonObject json, Function<JsonObject, Answer> answer) {
        String held = optional(json, "held", String.class);
        if (held != null) {
            KeyRanges.parse(held);
        }
        return new Reply(number(json, "journal"), held, answer.apply(field(json, "answer", JsonObject.class)));
    }

    static Subscribed subscribed(JsonObject json) {
        return new Subscribed(
                number(json, "position"),
                number(json, "lastChange"),
                list(
                        json,
                        "subscriptions",
                        JsonObject.class,
                        one -> new Renewed(number(one, "since"), number(one, "fingerprint"))));
    }

    static Polled polled(JsonObject json) {
        return new Polled(
                notices(json),
                number(json, "position"),
                number(json, "next"),
                number(json, "droppedUpTo"),
                json.containsKey("listSteps") ? number(json, "listSteps") : 0);
    }

    static Swept swept(JsonObject json) {
        String packed = optional(json, "packed", String.class);
        return new Swept(
                packed == null ? notices(json) : PackedNotices.decode(packed),
                number(json, "position"),
                optional(json, "upTo", String.class));
    }

    static Replayed replayed(JsonObject json) {
        return new Replayed(field(json, "whole", Boolean.class), list(json, "keys", String.class, Function.identity()));
    }

    private static List<Notice> notices(JsonObject json) {
        return list(json, "notices", JsonObject.class, notice -> {
            JsonObject vote = optional(notice, "vote", JsonObject.class);
            JsonObject digest = vote == null ? optional(notice, "digest", JsonObject.class) : vote;
            return new Notice(
                    field(notice, "key", String.class),
                    number(notice, "fingerprint"),
                    digest == null ? null : new RecordDigest(number(digest, "high"), number(digest, "low")),
                    vote != null,
                    vote == null ? null : field(vote, "voterList", String.class),
                    null);
        });
    }

    private static KeyFilter filter(JsonObject json) {
        return new KeyFilter(field(json, "prefix", String.class), field(json, "exact", Boolean.class));
    }

    private static <E, T> List<T> list(JsonObject json, String name, Class<E> type, Function<E, T> reader) {
        List<T> items = new ArrayList<>();
        for (Object item : field(json, name, JsonArray.class)) {
            items.add(reader.apply(checked(item, name, type)));
        }
        return items;
    }

    private static long number(JsonObject json, String name) {
        Object value = json.getValue(name);
        return value instanceof Integer small ? small.longValue() : checked(value, name, Long.class);
    }

    private static <T> T optional(JsonObject json, String name, Class<T> type) {
        Object value = json.getValue(name);
        return value == null ? null : checked(value, name, type);
    }

    private static <T> T field(JsonObject json, String name, Class<T> type) {
        return checked(json.getValue(name), name, type);
    }

    private static <T> T checked(Object value, String name, Class<T> type) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException("the \"" + name + "\" field is missing or has the wrong type");
        }
        return type.cast(value);
    }
}
