package io.kvorum.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.bus.StorageMessages.Wanted;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.FetchCodec;
import io.kvorum.protocol.FetchCodec.FetchItem;
import io.kvorum.protocol.PurgeCodec;
import io.kvorum.protocol.ReplicateCodec;
import io.kvorum.protocol.ReplicateCodec.Batch;
import io.kvorum.replication.Replicas.DigestedRecord;
import io.kvorum.replication.purge.PurgeRequest;
import io.kvorum.replication.purge.PurgeRequest.Tombstone;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Batches that nodes send each other, one item a line, and their results. */
@Tag("medium")
class BatchFuzzTest {
    private static final int MAX = 4;

    private static final int LONGEST = 1 << 20;

    @Test
    void each_line_of_a_batch_is_a_record_or_refused_alone() throws InterruptedException {
        long seed = Fuzz.seed();
        Fuzz.run(seed, new Records(RecordFuzzTest.corpus(seed)));
    }

    @Test
    void a_batch_of_keys_is_taken_just_when_each_line_is_one() throws InterruptedException {
        Fuzz.run(Fuzz.seed(), new Keys());
    }

    @Test
    void tombstones_are_taken_just_when_each_line_is_one() throws InterruptedException {
        Fuzz.run(Fuzz.seed(), new Tombstones());
    }

    @Test
    void a_store_counts_as_done_or_definitely_refused_just_when_the_peer_says_so() throws InterruptedException {
        Fuzz.run(Fuzz.seed(), new StoreResults());
    }

    @Test
    void a_fetch_yields_the_record_of_its_key_or_nothing_just_when_the_peer_says_so() throws InterruptedException {
        long seed = Fuzz.seed();
        Fuzz.run(seed, new FetchResults(RecordFuzzTest.corpus(seed)));
    }

    /** Bodies of some lines, each good or changed. */
    private abstract static class LinesTarget<O> implements Target<byte[], O> {
        private final List<byte[]> corpus;
        private final Changes changes;
        private final Draft draft = new Draft();

        LinesTarget(List<byte[]> corpus) {
            this.corpus = corpus;
            this.changes = new Changes(corpus);
        }

        /** Whether the lines end with checksums. */
        boolean areSealed() {
            return false;
        }

        @Override
        public byte[] input(Dice dice) {
            List<byte[]> lines = new ArrayList<>();
            for (int i = dice.length(MAX + 1); i > 0; i--) {
                boolean changed = dice.oneIn(2);
                lines.add(
                        !changed
                                ? dice.of(corpus)
                                : areSealed()
                                        ? changes.nextLine(dice).bytes()
                                        : changes.next(dice).bytes());
            }
            byte[] body = LineFile.join(lines);
            if (dice.oneIn(8)) {
                draft.set(body);
                ByteChanges.change(draft, dice, corpus);
                body = draft.toBytes();
            }
            return body;
        }

        @Override
        public List<byte[]> hostile() {
            List<byte[]> hostile = new ArrayList<>();
            for (String piece : List.of("\n", "\"\n", "\"a\"\n", "{}\n", "[", "9", "null\n", "{\"ok\":true}\n", " ")) {
                hostile.add(piece.repeat(LONGEST / piece.length()).getBytes(UTF_8));
            }
            return hostile;
        }

        /** All lines, the last one too when it has no newline. */
        static List<byte[]> lines(byte[] body) {
            List<byte[]> lines = new ArrayList<>();
            int from = 0;
            for (int i = 0; i <= body.length; i++) {
                if (i == body.length ? i > from : body[i] == '\n') {
                    lines.add(java.util.Arrays.copyOfRange(body, from, i));
                    from = i + 1;
                }
            }
            return lines;
        }

        @Override
        public boolean isRefusal(Exception thrown) {
            return thrown instanceof KvorumException;
        }

        @Override
        public byte[] bytes(byte[] input) {
            return input;
        }

        @Override
        public long allowance(int length) {
            return 64 * 1024 + 250L * length;
        }
    }

