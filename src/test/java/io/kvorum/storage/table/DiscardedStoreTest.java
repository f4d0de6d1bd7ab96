package io.kvorum.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Versions;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

/** A store that is still referenced after its node has stopped. */
class DiscardedStoreTest {
    private final MemoryStore store = new MemoryStore(1, new MemorySettings(1 << 28, 0, 0));

    @Test
    void discarded_store_frees_its_slabs_and_gives_no_snapshot() {
        store.put(Versions.first("k", "node1@a", 1, "v"));
        WeakReference<byte[]> slab = new WeakReference<>(store.packed().next().bytes());

        store.discard();

        await().until(() -> {
            System.gc();
            return slab.get() == null;
        });
        assertThat(store.liveKeys()).as("what a late scrape reads").isOne();
        assertThatThrownBy(store::packed).hasMessageContaining("discarded");
    }
}
