package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.HeardEvents;
import io.kvorum.client.KvClient;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.replication.watch.JournalMessages.Position;
import io.kvorum.replication.watch.WatchId;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.testing.EventSource;
import io.kvorum.testing.OneNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The id of a prefix grows with the members, and must still fit the default limits of a request. */
class LongWatchIdNodesTest {
    /** Nearly as long as a key may be, and every byte of it needs escaping. */
    private static final String PREFIX = "ü".repeat(511);

    @TempDir
    private static Path directory;

    @RegisterExtension
    private static final OneNode NODE = new OneNode(() -> directory);

    private static String withJournalsOf99More(String text) {
        KeyFilter filter = new KeyFilter(PREFIX, false);
        WatchId id = WatchId.decode(text, filter);
        List<Position> positions = new ArrayList<>(id.positions());
        LongStream.rangeClosed(1, 99).forEach(i -> positions.add(0, new Position(2 * i, WatchId.NUMBER_MASK)));
        return new WatchId(positions, id.endsMillis(), id.clockMillis()).encode(filter);
    }

    @Test
    void id_of_100_members_resumes_the_longest_prefix_from_the_url_and_from_the_header() {
        KvClient client = NODE.client();
        int port = Integer.parseInt(NODE.address().substring(NODE.address().lastIndexOf(':') + 1));
        String watch = "/kv?watch=true&prefix=" + URLEncoder.encode(PREFIX, StandardCharsets.UTF_8);
        String id;
        try (EventSource stream = new EventSource(port, watch)) {
            id = withJournalsOf99More(stream.next("synced").id());
        }
        await(client.put(PREFIX + "a", "missed"));
        assertThat(id).hasSize(1_623);

        try (EventSource stream = new EventSource(port, watch + "&since=" + id)) {
            assertThat(stream.next().data().getString("key")).isEqualTo(PREFIX + "a");
        }
        WatchEvent first =
                new HeardEvents(client.watch(WatchOptions.ofPrefix(PREFIX).since(id))).next();
        assertThat(first.key()).isEqualTo(PREFIX + "a");
    }
}