    /** The record in a line, null when there is none. */
    private static Record record(byte[] line) {
        try {
            return RecordCodec.decode(line);
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    private static boolean isKey(String key) {
        return !key.isEmpty() && JsonOracle.isUnicode(key) && key.getBytes(UTF_8).length <= 1024;
    }

    private static final class Records extends LinesTarget<Batch> {
        private final KvorumException merged = new KvorumException(FailureCode.DISK_FULL, "merged");

        Records(List<byte[]> corpus) {
            super(corpus);
        }

        @Override
        boolean areSealed() {
            return true;
        }

        @Override
        public Batch parse(byte[] body) {
            return ReplicateCodec.decodeRequest(body, MAX, Bodies.RULES);
        }

        @Override
        public void accepted(byte[] body, Batch batch) {
            List<byte[]> lines = written(body);
            Verify.that(lines.size() <= MAX, "it has too many lines");
            List<Optional<KvorumException>> results =
                    batch.results(Collections.nCopies(batch.validRecords().size(), Optional.of(merged)));
            Verify.equal(results.size(), lines.size());
            int good = 0;
            for (int i = 0; i < lines.size(); i++) {
                Record record = record(lines.get(i));
                if (record != null && isKey(record.key())) {
                    Verify.that(results.get(i).equals(Optional.of(merged)), "line " + i + " is good");
                    Verify.equal(batch.validRecords().get(good++).line(), lines.get(i));
                } else {
                    Verify.that(!results.get(i).equals(Optional.of(merged)), "line " + i + " is no record");
                }
            }
            Verify.equal(batch.validRecords().size(), good);
            List<byte[]> answers = lines(ReplicateCodec.encodeResponse(results));
            Verify.equal(answers.size(), lines.size());
        }

        @Override
        public void refused(byte[] body, Exception refusal) {
            Verify.that(written(body).size() > MAX, "it has no more lines than it may");
        }

        private static List<byte[]> written(byte[] body) {
            return lines(body).stream().filter(line -> line.length > 0).toList();
        }
    }

    private static final class Keys extends LinesTarget<List<Wanted>> {
        private static final DigestedRecord HELD =
                new DigestedRecord(Record.of("hello", Versioned.empty()), new RecordDigest(1, -1));

        Keys() {
            super(List.of(
                    line("hello", null),
                    line("hello", HELD),
                    line("a/b \"\\\n\0é😀", null),
                    line("k".repeat(1024), null),
                    " \"\\u00e9\\/\" \n".getBytes(UTF_8)));
        }

        private static byte[] line(String key, DigestedRecord held) {
            return FetchCodec.encodeRequest(List.of(new FetchItem(key, held))).getBytes();
        }

        @Override
        public List<Wanted> parse(byte[] body) {
            return FetchCodec.decodeRequest(body, MAX, Bodies.RULES);
        }

        @Override
        public void accepted(byte[] body, List<Wanted> wanted) {
            Verify.equal(wanted, expected(body));
        }

        @Override
        public void refused(byte[] body, Exception refusal) {
            Verify.equal(null, expected(body));
        }

        /** What is wanted, null when the batch must be refused. */
        private static List<Wanted> expected(byte[] body) {
            List<Wanted> wanted = new ArrayList<>();
            String text = JsonOracle.text(body);
            for (String line : text == null ? new String[] {"!"} : text.split("\r\n|\r|\n", -1)) {
                if (line.chars().allMatch(c -> c == ' ' || c == '\t')) {
                    continue;
                }
                JsonNode value = JsonOracle.value(line.getBytes(UTF_8));
                Wanted one = value == null ? null : wanted(value, line);
                if (one == null || !isKey(one.key())) {
                    return null;
                }
                wanted.add(one);
            }
            return wanted.size() > MAX ? null : wanted;
        }

        private static Wanted wanted(JsonNode value, String line) {
            if (value.isTextual()) {
                return new Wanted(value.textValue(), null);
            }
            JsonNode object = JsonOracle.object(line.getBytes(UTF_8), Set.of("key", "digest"));
            boolean whole = object != null
                    && List.of("key", "digest").equals(names(object))
                    && object.get("key").isTextual()
                    && object.get("digest").isTextual()
                    && object.get("digest").textValue().matches("[0-9a-fA-F]{32}");
            if (!whole) {
                return null;
            }
            return new Wanted(
                    object.get("key").textValue(), digest(object.get("digest").textValue()));
        }

        static RecordDigest digest(String digits) {
            return new RecordDigest(
                    Long.parseUnsignedLong(digits.substring(0, 16), 16),
                    Long.parseUnsignedLong(digits.substring(16), 16));
        }

        private static List<String> names(JsonNode object) {
            List<String> names = new ArrayList<>();
            object.fieldNames().forEachRemaining(names::add);
            return names;
        }
    }

    private static final class Tombstones extends LinesTarget<PurgeRequest> {
        Tombstones() {
            super(List.of(line("hello", 0), line("a/b \"\\\n\0é😀", 1_763_846_033_123L), line("k".repeat(1024), -1)));
        }

        private static byte[] line(String key, long millis) {
            Tombstone tombstone = new Tombstone(key, new RecordDigest(1, -1), millis);
            byte[] line = PurgeCodec.encodeRequest(new PurgeRequest(List.of(tombstone), true))
                    .getBytes();
            return java.util.Arrays.copyOf(line, line.length - 1);
        }

        @Override
        public PurgeRequest parse(byte[] body) {
            return PurgeCodec.decodeRequest(body, true, Bodies.RULES);
        }

        @Override
        public void accepted(byte[] body, PurgeRequest request) {
            Verify.equal(request.tombstones(), expected(body));
        }

        @Override
        public void refused(byte[] body, Exception refusal) {
            List<Tombstone> expected = expected(body);
            Verify.that(expected == null || expected.size() > 1_000, "a line is none, or there are too many");
        }

        /** The tombstones, null when a line is none. */
        private static List<Tombstone> expected(byte[] body) {
            List<Tombstone> tombstones = new ArrayList<>();
            for (byte[] line : lines(body)) {
                JsonNode object = JsonOracle.object(line, Set.of("key", "digest", "millis"));
                boolean whole = object != null
                        && object.size() == 3
                        && JsonOracle.areTexts(object, "key", "digest")
                        && isKey(object.get("key").textValue())
                        && object.get("digest").textValue().matches("[0-9a-fA-F]{32}")
                        && object.get("millis").isIntegralNumber()
                        && object.get("millis").canConvertToLong();
                if (!whole) {
                    return null;
                }
                tombstones.add(new Tombstone(
                        object.get("key").textValue(),
                        Keys.digest(object.get("digest").textValue()),
                        object.get("millis").longValue()));
            }
            return tombstones;
        }
    }

    /** What a line tells of a failure. */
    private static FailureCode failureIn(byte[] line) {
        JsonNode result = JsonOracle.object(line, Set.of("ok", "code", "detail"));
        boolean plain = result != null
                && new String(line, UTF_8).startsWith("{\"ok\":false")
                && JsonOracle.areTexts(result, "code", "detail")
                && result.path("ok").isBoolean()
                && !result.path("ok").booleanValue();
        String code = plain ? JsonOracle.text(result, "code") : null;
        for (FailureCode candidate : FailureCode.values()) {
            if (candidate.code().equals(code)) {
                return candidate;
            }
        }
        return FailureCode.OUTCOME_UNKNOWN;
    }

    private static void assertFailed(Future<?> result, FailureCode code) {
        Verify.that(result.failed(), "it is no success");
        Verify.equal(((KvorumException) result.cause()).code(), code);
    }

    private static final class StoreResults extends LinesTarget<List<Future<Void>>> {
        StoreResults() {
            super(Nasty.utf8(
                    "{\"ok\":true}",
                    "{\"ok\":true}",
                    "{\"ok\":false,\"code\":\"clock_skew\",\"detail\":\"late\"}",
                    "{\"ok\":false,\"code\":\"not_ready\"}",
                    "{\"ok\":false,\"code\":\"of_tomorrow\",\"detail\":\"\"}"));
        }

        private static int expected(byte[] body) {
            return body.length % (MAX + 1);
        }

        @Override
        public List<Future<Void>> parse(byte[] body) {
            return ReplicateCodec.decodeResponse(Buffer.buffer(body), expected(body));
        }

        @Override
        public void accepted(byte[] body, List<Future<Void>> results) {
            List<byte[]> lines = lines(body);
            Verify.equal(lines.size(), expected(body));
            for (int i = 0; i < lines.size(); i++) {
                if (new String(lines.get(i), UTF_8).equals("{\"ok\":true}")) {
                    Verify.that(results.get(i).succeeded(), "line " + i + " is a success");
                } else {
                    assertFailed(results.get(i), failureIn(lines.get(i)));
                }
            }
        }

        @Override
        public void refused(byte[] body, Exception refusal) {
            Verify.that(lines(body).size() != expected(body), "it has a line for each item");
        }
    }

    private static final class FetchResults extends LinesTarget<List<Future<Record>>> {
        private final List<String> keys;
        /** The first key is one that the asker holds something of. */
        private final Map<String, DigestedRecord> held;

        FetchResults(List<byte[]> records) {
            super(corpus(records));
            keys = records.subList(0, MAX).stream()
                    .map(line -> record(line).key())
                    .toList();
            held = Map.of(keys.get(0), new DigestedRecord(record(records.get(0)), new RecordDigest(1, -1)));
        }

        private static List<byte[]> corpus(List<byte[]> records) {
            List<byte[]> corpus = new ArrayList<>(records.subList(0, MAX));
            corpus.addAll(Nasty.utf8(
                    "{\"same\":true}",
                    "null",
                    "null",
                    "{\"ok\":false,\"code\":\"not_ready\",\"detail\":\"receiving\"}"));
            return corpus;
        }

        private List<String> expected(byte[] body) {
            return keys.subList(0, body.length % (MAX + 1));
        }

        @Override
        public List<Future<Record>> parse(byte[] body) {
            List<FetchItem> asked = expected(body).stream()
                    .map(key -> new FetchItem(key, held.get(key)))
                    .toList();
            return FetchCodec.decodeResponse(Buffer.buffer(body), asked);
        }

        @Override
        public void accepted(byte[] body, List<Future<Record>> results) {
            List<byte[]> lines = lines(body);
            Verify.equal(lines.size(), expected(body).size());
            for (int i = 0; i < lines.size(); i++) {
                Record record = record(lines.get(i));
                DigestedRecord known = held.get(keys.get(i));
                if (known != null && new String(lines.get(i), UTF_8).equals("{\"same\":true}")) {
                    Verify.equal(results.get(i).result(), known.record());
                } else if (new String(lines.get(i), UTF_8).equals("null")) {
                    Verify.that(
                            results.get(i).succeeded() && results.get(i).result() == null, "line " + i + " is null");
                } else if (record != null && record.key().equals(keys.get(i))) {
                    Verify.equal(results.get(i).result(), record);
                } else {
                    Verify.that(results.get(i).failed(), "line " + i + " is no answer for this key");
                }
            }
        }

        @Override
        public void refused(byte[] body, Exception refusal) {
            Verify.that(lines(body).size() != expected(body).size(), "it has a line for each key");
        }
    }
}
