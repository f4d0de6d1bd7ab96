package io.kvorum.fuzz;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.protocol.KeysCodec;
import io.kvorum.replication.KeysRequest;
import io.kvorum.request.Directory;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.testing.ListingOracle;
import io.kvorum.testing.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One member's question to another for a directory, from the wire to the key index. */
@Tag("medium")
class DirectoryFuzzTest {
    /** Characters of each length in UTF-8, with the first and the last of all. */
    private static final List<String> LETTERS = List.of("\0", "/", "\u00ff", "\uffff", "\udbff\udfff");

    @Test
    void a_node_lists_one_key_for_each_entry_that_a_slow_reading_of_all_keys_finds() throws InterruptedException {
        Fuzz.run(Fuzz.seed(), new Question());
    }

    private static final class Question implements Target<KeysRequest, List<String>> {
        private final MemoryStore store =
                new MemoryStore(1, StorageRig.settings().memory());
        private final List<String> keys = new ArrayList<>();

        Question() {
            addKeys("", 3);
            keys.forEach(key -> store.put(Versions.first(key, "a", 1, "value")));
            // Builds the index, which no question is to be charged for.
            finish(store.list("", null, 1, 1, 0));
        }

        private void addKeys(String start, int more) {
            for (String letter : LETTERS) {
                keys.add(start + letter);
                if (more > 1) {
                    addKeys(start + letter, more - 1);
                }
            }
        }

        private static ListedPage finish(Supplier<ListedPage> list) {
            ListedPage page = list.get();
            while (page == null) {
                page = list.get();
            }
            return page;
        }

        @Override
        public KeysRequest input(Dice dice) {
            Directory directory = new Directory(text(dice), dice.oneIn(2) ? dice.of(LETTERS) : text(dice));
            String readable = directory.prefix() + (dice.oneIn(4) ? text(dice) : "");
            String after = dice.oneIn(2) ? null : directory.prefix() + text(dice);
            return new KeysRequest(readable, after, dice.oneIn(2) ? 1 : 1_000, 1 << 20, directory);
        }

        private static String text(Dice dice) {
            return (dice.oneIn(2) ? "" : dice.of(LETTERS)) + (dice.oneIn(2) ? "" : dice.of(LETTERS));
        }

        @Override
        public List<String> parse(KeysRequest sent) {
            KeysRequest asked = KeysCodec.decodeRequest(bytes(sent));
            List<String> listed = new ArrayList<>();
            String after = asked.after();
            do {
                ListedPage page = finish(
                        store.list(asked.prefix(), asked.directory(), after, asked.maxKeys(), asked.maxBytes(), 0));
                page.keys().forEach(key -> listed.add(key.key()));
                after = page.upTo();
            } while (after != null && listed.size() <= keys.size());
            return listed;
        }

        @Override
        public boolean isRefusal(Exception thrown) {
            return thrown instanceof KvorumException known && known.code() == FailureCode.INVALID_REQUEST;
        }

        @Override
        public void accepted(KeysRequest sent, List<String> listed) {
            String prefix = sent.directory().prefix();
            String delimiter = sent.directory().delimiter();
            Verify.that(!delimiter.isEmpty(), "it has a delimiter");
            List<String> readable =
                    keys.stream().filter(key -> key.startsWith(sent.prefix())).toList();
            Verify.equal(
                    listed.stream()
                            .map(key -> ListingOracle.nameOf(key, prefix, delimiter))
                            .toList(),
                    ListingOracle.names(readable, prefix, delimiter, sent.after()));
        }

        @Override
        public void refused(KeysRequest sent, Exception refusal) {
            Verify.equal(sent.directory().delimiter(), "");
        }

        @Override
        public byte[] bytes(KeysRequest sent) {
            return KeysCodec.encodeRequest(sent);
        }

        @Override
        public long allowance(int length) {
            return 1 << 20;
        }
    }
}
