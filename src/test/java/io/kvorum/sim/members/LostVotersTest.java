package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.replication.paxos.voters.VoterMonitor;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that nodes recommend {@code cluster confirm}, and state its risks, exactly when the cluster cannot recover without it. */
@Tag("medium")
class LostVotersTest {
    private static final String KEY = MemberScript.KEY;
    private static final String CONFIRM = "kvorum cluster confirm";

    private MemberScript script;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void confirmation_is_advised_after_all_disks_roll_back_to_different_times(int nodes) {
        int[] all = IntStream.rangeClosed(1, nodes).toArray();
        startWithValue(nodes);
        List<Map<String, byte[]>> snapshots = new ArrayList<>();
        for (int at : all) {
            snapshots.add(script.node(at).copyFiles());
            for (int writer : all) {
                assertThat(script.put(writer, script.keyOf(nodes, at), "v")).isEqualTo("written");
            }
            script.advance(7_000);
        }
        script.crash(all);
        Arrays.stream(all).forEach(at -> script.node(at).restore(snapshots.get(at - 1), false));
        script.start(all);

        script.await("all ask for it", () -> Arrays.stream(all)
                .allMatch(at -> voterMonitor(at).awaitsConfirmation()));
        assertThat(script.status(1).detail()).contains("were started on empty or old files. To recover");
        assertEveryRefusalNamesTheRemedy(KEY, all);
        assertConfirmationHelps(KEY, all);
    }

    @Test
    void confirmation_is_advised_when_the_election_succeeds_but_some_keys_lost_their_majority() {
        script = MemberScript.of(5);
        String key = script.keyOf(5, 3, 4, 5);
        assertThat(script.create(1, key, "first")).isEqualTo("created");
        script.crash(4, 5);
        script.node(4).wipe();
        script.node(5).wipe();
        script.start(4, 5);

        script.await(
                "both ask for it",
                () -> voterMonitor(4).awaitsConfirmation() && voterMonitor(5).awaitsConfirmation());
        assertThat(script.status(1).state()).isEqualTo(VotingStatus.READY);
        assertEveryRefusalNamesTheRemedy(key, 1, 2, 3, 4, 5);
        assertConfirmationHelps(key, 1, 2, 3, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void confirmation_is_not_advised_during_a_slow_rebuild(boolean afterDeparture) {
        startWithValue(afterDeparture ? 4 : 3);
        if (afterDeparture) {
            script.leave(1, 4);
            script.awaitVoters(1, 2, 3);
            script.crash(4);
        }
        script.crash(3);
        script.node(3).wipe();
        script.drop(".* voters");
        script.start(3);
        assertNoneAdvisesConfirmation(1, 2, 3);
        script.drop(".* (reserved|transfer)");
        assertThat(assertNoneAdvisesConfirmation(1, 2, 3)).anyMatch(text -> text.contains("still being copied"));
        script.drop("");
        script.awaitVoters(1, 2, 3);
    }

    @Test
    void confirmation_is_not_advised_during_a_rebuild_with_another_member_down() {
        startWithValue(3);
        script.crash(2, 3);
        script.node(3).wipe();
        script.start(3);
        assertThat(assertNoneAdvisesConfirmation(1, 3)).anyMatch(text -> text.contains("Start node2 if it is down"));
        assertThat(script.create(1, KEY, "second"))
                .startsWith("voters_unavailable")
                .doesNotContain(CONFIRM);
        script.start(2);
        script.awaitVoters(1, 2, 3);
    }

    @Test
    void confirmation_is_not_advised_while_a_dead_node_is_being_replaced() {
        startWithValue(3);
        script.crash(3);
        script.drop(".* reserved");
        script.leave(1, 3);
        script.join(1, 4);
        script.start(4);
        assertThat(assertNoneAdvisesConfirmation(1, 2, 4)).anyMatch(text -> text.contains("still being copied"));
    }

    private void startWithValue(int nodes) {
        script = MemberScript.of(nodes);
        assertThat(script.create(1, KEY, "first")).isEqualTo("created");
    }

    private VoterMonitor voterMonitor(int at) {
        return script.node(at).process().coordinator().paxos().voters();
    }

    /** Polls the nodes' voting status for six seconds, and returns all the messages seen. */
    private Set<String> assertNoneAdvisesConfirmation(int... nodes) {
        Set<String> shown = new HashSet<>();
        for (int millis = 0; millis < 6_000; millis += 5) {
            script.advance(5);
            for (int at : nodes) {
                VotingStatus status = script.status(at);
                if (status != null && status.detail() != null) {
                    shown.add(status.detail());
                }
            }
        }
        assertThat(shown).noneMatch(text -> text.contains(CONFIRM));
        return shown;
    }

    /** Several clients contend at each node, as for a lock, so most of them time out in a queue. */
    private void assertEveryRefusalNamesTheRemedy(String key, int... nodes) {
        RequestOptions ifAbsent = RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
        List<Future<WriteAnswer>> responses = new ArrayList<>();
        for (int at : nodes) {
            for (int client = 0; client < 3; client++) {
                WriteRequest request = WriteRequest.put(key, Value.text("second"), ifAbsent, script.deadline());
                responses.add(script.node(at)
                        .process()
                        .request(new CoordinatorMessages.Write(request), SimSettings.TIMEOUT_MILLIS));
            }
        }
        script.await("all answers", () -> responses.stream().allMatch(Future::isComplete));
        List<String> refusals = new ArrayList<>();
        responses.forEach(response -> refusals.add(String.valueOf(response.cause())));
        Arrays.stream(nodes).forEach(at -> refusals.add(script.read(at, key)));
        assertThat(refusals).allSatisfy(text -> assertThat(text)
                .containsOnlyOnce(CONFIRM)
                .contains("Acknowledged writes may be lost", "counter", "locks", "fencing tokens"));
    }

    private void assertConfirmationHelps(String key, int... nodes) {
        assertThat(script.confirm(1)).isEqualTo("confirmed");
        script.awaitVoters(nodes);
        for (int at : nodes) {
            assertThat(voterMonitor(at).awaitsConfirmation()).isFalse();
            assertThat(script.create(at, key, "second")).startsWith("precondition_failed");
            assertThat(script.read(at, key)).isEqualTo("first");
        }
    }
}
