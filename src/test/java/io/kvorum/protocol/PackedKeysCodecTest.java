package io.kvorum.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.replication.KeysResponse;
import io.kvorum.request.ListedValue;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RingMembers;
import io.kvorum.storage.table.ListedKey;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PackedKeysCodecTest {
    private static final ListedValue PLAIN = new ListedValue(HybridTimestamp.ofMillis(2), 0, null, Expiry.NEVER_MILLIS);
    private static final ListedValue TYPED = new ListedValue(HybridTimestamp.ofMillis(1), 7, "image/png", 9);
    private static final KeysResponse HELD = new KeysResponse(
            new ListedPage(
                    List.of(new ListedKey("a\n", -1, List.of(PLAIN)), new ListedKey("€🙂", 5, List.of(PLAIN, TYPED))),
                    "🙂"),
            new RingMembers(List.of("node1")),
            KeyRanges.parse("0-17"));

    @Test
    void what_was_written_is_read() throws MalformedRecordException {
        assertThat(PackedKeysCodec.decode(PackedKeysCodec.encode(HELD))).isEqualTo(HELD);
    }

    @Test
    void a_response_that_ends_early_is_refused_wherever_it_ends() {
        byte[] whole = PackedKeysCodec.encode(HELD);
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> PackedKeysCodec.decode(part)).isInstanceOf(MalformedRecordException.class);
        }
    }
}
