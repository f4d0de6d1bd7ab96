package io.kvorum.fuzz;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.ring.Placement;
import io.kvorum.version.MalformedRecordException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The file of a voter, and what nodes say about voter lists. */
@Tag("medium")
class VoterFuzzTest {
    private static final Placement PLACEMENT = new Placement(1, 2);
    private static final VoterList ONE = VoterList.parse("a@0123456789abcdef");
    private static final VoterList TWO = VoterList.parse("a@0123456789abcdef,b@fedcba9876543210");
    private static final VotingRights NEWCOMER = new VotingRights(TWO.find("b"), VoterLists.NONE, Map.of());
    private static final VotingRights RECEIVER =
            NEWCOMER.learn(VoterLists.founded(1, ONE, () -> 5).asSettled().followedBy(TWO), PLACEMENT, () -> 6);
    private static final AcceptorState PLEDGE = new AcceptorState(4, 3, ONE);
    private static final VoterList MOVING = new VoterList(
            ONE.voters(),
            Map.of("a", "east"),
            ElectedLayout.parse("3|1/2/a:east///|3/5/a:east,b:west/n=2,w=2,r=1/b=b:1/|/on/b/"),
            TWO.voters());

    private interface Decoder<T> {
        T decode(byte[] line) throws MalformedRecordException;
    }

    private record Form<T>(Decoder<T> decoder, Function<T, byte[]> encoder, Changes changes) {
        static <T> Form<T> of(Decoder<T> decoder, Function<T, byte[]> encoder, List<T> samples)
                throws MalformedRecordException {
            for (T sample : samples) {
                Verify.equal(decoder.decode(encoder.apply(sample)), sample);
            }
            return new Form<>(
                    decoder, encoder, new Changes(samples.stream().map(encoder).toList()));
        }

        void requirePassedOn(byte[] line) throws MalformedRecordException {
            T read = decoder.decode(line);
            Verify.equal(decoder.decode(encoder.apply(read)), read);
        }
    }

    private record Line(Form<?> form, Input input) {}

    @Test
    void what_is_taken_in_can_be_learnt_and_passed_on() throws InterruptedException, MalformedRecordException {
        Voter a = ONE.find("a");
        Fuzz.run(
                Fuzz.seed(),
                new Lines(List.of(
                        Form.of(
                                VoterCodec::state,
                                VoterCodec::encode,
                                List.of(new VoterState(PLACEMENT, RECEIVER, PLEDGE))),
                        Form.of(
                                VoterCodec::report,
                                VoterCodec::encode,
                                List.of(
                                        new Report(RECEIVER, TWO.ids(), 1),
                                        new Report(NEWCOMER, List.of(), 0),
                                        new Report(
                                                new VotingRights(a, VoterLists.founded(2, MOVING, () -> 5), Map.of()),
                                                ONE.ids(),
                                                0,
                                                new Readiness(3, 2, Readiness.Copy.DONE)))),
                        Form.of(
                                VoterCodec::request,
                                VoterCodec::encode,
                                List.of(new ElectionRequest(a, "0.1", 2, TWO), new ElectionRequest(a, "0.1", 2, null))),
                        Form.of(
                                VoterCodec::reply,
                                VoterCodec::encode,
                                List.of(new ElectionReply(true, PLEDGE), new ElectionReply(false, AcceptorState.NONE))),
                        Form.of(
                                VoterCodec::pull,
                                VoterCodec::encode,
                                List.of(new Pull(a, 2, "0.2", RECEIVER.lacks(2), "7-1"))))));
    }

    private record Lines(List<Form<?>> forms) implements Target<Line, Object> {
        @Override
        public Line input(Dice dice) {
            Form<?> form = dice.of(forms);
            return new Line(form, form.changes().nextLine(dice));
        }

        @Override
        public Object parse(Line line) throws MalformedRecordException {
            return line.form().decoder().decode(bytes(line));
        }

        @Override
        public boolean isRefusal(Exception thrown) {
            return thrown instanceof MalformedRecordException;
        }

        @Override
        public void accepted(Line line, Object read) throws MalformedRecordException {
            Verify.that(
                    line.input().origin() == Input.Origin.SEALED
                            || line.form().changes().isOfCorpus(bytes(line)),
                    "its checksum is that of other bytes");
            line.form().requirePassedOn(bytes(line));
            if (read instanceof Report report) {
                for (VotingRights before : List.of(NEWCOMER, RECEIVER)) {
                    VoterState after = new VoterState(
                            PLACEMENT, before.learn(report.rights().lists(), PLACEMENT, () -> 7), PLEDGE);
                    Verify.equal(VoterCodec.state(VoterCodec.encode(after)), after);
                }
            }
        }

        @Override
        public void refused(Line line, Exception refusal) {
            Verify.that(line.input().origin() != Input.Origin.GOOD, "it is good");
        }

        @Override
        public byte[] bytes(Line line) {
            return line.input().bytes();
        }

        @Override
        public long allowance(int length) {
            return 64 * 1024 + 80L * length;
        }
    }
}
