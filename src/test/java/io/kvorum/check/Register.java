package io.kvorum.check;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The history of one key that has to be linearizable. A call is noted before it is sent, its answer after it came. Thread-safe. */
public final class Register {
    static final int MAX_CALLS = 100;
    /** A client makes five attempts. */
    static final int MAX_EARLIER_ATTEMPTS = 4;
    /** Less than a window, because a clock can jump ahead. */
    private static final long SOONEST_REPEAT_NANOS = 50_000_000;

    private final String key;
    private final LongSupplier nanos;
    private final long slackMillis;
    private final List<Call> calls = new ArrayList<>();
    /** Definite answers, in the order in which they came. */
    private final List<RegisterResult> heard = new ArrayList<>();

    private int underWay;
    private long purgedNanos = Long.MIN_VALUE;

    /**
     * @param nanos the one clock of all clients
     * @param slackMillis so much sooner or later a value may end, because the clocks of nodes are wrong
     */
    Register(String key, LongSupplier nanos, long slackMillis) {
        this.key = key;
        this.nanos = nanos;
        this.slackMillis = slackMillis;
    }

    /** One request. Its outcome is unknown until it is answered. */
    public final class Call {
        private final RegisterOperation asked;
        private final long began = nanos.getAsLong();
        private long ended;
        private boolean repeatable;
        private boolean mayApplyAgain;
        private RegisterResult told = RegisterResult.UNKNOWN;

        private Call(RegisterOperation asked) {
            this.asked = asked;
        }

        public Register register() {
            return Register.this;
        }

        public RegisterOperation asked() {
            return asked;
        }

        /** To be called before the call is sent. Each attempt of a plain write can apply, unless the key is reserved. */
        public void mayBeRepeated() {
            synchronized (Register.this) {
                repeatable = asked.isPlainWrite();
                mayApplyAgain = repeatable && !isReservedSince(purgedNanos);
            }
        }

        /** The call, and the earlier attempts that it lasted long enough to have had. */
        private Stream<JsonObject> attempts(int maxEarlier) {
            long earlier = mayApplyAgain && ended > began ? (ended - began) / SOONEST_REPEAT_NANOS : 0;
            return Stream.concat(
                    Stream.of(toJson()), Stream.generate(this::earlierAttempt).limit(Math.min(earlier, maxEarlier)));
        }

        private JsonObject earlierAttempt() {
            return toJson().put("outcome", RegisterResult.Outcome.UNKNOWN.name())
                    .putNull("etag");
        }

        private boolean isTake() {
            return asked.verb() == RegisterOperation.Verb.TAKE && told.isWritten();
        }

        /** To be called once. */
        public void answered(RegisterResult answer) {
            synchronized (Register.this) {
                underWay--;
                ended = nanos.getAsLong();
                told = answer;
                if (answer.isDefinite()) {
                    heard.add(answer);
                } else if (asked.isRead() || answer.equals(RegisterResult.NOTHING)) {
                    calls.remove(this);
                }
            }
        }

        /** Last-write-wins drops a plain write at once if an earlier one has a later timestamp. */
        private boolean mayLoseTo(Call other) {
            return told.byClock()
                    && other != this
                    && other.asked.isPlainWrite()
                    && other.began <= ended
                    && (!other.told.isWritten() || other.told.timestamp().compareTo(told.timestamp()) >= 0);
        }

        private JsonObject toJson() {
            RegisterResult.Outcome judged =
                    calls.stream().anyMatch(this::mayLoseTo) ? RegisterResult.Outcome.UNKNOWN : told.outcome();
            JsonObject json = new JsonObject()
                    .put("began", began)
                    .put("ended", ended)
                    .put("outcome", judged.name())
                    .put("value", asked.value() == null ? told.value() : asked.value())
                    .put("etag", told.etag())
                    .put("ifAbsent", asked.ifAbsent())
                    .put("ifMatch", asked.ifMatch())
                    .put("keepsValue", asked.verb() == RegisterOperation.Verb.PATCH)
                    .put("keepsTTL", asked.verb() == RegisterOperation.Verb.KEEP)
                    .put("takes", asked.verb() == RegisterOperation.Verb.TAKE);
            if (asked.verb() == RegisterOperation.Verb.ADD) {
                json.put("add", asked.amount()).put("max", asked.max());
            }
            if (asked.ttlMillis() > 0) {
                json.put("ttl", asked.ttlMillis() * 1_000_000).put("slack", slackMillis * 1_000_000);
            }
            return json;
        }
    }

    public String key() {
        return key;
    }

    public synchronized Call begin(RegisterOperation asked) {
        Call call = new Call(asked);
        calls.add(call);
        underWay++;
        return call;
    }

    /** Whether a conditional write has succeeded, so that a majority of the replicas has a promise until the key is purged. */
    public synchronized boolean isReserved() {
        return isReservedSince(Long.MIN_VALUE);
    }

    private boolean isReservedSince(long sinceNanos) {
        return calls.stream()
                .anyMatch(call -> call.began > sinceNanos && call.asked.isConditional() && call.told.isWritten());
    }

    /** A replica drops the key with its promise, so plain writes need no rounds until the next conditional write. */
    public synchronized void purged() {
        purgedNanos = nanos.getAsLong();
        for (Call call : calls) {
            call.mayApplyAgain |= call.repeatable && call.ended == 0;
        }
    }

    synchronized int size() {
        return calls.size();
    }

    synchronized int underWay() {
        return underWay;
    }

    synchronized int definite() {
        return heard.size();
    }

    /** The definite answer that came so many before the last one. */
    synchronized RegisterResult heard(int ago) {
        return ago < heard.size() ? heard.get(heard.size() - 1 - ago) : RegisterResult.ABSENT;
    }

    /** The calls as the checker reads them. A read that is still under way tells nothing. */
    synchronized List<JsonObject> toJson(int maxEarlierAttempts) {
        return calls.stream()
                .filter(call -> !call.asked.isRead() || call.told.isDefinite())
                .flatMap(call -> call.attempts(maxEarlierAttempts))
                .toList();
    }

    /** Porcupine lets a repeated plain write apply again, so this checks that it does not do so after a take or a conditional write. */
    synchronized void requireNothingBroughtBack() {
        for (Call put : calls) {
            String value = put.asked.value();
            if (!put.mayApplyAgain || value == null) {
                continue;
            }
            List<Call> showing = calls.stream()
                    .filter(call -> value.equals(call.told.value()))
                    .toList();
            for (Call removal : calls) {
                boolean removes = showing.stream()
                        .anyMatch(shown -> shown == removal ? removal.isTake() : replaces(removal, shown));
                if (removes && showing.stream().anyMatch(shown -> shown.began > removal.ended)) {
                    throw new Violation(
                            Violation.Promise.NO_WRITE_DONE_TWICE,
                            key + " shows " + value + " again after " + removal.asked);
                }
            }
        }
    }

    private static boolean replaces(Call write, Call shown) {
        return write.told.isWritten()
                && write.asked.verb() != RegisterOperation.Verb.PATCH
                && write.asked.ifMatch() != null
                && write.asked.ifMatch().equals(shown.told.etag());
    }
}
