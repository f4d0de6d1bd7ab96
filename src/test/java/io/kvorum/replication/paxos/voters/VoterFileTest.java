package io.kvorum.replication.paxos.voters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.ring.Placement;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

class VoterFileTest {
    @Test
    void change_waits_for_all_pinned_work_however_that_ends() {
        VoterFile file =
                new VoterFile("a", new Placement(3, 1), null, state -> Future.succeededFuture(), () -> 1, () -> {});
        Promise<Void> first = Promise.promise();
        Promise<Void> second = Promise.promise();
        file.pinDuring(first.future());
        file.pinDuring(second.future());

        file.create();
        first.fail("the disk is full");
        assertThat(file.state()).isNull();
        assertThat(file.isIdle()).isFalse();

        second.complete();
        assertThat(file.state()).isNotNull();
    }
}
