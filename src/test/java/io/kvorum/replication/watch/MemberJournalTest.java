package io.kvorum.replication.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.watch.JournalMessages.Detail;
import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.replication.watch.JournalMessages.Reply;
import io.kvorum.replication.watch.JournalMessages.Sweep;
import io.kvorum.replication.watch.JournalMessages.Swept;
import io.kvorum.storage.StorageRig;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.Attribute;
import io.kvorum.version.Attributes;
import io.kvorum.version.Value;
import io.kvorum.version.Window;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberJournalTest {
    private final StorageRig rig = StorageRig.start(new FaultyDisk());
    private final MemberJournal journal = new MemberJournal(rig.engine, rig.ports, 1_024);

    private Swept sweep(String afterOrNull) {
        Sweep request = new Sweep("", afterOrNull, rig.clock.wallMillis(), Detail.RECORDS);
        Future<Reply> reply = journal.answer(request, 0, 1 << 20);
        for (int step = 0; step < 100 && !reply.isComplete(); step++) {
            rig.clock.advanceMillis(1);
            rig.runUntilIdle();
        }
        assertThat(reply.cause()).isNull();
        return (Swept) reply.result().answer();
    }

    @Test
    void page_of_small_values_ends_early_if_their_receipts_are_large() {
        List<String> keys = IntStream.range(100, 180).mapToObj(i -> "k" + i).toList();
        Attributes receipts = Attributes.NONE.with(Attribute.RECEIPTS, "A".repeat(60_000));
        for (String key : keys) {
            rig.engine.appender().write(key, Value.text("1"), null, receipts, null, Window.ANY);
            rig.runUntilIdle();
        }

        Swept first = sweep(null);
        assertThat(first.notices().size()).isLessThan(keys.size());
        Swept second = sweep(first.upTo());
        assertThat(second.upTo()).isNull();
        assertThat(Stream.concat(first.notices().stream(), second.notices().stream())
                        .filter(notice -> notice.record() != null)
                        .map(Notice::key))
                .containsExactlyElementsOf(keys);
    }
}
