package io.kvorum.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.CoordinatorMessages.AskJournal;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.PeerCallHandler.ViaBus;
import io.kvorum.replication.watch.JournalMessages.Detail;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.replication.watch.JournalMessages.Poll;
import io.kvorum.replication.watch.JournalMessages.Polled;
import io.kvorum.replication.watch.JournalMessages.Position;
import io.kvorum.replication.watch.JournalMessages.Replay;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Request;
import io.kvorum.replication.watch.JournalMessages.Subscribe;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.replication.watch.JournalMessages.Swept;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchCallsTest {
    private static final KeyFilter FILTER = new KeyFilter("a\"\n\u0000😀/", false);
    private static final List<Request> REQUESTS = List.of(
            new Subscribe("node1", List.of(FILTER), 5),
            new Poll("node1", 7, 8, 250),
            new Sweep(FILTER.prefix(), null, 5, Detail.RECORDS),
            new Replay(FILTER, List.of(new Position(7, 8)), 4, 5));

    private static Request read(Request like, byte[] body) {
        return ((AskJournal)
                        ((ViaBus<?>) WatchCalls.of(like).handler()).reader().read(body, null, 0))
                .request();
    }

    private static Reply swept(String body) throws MalformedRecordException {
        return WatchCalls.SWEEP.response().read(null, Buffer.buffer(body.replace('\'', '"')));
    }

    @Test
    void requests_are_read_back() {
        for (Request request : REQUESTS) {
            assertThat(read(
                            request,
                            WatchCalls.of(request).request().apply(request).getBytes()))
                    .isEqualTo(request);
        }
    }

    @Test
    void damaged_requests_are_invalid() {
        for (Request request : REQUESTS) {
            String whole = WatchCalls.of(request).request().apply(request).toString();
            List<String> bodies = List.of(
                    "",
                    "null",
                    "[]",
                    "{}",
                    whole + "{}",
                    whole.substring(0, whole.length() - 1),
                    whole.replaceAll(":\\d+}$", ":null}"));
            for (String body : bodies) {
                assertThatThrownBy(() -> read(request, body.getBytes(StandardCharsets.UTF_8)), "the body %s", body)
                        .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                                .isEqualTo(FailureCode.INVALID_REQUEST));
            }
        }
    }

    @Test
    void answer_of_a_later_version_is_read_as_far_as_it_is_known() throws MalformedRecordException {
        assertThat(
                        swept(
                                "{'journal':7,'new':1,'answer':{'notices':[{'key':'k','fingerprint':-1,'new':[]}],'position':3}}"))
                .isEqualTo(new Reply(7, null, new Swept(List.of(new Notice("k", -1)), 3, null)));
    }

    @Test
    void notice_may_have_a_digest() throws MalformedRecordException {
        assertThat(
                        swept(
                                "{'journal':7,'answer':{'notices':[{'key':'k','fingerprint':1,'digest':{'high':2,'low':-3}}],'position':3}}"))
                .isEqualTo(
                        new Reply(7, null, new Swept(List.of(new Notice("k", 1, new RecordDigest(2, -3))), 3, null)));
    }

    @Test
    void digest_of_a_reserved_record_is_hidden_from_older_builds() throws MalformedRecordException {
        Notice vote = new Notice("k", 1, new RecordDigest(2, -3), true, "1.a", null);
        Reply reply = new Reply(7, null, new Polled(List.of(vote), 3, 3, 0, 5));
        String sent = JournalCodec.json(reply).encode();

        assertThat(sent).doesNotContain("digest");
        assertThat(WatchCalls.POLL.response().read(null, Buffer.buffer(sent))).isEqualTo(reply);
    }

    @Test
    void sweep_has_digests_votes_and_the_records_of_their_own_keys() throws MalformedRecordException {
        Record record = Record.of("k", Versioned.empty().promising(HybridTimestamp.ofMillis(5)));
        RecordDigest digest = new RecordDigest(2, -3);
        List<Notice> notices = List.of(
                new Notice(FILTER.prefix(), -1),
                new Notice("b", 1, digest),
                new Notice("k", 1, digest, true, "1.a", record));
        Reply reply = new Reply(7, null, new Swept(notices, 3, "k"));
        assertThat(swept(JournalCodec.json(reply).encode())).isEqualTo(reply);

        String foreign = PackedNotices.encode(List.of(new Notice("other", 1, digest, false, null, record)));
        assertThatThrownBy(() -> PackedNotices.decode(foreign)).hasMessageContaining("another key");
    }

    @Test
    void damaged_answers_are_malformed() {
        for (String body : List.of(
                "",
                "null",
                "{'journal':7}",
                "{'journal':7,'answer':{'position':3}}",
                "{'journal':7,'answer':{'notices':[null],'position':3}}",
                "{'journal':7,'answer':{'notices':[{'key':'k'}],'position':3}}",
                "{'journal':7,'answer':{'notices':[{'key':'k','fingerprint':1,'digest':{}}],'position':3}}",
                "{'journal':7,'answer':{'packed':'?','position':3}}",
                "{'journal':7,'answer':{'packed':'AAFr','position':3}}",
                // A record of negative length, and one that is "{}".
                "{'journal':7,'answer':{'packed':'AAFrAAAAAAAAAAEE/////w==','position':3}}",
                "{'journal':7,'answer':{'packed':'AAFrAAAAAAAAAAEEAAAAAnt9','position':3}}",
                "{'journal':7,'held':'9-3','answer':{'notices':[],'position':3}}")) {
            assertThatThrownBy(() -> swept(body), "the body %s", body).isInstanceOf(MalformedRecordException.class);
        }
    }
}
