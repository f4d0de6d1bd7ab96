package io.kvorum.sim.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.check.Porcupine;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.Vote;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * During a purge or a move, replicas a and b promise two competing rounds without an fsync, and then suffer a fault. If
 * they forgot the later promise, both writes would succeed under the same condition.
 */
@Tag("medium")
class PromiseFaultSchedulesTest {
    private static final int SEEDS = Integer.getInteger("promises.seeds", 3);

    private PromiseScript key;
    private MoveScript script;
    private Future<RegisterResult> earlier;
    private Future<RegisterResult> later;
    private HybridTimestamp betweenBallots;

    enum Fault {
        CRASH("unsynced promise lost in a crash"),
        FULL_DISK("unsynced promise met a full disk");

        private final String event;

        Fault(String event) {
            this.event = event;
        }
    }

    @BeforeAll
    static void requireChecker() {
        Porcupine.require();
    }

    static Stream<Arguments> faultsAndSeeds() {
        return Stream.of(Fault.values())
                .flatMap(fault -> IntStream.rangeClosed(1, SEEDS).mapToObj(seed -> Arguments.of(fault, seed)));
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("faultsAndSeeds")
    void a_purge_breaks_no_promise(Fault fault, int seed) {
        RegisterResult created = start(seed);
        assertThat(key.call(key.x, RegisterOperation.remove(created.etag())).isWritten())
                .isTrue();
        script.drop(key.calls("[AB]>. purge-reserved|[XY]>C (reserve|accept)"));
        script.hold(key.calls("C>. purge-reserved|[XY]>. accept"));
        script.await("the purge's question", () -> script.holds(".* purge-reserved"));
        script.advance(10);
        script.deliver(".* purge-reserved");
        script.await("the removal at c", () -> key.stateAt(key.c).isEmpty());

        prepareBoth(RegisterResult.ABSENT, key.x, key.y);
        inject(fault, fault.event);
        script.advance(3_000);
        assertThat(key.stateAt(key.a).promised()).as("the stored promise").isLessThan(betweenBallots);
        script.deliver(".* purge-reserved");
        script.advance(100);

        acceptBothAndCheck(key.x, 1, 2, 3, 4, 5);
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("faultsAndSeeds")
    void a_move_breaks_no_promise(Fault fault, int seed) {
        RegisterResult created = start(seed);
        int[] members = IntStream.rangeClosed(1, 5).filter(at -> at != key.c).toArray();
        script.hold(".* transfer");
        script.requestMoveTo(members);
        script.advanceTo(MoveScript.Stage.COPYING);
        script.advance(1_000);
        // The new replica must hear of neither round, so the other two nodes propose.
        int receiver = key.newReplica();
        int other = receiver == key.x ? key.y : key.x;
        script.drop(key.calls("[^AB]>[^AB] (reserve|accept)"));
        script.hold(key.calls(".* (transfer|prepare)|[^AB]>. accept"));

        prepareBoth(created, other, key.c);
        inject(fault, fault.event + " during a move");
        script.deliver(key.calls(".>[AB] transfer"));
        script.hold(key.calls(".>C transfer|.* prepare|[^AB]>. accept"));
        script.await("the transfer", () -> key.stateAt(receiver).isReserved());
        script.advance(100);
        List<PaxosMessage> late = List.of(new PaxosMessage.Prepare("", key.key(), betweenBallots));
        Vote vote = script.requestOrFail(receiver, new StorageMessages.StoreVotes(late, Long.MAX_VALUE))
                .get(0);

        acceptBothAndCheck(other, members);
        assertThat(vote).as("the new replica's vote below its sources' promise").isInstanceOf(Vote.Rejected.class);
    }

    private RegisterResult start(int seed) {
        key = new PromiseScript(seed);
        script = key.script;
        return key.call(key.x, RegisterOperation.create("first"));
    }

    private void prepareBoth(RegisterResult seen, int earlierProposer, int laterProposer) {
        key.advanceHorizons();
        earlier = key.prepareUnsynced(earlierProposer, RegisterOperation.after(seen, "earlier"));
        betweenBallots =
                HybridTimestamp.ofMillis(script.node(laterProposer).clock().wallMillis() - 1);
        later = key.prepareUnsynced(laterProposer, RegisterOperation.after(seen, "later"));
    }

    private void inject(Fault fault, String expectedEvent) {
        switch (fault) {
            case CRASH -> key.restart(key.a, key.b);
            case FULL_DISK -> key.fillDisks(key.a, key.b);
        }
        assertThat(script.cluster().coverage().times(expectedEvent))
                .as(expectedEvent)
                .isGreaterThanOrEqualTo(2);
    }

    private void acceptBothAndCheck(int earlierProposer, int... members) {
        key.freeDisks(key.a, key.b);
        script.deliver(earlierProposer + ">. accept");
        script.advance(50);
        boolean wasAccepted = earlier.isComplete();
        script.drop("");
        script.release();
        List<RegisterResult> results = List.of(key.await(earlier), key.await(later));

        key.healAndCheck(members);
        // A restart promise may refuse the later round, and so keep a broken promise out of the history.
        assertThat(wasAccepted).as("whether the preempted round succeeded").isFalse();
        assertThat(results).filteredOn(RegisterResult::isWritten).hasSize(1);
    }
}
