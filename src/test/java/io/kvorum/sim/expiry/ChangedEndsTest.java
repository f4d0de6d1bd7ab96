package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Expiry;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One client keeps overwriting a key while two others change its TTL, through nodes with skewed clocks. A reader checks
 * that it never sees a stale value. {@code -Dends.seeds=N} runs more seeds.
 */
class ChangedEndsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int WRITES = 40;
    private static final String KEY = "session";

    /** One cluster with its clients. */
    private static final class Run {
        private final Random random;
        private final SimSettings settings;
        private final SimCluster cluster;
        /** The number of acknowledged writes. The n-th write stores the value n. */
        private int written;
        /** The number of acknowledged TTL changes. */
        private int changed;

        private boolean isWriterDone;
        /** The failures that clients have seen, in order. They are rethrown outside the simulation's callbacks. */
        private final List<AssertionError> failures = new ArrayList<>();

        Run(long seed) {
            random = new Random(seed);
            settings = settings(random);
            cluster = new SimCluster(
                    settings, Collections.nCopies(settings.nodes() + settings.spare(), SimBuild.TODAY), seed, null);
        }

        /** Picks random settings with overlapping read and write quorums, and last write wins. */
        private static SimSettings settings(Random random) {
            while (true) {
                SimSettings drawn = SimSettings.draw(random);
                QuorumSpec spec = drawn.spec();
                if (drawn.policy() == ConflictPolicy.LWW && QuorumSpec.isStrict(spec.n(), spec.w(), spec.r())) {
                    return drawn;
                }
            }
        }

        private SimNode randomNode() {
            return cluster.nodes().get(random.nextInt(settings.nodes()));
        }

        private <A> void send(BusMessage<A> message, Consumer<Future<A>> onResponse) {
            randomNode()
                    .receive(
                            message,
                            SimSettings.TIMEOUT_MILLIS,
                            response -> {
                                try {
                                    onResponse.accept(response);
                                } catch (RuntimeException | AssertionError e) {
                                    failures.add(new AssertionError(e));
                                }
                            },
                            () -> failures.add(new AssertionError("a node went away")));
        }

        private long deadline() {
            return cluster.time().nowNanos() + SimSettings.TIMEOUT_MILLIS * 1_000_000;
        }

        private void write(ContextToken context) {
            if (written == WRITES) {
                isWriterDone = true;
                return;
            }
            RequestOptions options = RequestOptions.NONE.with(RequestFields.CONTEXT, context);
            Value next = Value.text(Integer.toString(written + 1));
            WriteRequest request = WriteRequest.put(KEY, next, options, deadline());
            send(new CoordinatorMessages.Write(request), response -> {
                assertThat(response.succeeded()).as("%s", response).isTrue();
                written++;
                scheduleAfterThinkTime(
                        () -> write(ContextToken.of(response.result().versioned())));
            });
        }

        private void changeExpiries() {
            Expiry expiry = random.nextBoolean() ? Expiry.NEVER : Expiry.after(3_600_000);
            RequestOptions options = RequestOptions.NONE.with(RequestFields.TTL, expiry);
            send(new CoordinatorMessages.Write(WriteRequest.patch(KEY, options, deadline())), this::onExpiryChanged);
        }

        private void onExpiryChanged(Future<WriteAnswer> response) {
            changed += response.succeeded() ? 1 : 0;
            if (!isWriterDone) {
                scheduleAfterThinkTime(this::changeExpiries);
            }
        }

        private void read(Consumer<Versioned> onRead) {
            int before = written;
            send(new CoordinatorMessages.Read(new ReadRequest(KEY, RequestOptions.NONE, deadline())), response -> {
                assertThat(response.succeeded()).as("%s", response).isTrue();
                Versioned versioned = response.result().versioned();
                int found = versioned.values().isEmpty()
                        ? 0
                        : Integer.parseInt(versioned.values().get(0).value().asText());
                assertThat(found).as("read %s", versioned).isGreaterThanOrEqualTo(before);
                onRead.accept(versioned);
            });
        }

        private void keepReading() {
            read(versioned -> {
                if (!isWriterDone) {
                    scheduleAfterThinkTime(this::keepReading);
                }
            });
        }

        private void scheduleAfterThinkTime(Runnable next) {
            cluster.time().schedule(random.nextInt(20_000_000), next);
        }

        int run() {
            cluster.nodes().stream().limit(settings.nodes()).forEach(SimNode::start);
            assertThat(cluster.time().runUntil(this::isUp, 60 * SECOND)).isTrue();
            // A node that was called while it was still starting counts as down until the next ping.
            cluster.time().advance(2 * SECOND);
            for (SimNode node : cluster.nodes()) {
                node.clock().setOffset((long) (random.nextDouble() * SimSettings.MAX_SKEW_MILLIS));
            }
            write(null);
            changeExpiries();
            changeExpiries();
            keepReading();
            boolean ended = cluster.time().runUntil(() -> isWriterDone || !failures.isEmpty(), 600 * SECOND);
            rethrowFirstFailure();
            cluster.history().verify();
            assertThat(ended)
                    .as("the writer ended, after %s writes and %s changes", written, changed)
                    .isTrue();
            cluster.time().advance(5 * SECOND);
            Versioned[] last = new Versioned[1];
            read(versioned -> last[0] = versioned);
            cluster.time().advance(5 * SECOND);
            rethrowFirstFailure();
            assertThat(last[0].values()).hasSize(1);
            cluster.history().verify();
            return changed;
        }

        private void rethrowFirstFailure() {
            if (!failures.isEmpty()) {
                throw failures.get(0);
            }
        }

        private boolean isUp() {
            return cluster.nodes().stream()
                    .limit(settings.nodes())
                    .allMatch(node -> node.isUp() && node.process().level() == SimBuild.HIGHEST);
        }
    }

    @Test
    @Tag("seeds")
    void changing_the_expiry_never_resurrects_an_older_value() {
        for (long seed = 1; seed <= Long.getLong("ends.seeds", 2); seed++) {
            int changed;
            try {
                changed = new Run(seed).run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
            assertThat(changed).as("changes of seed %s", seed).isPositive();
        }
    }
}
