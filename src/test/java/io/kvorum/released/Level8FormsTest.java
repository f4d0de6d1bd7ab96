package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.Vote;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.protocol.VoteCodec;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.metadata.PromiseHorizon;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.metadata.SyncMark;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes that level 8 added. Each is read, and written again the same. */
class Level8FormsTest {
    private static final long MILLIS = 1_800_000_000_000L;

    @ParameterizedTest
    @ValueSource(strings = {"promises.json", "promises-copy.json"})
    void the_promise_horizon(String name) throws IOException {
        String line = "{\"millis\":1800000000000,\"checksum\":\"681ef1d1\"}";
        StorageRig rig = StorageRig.start(new FaultyDisk());
        rig.engine.acceptor().inherit(MILLIS, failure -> {});
        rig.runUntilIdle();
        FaultyDisk pinned = FaultyDisk.withFiles(Map.of(name, line.getBytes(UTF_8)));

        assertThat(rig.disk.files().get(name)).asString(UTF_8).isEqualTo(line);
        assertThat(PromiseHorizon.recover(pinned, rig.clock, 0, rig::notice)).isEqualTo(MILLIS);
    }

    @Test
    void the_flags_in_the_response_to_a_read() {
        String lines = "{\"clock\":\"7\",\"restart\":\"\",\"full\":\"\"}\nnull\n";
        Vote state = new Vote.State(Optional.empty(), 7, true, true);
        List<PaxosMessage> read = List.of(new PaxosMessage.Read("0.1", "key"));

        assertThat(VoteCodec.encodeAnswer(List.of(state))).asString(UTF_8).isEqualTo(lines);
        assertThat(VoteCodec.decodeAnswer(Buffer.buffer(lines), read).get(0).result())
                .isEqualTo(state);
    }

    @Test
    void the_copy_of_the_horizon_in_the_sync_mark() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        SyncMark mark = new SyncMark(7, 0, PurgeHorizon.NONE, MILLIS);
        mark.write(disk);

        assertThat(disk.files().get(SyncMark.FILE))
                .asString(UTF_8)
                .contains(",\"commit\":7,\"promisedMillis\":1800000000000,\"checksum\":");
        assertThat(SyncMark.read(disk, notice -> {})).isEqualTo(mark);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"next\":\"7-2\",\"promised\":1800000000000}\n",
                "{\"end\":true,\"records\":0,\"state\":\"whole\",\"promised\":1800000000000}\n",
                "{\"offer\":\"5f3a\",\"records\":9,\"state\":\"whole\",\"inKeyOrder\":true,\"promised\":1800000000000}\n"
            })
    void the_first_response_of_a_transfer(String line) throws MalformedRecordException {
        TransferPage page = TransferCodec.decodePage(line.getBytes(UTF_8));
        Slice slice = new Slice(List.of(), List.of(), page.cursor(), page.total());
        List<byte[]> again = page.offer() == null
                ? TransferCodec.encodePage(slice, page.state(), MILLIS)
                : TransferCodec.encodeOffer(page.offer(), MILLIS);

        assertThat(page.promisedMillis()).isEqualTo(MILLIS);
        assertThat(again).containsExactly(line.getBytes(UTF_8));
    }
}
