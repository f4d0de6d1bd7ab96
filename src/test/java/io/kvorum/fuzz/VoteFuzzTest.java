package io.kvorum.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Base;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.PaxosMessage.PrepareAndAccept;
import io.kvorum.paxos.PaxosMessage.Proposal;
import io.kvorum.paxos.Vote;
import io.kvorum.protocol.ReservedPurgeCodec;
import io.kvorum.protocol.VoteCodec;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.testing.Versions;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Paxos messages, and the votes on them. */
@Tag("medium")
class VoteFuzzTest {
    private static final String KEY = "a \"key\"\n ä";
    private static final HybridTimestamp ROUND = HybridTimestamp.ofMillis(1_763_846_033_123L);
    private static final Record PLAIN = Versions.first(KEY, "node1@1", 5, "value");
    private static final Record WRITTEN =
            Record.of(KEY, PLAIN.versioned().afterRound(ROUND, PLAIN.versioned().last()));
    private static final List<PaxosMessage> STEPS = List.of(
            new PaxosMessage.Read("0.1", KEY),
            new Prepare("0.1", KEY, ROUND),
            new Accept("0.1", WRITTEN),
            new PrepareAndAccept("0.1", WRITTEN, Base.NONE),
            new PrepareAndAccept("0.1", WRITTEN, new Base(ROUND, true)));
    private static final List<Vote> VOTES = List.of(
            new Vote.State(Optional.of(WRITTEN), 7),
            new Vote.Promised(Optional.empty(), 8, 5),
            new Vote.Rejected(ROUND),
            new Vote.Accepted(9),
            new Vote.Rejected(HybridTimestamp.ZERO));

    @Test
    void steps_are_read_as_written_and_write_only_what_a_round_may() throws InterruptedException {
        assertThat(VoteCodec.decodeRequest(VoteCodec.encodeRequest(STEPS).getBytes(), Bodies.RULES))
                .isEqualTo(STEPS);
        Fuzz.run(
                Fuzz.seed(),
                new Lines<>(
                        VoteCodec.encodeRequest(STEPS).getBytes(),
                        body -> VoteCodec.decodeRequest(body, Bodies.RULES),
                        message -> message.voterList() != null
                                && (!(message instanceof Proposal proposal)
                                        || proposal.record().versioned().last().isOfRound())));
    }

    @Test
    void votes_are_read_as_written_and_tell_of_no_other_key() throws InterruptedException {
        assertThat(votes(VoteCodec.encodeAnswer(VOTES))).isEqualTo(VOTES);
        Fuzz.run(
                Fuzz.seed(),
                new Lines<>(
                        VoteCodec.encodeAnswer(VOTES),
                        VoteFuzzTest::votes,
                        vote -> !(vote instanceof Vote.Granted granted)
                                || granted.held().stream()
                                        .allMatch(held -> held.key().equals(KEY))));
    }

    @Test
    void purge_of_reserved_keys_is_read_as_written_and_has_no_negative_floor() throws InterruptedException {
        ReservedPurgeRequest request = new ReservedPurgeRequest(ROUND.millis(), List.of(KEY, "other"), true);
        byte[] good = ReservedPurgeCodec.encodeRequest(request).getBytes();
        assertThat(ReservedPurgeCodec.decodeRequest(good, Bodies.RULES)).isEqualTo(request);
        Fuzz.run(
                Fuzz.seed(),
                new Lines<>(
                        good,
                        body -> List.of(ReservedPurgeCodec.decodeRequest(body, Bodies.RULES)),
                        read -> read.floorMillis() >= 0));
    }

    private static List<Vote> votes(byte[] body) {
        return VoteCodec.decodeAnswer(Buffer.buffer(body), STEPS).stream()
                .map(Future::result)
                .toList();
    }

    private record Lines<T>(Changes changes, Function<byte[], List<T>> reader, Predicate<T> legal)
            implements Target<Input, List<T>> {
        Lines(byte[] good, Function<byte[], List<T>> reader, Predicate<T> legal) {
            this(new Changes(List.of(good)), reader, legal);
        }

        @Override
        public Input input(Dice dice) {
            return changes.next(dice);
        }

        @Override
        public byte[] bytes(Input input) {
            return input.bytes();
        }

        @Override
        public List<T> parse(Input input) {
            return reader.apply(input.bytes());
        }

        @Override
        public boolean isRefusal(Exception thrown) {
            return thrown instanceof KvorumException;
        }

        @Override
        public void accepted(Input input, List<T> items) {
            Verify.that(items.stream().allMatch(legal), "all of it is legal");
        }

        @Override
        public void refused(Input input, Exception refusal) {
            Verify.that(input.origin() != Input.Origin.GOOD, "it is good");
        }

        @Override
        public long allowance(int length) {
            return 256 * 1024 + 200L * length;
        }
    }
}
