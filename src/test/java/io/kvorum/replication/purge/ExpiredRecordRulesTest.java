package io.kvorum.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.ReadTally;
import io.kvorum.testing.Seeds;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One key on its replicas, whose calls get lost, come late or never, and whose clocks differ: whatever is forgotten when, no read that hears
 * enough replicas shows what an acknowledged write had replaced, or misses one that lasts.
 */
class ExpiredRecordRulesTest {
    private static final String KEY = "k";
    private static final int SKEW = 10;
    private static final int CASES = 600;

    private record Write(Sibling sibling, List<Integer> holders) {
        long endMillis() {
            return sibling.isTombstone() ? 0 : sibling.expiresMillis();
        }
    }

    private static final class Cluster {
        private final QuorumSpec spec;
        private final ConflictPolicy policy = ConflictPolicy.LWW;
        private final Random random;
        private final Versioned[] held;
        private final int[] ahead;
        /** So many of a hundred writes have no end. */
        private final int lasting;

        private final List<Versioned> underWay = new ArrayList<>();
        private final List<Write> acknowledged = new ArrayList<>();
        private final StringBuilder log = new StringBuilder();
        private long now = 1_000;
        private long counter;
        private int forgotten;

        Cluster(QuorumSpec spec, Random random) {
            this.spec = spec;
            this.random = random;
            lasting = random.nextInt(30);
            held = new Versioned[spec.n()];
            ahead = new int[spec.n()];
            for (int i = 0; i < held.length; i++) {
                held[i] = Versioned.empty();
                ahead[i] = random.nextInt(SKEW + 1);
            }
        }

        private void say(String what) {
            log.append('\n').append(now).append(' ').append(what);
        }

        void step() {
            int one = random.nextInt(held.length);
            int other = random.nextInt(held.length);
            switch (random.nextInt(8)) {
                case 0, 1 -> write(one);
                case 2 -> receive(one, held[other]);
                case 3 -> {
                    if (!underWay.isEmpty()) {
                        receive(one, underWay.get(random.nextInt(underWay.size())));
                    }
                }
                case 4 -> now += random.nextInt(100);
                default -> purge(one);
            }
        }

        private void receive(int replica, Versioned state) {
            held[replica] = held[replica].merge(state, policy);
            say(replica + " receives " + state + " and has " + held[replica]);
        }

        private void write(int minter) {
            long wall = now + ahead[minter];
            HybridTimestamp timestamp = HybridTimestamp.ofMillis(
                    Math.max(wall, held[minter].maxTimestamp().millis() + 1));
            boolean lasts = random.nextInt(100) < lasting;
            Value value = random.nextInt(6) == 0 ? null : Value.text("v" + counter);
            Attributes beside = value != null && !lasts
                    ? Expiry.after(1 + random.nextInt(60)).beside(Attributes.NONE, wall)
                    : Attributes.NONE;
            Dot dot = new Dot("n" + minter, ++counter);
            held[minter] = held[minter].write(dot, timestamp, null, value, beside, policy);
            Versioned written = held[minter];
            say(minter + " writes " + written);
            underWay.add(written);
            List<Integer> holders = new ArrayList<>(List.of(minter));
            for (int i = 0; i < held.length; i++) {
                if (i != minter && random.nextBoolean()) {
                    receive(i, written);
                    holders.add(i);
                }
            }
            if (holders.size() >= spec.w()) {
                say("acknowledged");
                acknowledged.add(new Write(written.siblings().get(0), holders));
            }
        }

        /** Any replicas, as many as are needed. */
        private List<Integer> some(int first, int count) {
            List<Integer> all = new ArrayList<>();
            for (int i = 0; i < held.length; i++) {
                if (i != first) {
                    all.add(i);
                }
            }
            Collections.shuffle(all, random);
            all.add(0, first);
            return all.subList(0, count);
        }

        private void purge(int replica) {
            if (held[replica].isEmpty()) {
                return;
            }
            List<String> replicas = new ArrayList<>();
            for (int i = 0; i < held.length; i++) {
                replicas.add("n" + i);
            }
            int needed = spec.n() - spec.w() + 1;
            ReadTally tally = new ReadTally(KEY, replicas, needed, policy);
            for (int i : some(replica, needed + random.nextInt(spec.w()))) {
                tally.responded("n" + i, held[i].isEmpty() ? null : Record.of(KEY, held[i]));
            }
            if (tally.merged().neededUntilMillis() < now + ahead[replica] - SKEW) {
                held[replica] = Versioned.empty();
                forgotten++;
                say(replica + " forgets");
            }
        }

        void check() {
            List<Integer> read = some(random.nextInt(held.length), spec.n() - spec.w() + 1);
            Versioned seen = Versioned.empty();
            for (int replica : read) {
                seen = seen.merge(held[replica], policy);
            }
            Sibling shown = seen.values().isEmpty() ? null : seen.siblings().get(0);
            for (int i = 0; i < acknowledged.size(); i++) {
                Write write = acknowledged.get(i);
                boolean lasts = write.endMillis() > now + SKEW;
                assertThat(!lasts || (!seen.isEmpty() && seen.siblings().get(0).compareTo(write.sibling()) >= 0))
                        .as("%s shows %s without %s%s", read, seen, write, log)
                        .isTrue();
                if (shown != null
                        && shown.expiresMillis() > now + SKEW
                        && acknowledged.subList(0, i).stream()
                                .anyMatch(earlier -> earlier.sibling().equals(shown))) {
                    assertThat(shown)
                            .as("%s shows %s after %s%s", read, seen, write, log)
                            .isGreaterThanOrEqualTo(write.sibling());
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "3, 1", "3, 3", "5, 3", "2, 2"})
    @Tag("medium")
    void nothing_comes_back_and_nothing_that_lasts_is_lost(int n, int w) {
        int[] forgotten = new int[1];
        Seeds.forEach(CASES, (random, i) -> {
            Cluster cluster = new Cluster(new QuorumSpec(n, w, 1), random);
            for (int step = 0; step < 60; step++) {
                cluster.step();
                cluster.check();
            }
            forgotten[0] += cluster.forgotten;
        });
        assertThat(forgotten[0]).isGreaterThan(CASES / 4);
    }
}
