package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.Asked;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.Script;
import io.kvorum.version.Versioned;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts a replica on a disk that was rolled back to an earlier incarnation. */
@Tag("medium")
class OldFilesTest {
    /** Long enough for nodes to exchange their incarnations, but too short for anti-entropy to run. */
    private static final long SOON_MILLIS = 2_000;

    @Test
    void replica_receives_a_write_again_that_it_had_acknowledged() {
        Script script = new Script();
        SimNode replica = script.replica(0);
        replica.kill();
        Map<String, byte[]> files = replica.backup();
        script.start(replica);
        script.pass(SOON_MILLIS);
        assertThat(script.call(replica, Asked.put("value")).isWritten()).isTrue();
        Versioned written = script.held(replica);

        replica.kill();
        replica.restore(files, false);
        script.start(replica);
        script.pass(SOON_MILLIS);

        assertThat(script.held(replica)).isEqualTo(written);
    }
}
