package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.check.RegisterOperation;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.paxos.PaxosScript;
import io.kvorum.version.Versioned;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts a replica on a disk that was rolled back to an earlier incarnation. */
@Tag("medium")
class OldFilesTest {
    /** Long enough for nodes to exchange their incarnations, but too short for anti-entropy to run. */
    private static final long GOSSIP_MILLIS = 2_000;

    @Test
    void rolled_back_replica_recovers_a_write_that_it_had_acknowledged() {
        PaxosScript script = new PaxosScript();
        SimNode replica = script.replica(0);
        replica.kill();
        Map<String, byte[]> files = replica.copyFiles();
        script.start(replica);
        script.advance(GOSSIP_MILLIS);
        assertThat(script.call(replica, RegisterOperation.put("value")).isWritten())
                .isTrue();
        Versioned written = script.stateAt(replica);

        replica.kill();
        replica.restore(files, false);
        script.start(replica);
        script.advance(GOSSIP_MILLIS);

        assertThat(script.stateAt(replica)).isEqualTo(written);
    }
}
