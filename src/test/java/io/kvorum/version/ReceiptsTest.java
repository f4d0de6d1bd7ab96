package io.kvorum.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiptsTest {
    private static final int LARGEST_DRAWN = 20_000;
    private static final long NOW = 1_763_846_033_123L;
    private static final Dot DOT = new Dot("node1@36de369d631f8723", 7);
    private static final Versioned WRITTEN =
            Versioned.empty().afterRound(at(0), new Sibling(DOT, at(0), Value.text("v")));

    private final Receipts receipts = Receipts.of(Versioned.empty(), 0);

    private static HybridTimestamp at(long millis) {
        return HybridTimestamp.ofMillis(NOW + millis);
    }

    private static Receipt receipt(Dot dot, Value value) {
        return new Receipt(42, true, at(0), dot, Expiry.NEVER_MILLIS, value);
    }

    private static String text(Versioned state) {
        return state.last().attributes().text(Attribute.RECEIPTS);
    }

    @Test
    void receipts_of_a_record_at_or_below_the_promise_floor_are_ignored() {
        receipts.put(1, at(0), receipt(DOT, null));
        Versioned state = receipts.attachTo(WRITTEN, 0);

        assertThat(Receipts.of(state, NOW - 1).get(1, at(0))).isNotNull();
        assertThat(Receipts.of(state, NOW).get(1, at(0))).isNull();
        assertThat(Receipts.of(state, NOW).mayHaveForgotten(1, at(0))).isTrue();
    }

    @Test
    void every_write_keeps_its_receipt_or_counts_as_forgotten_within_the_limits() {
        Seeds.forEach(3, (random, number) -> {
            int clients = List.of(1, 20, 2_000).get(number % 3);
            Map<WriteId, Receipt> issued = new HashMap<>();
            Versioned state = Versioned.empty();
            for (int round = 0; round < 8; round++) {
                Receipts next = Receipts.of(state, 0);
                for (int i = 0; i < 120; i++) {
                    WriteId id = new WriteId(at(issued.size() - 1_000), "c" + random.nextInt(clients));
                    issued.put(id, draw(random));
                    next.put(id.clientHash(), id.birth(), issued.get(id));
                    if (random.nextInt(200) == 0) {
                        next.acknowledge(id.clientHash(), at(issued.size() - 1_010));
                    }
                }
                state = next.attachTo(WRITTEN, NOW + issued.size() - 1_500);

                Receipts read = Receipts.of(state, 0);
                assertThat(text(state).length()).isLessThanOrEqualTo(Receipts.MAX_BYTES + LARGEST_DRAWN * 4 / 3);
                assertThat(read.clients).hasSizeBetween(1, Receipts.MAX_CLIENTS);
                issued.forEach((id, receipt) -> {
                    Receipt kept = read.get(id.clientHash(), id.birth());
                    if (kept != null || !read.mayHaveForgotten(id.clientHash(), id.birth())) {
                        assertThat(kept).isEqualTo(receipt);
                    }
                });
                assertThat(read.mayHaveForgotten(1, at(issued.size() - 1_000))).isFalse();
            }
        });
    }

    @Test
    void receipts_hold_one_whole_value_of_any_size_and_forget_the_older_of_two() {
        Receipt taken = receipt(DOT, new Value(new byte[1 << 20], null));
        receipts.put(1, at(-2), taken);
        assertThat(Receipts.of(receipts.attachTo(WRITTEN, 0), 0).get(1, at(-2))).isEqualTo(taken);

        receipts.put(2, at(-1), taken);
        Receipts read = Receipts.of(receipts.attachTo(WRITTEN, 0), 0);

        assertThat(read.get(2, at(-1))).isEqualTo(taken);
        assertThat(read.get(1, at(-2))).isNull();
        assertThat(read.mayHaveForgotten(1, at(-2))).isTrue();
    }

    @Test
    void a_huge_new_value_displaces_the_taken_one() {
        receipts.put(1, at(-2), receipt(DOT, new Value(new byte[1 << 20], null)));
        Sibling huge = new Sibling(DOT, at(0), new Value(new byte[17 << 20], null));

        Receipts read = Receipts.of(receipts.attachTo(WRITTEN.afterRound(at(0), huge), 0), 0);

        assertThat(read.get(1, at(-2))).isNull();
        assertThat(read.mayHaveForgotten(1, at(-2))).isTrue();
    }

    private static Receipt draw(Random random) {
        byte[] bytes = new byte[random.nextInt(10) == 0 ? random.nextInt(LARGEST_DRAWN) : 3];
        random.nextBytes(bytes);
        return new Receipt(
                random.nextInt(),
                random.nextBoolean(),
                HybridTimestamp.of(NOW + random.nextInt(-9_000, 9_000), random.nextInt(9)),
                random.nextInt(4) == 0 ? null : new Dot("näme" + random.nextInt(3), random.nextLong(1, Long.MAX_VALUE)),
                random.nextBoolean() ? Expiry.NEVER_MILLIS : NOW,
                random.nextBoolean()
                        ? null
                        : new Value(bytes, random.nextBoolean() ? null : "image/png", random.nextBoolean()));
    }

    @Test
    void the_stored_form_is_stable() {
        long client = new WriteId(at(-2), "shop").clientHash();
        receipts.acknowledge(client, at(-3));
        receipts.put(client, at(-2), receipt(DOT, Value.json("12")));

        assertThat(text(receipts.attachTo(WRITTEN, 0))).isEqualTo("AZqtao7jAAAAAI2QAdMsanA9gYAYAYGAEAAAACoBGwAHAjEy");
    }

    @Test
    void receipts_that_a_purge_may_have_removed_count_as_forgotten() {
        Receipts afterPurge = Receipts.of(Versioned.empty(), NOW);

        assertThat(afterPurge.mayHaveForgotten(1, at(0).next())).isTrue();
        assertThat(afterPurge.mayHaveForgotten(1, at(2))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "not base64", "AZqtaphXAAAAAP", "AZqtaphXAAAAAAAAAAAAAAAAAP////8H"})
    void unreadable_receipts_count_as_lost(String text) {
        Sibling damaged = new Sibling(DOT, at(0), null, Attributes.NONE.with(Attribute.RECEIPTS, text + "AA"));

        assertThat(Receipts.of(WRITTEN.afterRound(at(0), damaged), 0).mayHaveForgotten(1, at(0)))
                .isTrue();
    }

    @Test
    void the_quick_check_passes_over_a_single_receipt_without_a_value_and_over_nothing_else() {
        receipts.put(1, at(-2), receipt(DOT, null));
        assertThat(mayHaveReceiptsToStrip()).isFalse();
        receipts.put(1, at(-2), receipt(DOT, Value.text("token")));
        assertThat(mayHaveReceiptsToStrip()).isTrue();
        receipts.put(1, at(-2), receipt(DOT, null));
        receipts.put(1, at(-1), receipt(DOT, null));
        assertThat(mayHaveReceiptsToStrip()).isTrue();
        receipts.acknowledge(1, at(-2));
        assertThat(mayHaveReceiptsToStrip()).isFalse();
        receipts.acknowledge(2, at(-2));
        assertThat(mayHaveReceiptsToStrip()).isTrue();
    }

    private boolean mayHaveReceiptsToStrip() {
        byte[] fields = receipts.attachTo(WRITTEN, 0).last().attributes().fields();
        return Attributes.mayHaveReceiptsToStrip(fields, 0, fields.length);
    }

    @Test
    void a_taken_value_is_stripped_and_no_merge_brings_it_back() {
        receipts.put(1, at(-1), receipt(DOT, null));
        assertThat(Receipts.areWorthStripping(receipts.attachTo(WRITTEN, 0))).isFalse();
        receipts.put(1, at(-1), receipt(new Dot("other", 1), Value.text("token")));
        Versioned whole = receipts.attachTo(WRITTEN, 0);

        assertThat(Receipts.areWorthStripping(whole)).isTrue();
        assertThat(Receipts.stripped(whole).merge(whole, ConflictPolicy.LWW)).isEqualTo(WRITTEN);
        assertThat(whole.merge(Receipts.stripped(whole), ConflictPolicy.LWW)).isEqualTo(WRITTEN);
    }
}
