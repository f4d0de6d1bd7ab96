package io.kvorum.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AcceptorTest {
    private static HybridTimestamp at(long millis) {
        return HybridTimestamp.ofMillis(millis);
    }

    private static Versioned plain(String actor, long millis) {
        return Versions.first("key", actor, millis, actor).versioned();
    }

    private static Versioned round(Versioned found, String actor, long millis) {
        return found.afterRound(at(millis), plain(actor, 1).last());
    }

    private static Versioned promise(long millis) {
        return Versioned.empty().promising(at(millis));
    }

    private static Acceptor holding(Versioned held) {
        return new Acceptor(held.isEmpty() ? Optional.empty() : Optional.of(Record.of("key", held)), 0, 0);
    }

    private static Acceptor.Decision prepare(Versioned held, long ballot) {
        return holding(held).onPrepare(new Prepare("", "key", at(ballot)));
    }

    private static boolean accepts(Versioned held, Versioned written) {
        return holding(held).onAccept(new Accept("", Record.of("key", written))).vote() instanceof Vote.Accepted;
    }

    @Test
    void a_promise_exceeds_the_last_one_and_the_record() {
        assertThat(prepare(promise(5), 5)).isEqualTo(new Acceptor.Decision(new Vote.Rejected(at(5)), promise(5)));
        assertThat(prepare(plain("a", 5), 5).vote()).isEqualTo(new Vote.Rejected(at(5)));

        Versioned held = plain("a", 4).promising(at(5));
        Vote promised = new Vote.Promised(Optional.of(Record.of("key", held)), 0, 0);
        assertThat(prepare(held, 6)).isEqualTo(new Acceptor.Decision(promised, held.promising(at(6))));
    }

    @Test
    void a_round_writes_unless_something_later_is_promised_or_held() {
        Versioned written = round(Versioned.empty(), "a", 5);

        assertThat(List.of(Versioned.empty(), promise(5), written, plain("z", 5)))
                .allMatch(held -> accepts(held, written));
        assertThat(List.of(promise(6), written.promising(at(6)), plain("b", 6)))
                .noneMatch(held -> accepts(held, written));
    }

    @Test
    void a_copy_that_breaks_the_promise_leaves_only_its_own_promise() {
        Versioned copy = plain("a", 5).promising(at(7));

        assertThat(Acceptor.afterCopy(promise(5), copy)).isEqualTo(promise(7));
        assertThat(Acceptor.acknowledges(promise(7), copy)).isFalse();
    }

    @Test
    void a_later_plain_write_is_kept_and_not_acknowledged() {
        Versioned after = Acceptor.afterCopy(promise(5), plain("a", 6));

        assertThat(after).isEqualTo(plain("a", 6).promising(at(5)));
        assertThat(Acceptor.acknowledges(after, plain("a", 6))).isFalse();
    }

    @Test
    void states_that_have_seen_each_others_write_keep_the_later_under_any_policy() {
        Versioned earlier = round(plain("b", 1), "a", 5);
        Versioned later = round(plain("a", 1), "b", 6);

        for (ConflictPolicy policy : ConflictPolicy.values()) {
            assertThat(earlier.merge(later, policy)).isEqualTo(later);
            assertThat(later.merge(earlier, policy)).isEqualTo(later);
        }
    }

    @Test
    void merge_stays_a_join_with_promises_and_rounds() {
        Seeds.forEach(500, (random, number) -> {
            Versioned a = any(random);
            Versioned b = any(random);
            Versioned c = any(random);

            assertThat(join(a, a)).isEqualTo(a);
            assertThat(join(a, b)).isEqualTo(join(b, a));
            assertThat(join(join(a, b), c)).isEqualTo(join(a, join(b, c)));
        });
    }

    private static Versioned join(Versioned one, Versioned other) {
        return one.merge(other, ConflictPolicy.LWW);
    }

    private static Versioned any(Random random) {
        int writer = random.nextInt(4);
        Versioned state = writer == 0 ? Versioned.empty() : plain("n" + writer, 7 + writer);
        if (random.nextBoolean()) {
            state = round(state, "n" + random.nextInt(4), 8 + random.nextInt(4));
        }
        return random.nextBoolean() ? state : state.promising(at(8 + random.nextInt(4)));
    }
}
