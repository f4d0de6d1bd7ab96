package io.kvorum.replication.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.SpokenLevels;
import io.kvorum.cluster.Topology;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LevelMonitorTest implements LevelMonitor.Ports {
    private static final Topology ALONE = Topology.initial(List.of(new Member("node1", "kv1:1")));
    private static final Topology TWO = ALONE.join(new Member("node2", "kv2:1"));
    private static final String READY = "build=2,speaks=2,requires=1,uses=1";
    private static final String REQUIRING = "build=2,speaks=2,requires=2,uses=1";

    private final List<String> done = new ArrayList<>();
    private final List<Promise<Void>> disk = new ArrayList<>();
    private Levels told = Levels.of("node1", new SpokenLevels(2, 2, 1, 1));

    @Override
    public Future<Void> raise(int level) {
        return write("directory " + level);
    }

    @Override
    public Future<Void> save(Levels levels) {
        return write("uses " + levels.own().uses() + ", heard " + levels.heard().values());
    }

    private Future<Void> write(String what) {
        done.add(what);
        disk.add(Promise.promise());
        return disk.get(disk.size() - 1).future();
    }

    private void written() {
        disk.remove(0).complete();
    }

    @Override
    public void publish(Levels levels) {
        told = levels;
    }

    @Override
    public void risen(int level) {
        done.add("risen to " + level);
    }

    private LevelMonitor watch(Topology topology) {
        return new LevelMonitor(topology, told, this);
    }

    @Test
    void each_number_is_on_disk_before_others_hear_of_it() {
        watch(ALONE).advance();
        assertThat(told.own().requires()).isEqualTo(1);
        written();
        assertThat(told.own()).isEqualTo(new SpokenLevels(2, 2, 2, 1));
        written();
        assertThat(told.own()).isEqualTo(new SpokenLevels(2, 2, 2, 2));
        assertThat(done).containsExactly("directory 2", "uses 2, heard []", "risen to 2");
    }

    @Test
    void what_another_node_told_counts_once_it_is_on_disk() {
        LevelMonitor watch = watch(TWO);
        watch.hear("node2", READY);
        assertThat(done).containsExactly("uses 1, heard [" + READY + "]");
        watch.hear("node2", REQUIRING);
        written();
        assertThat(done).last().isEqualTo("uses 1, heard [" + REQUIRING + "]");
        written();
        assertThat(done).last().isEqualTo("directory 2");
        assertThat(watch.isNews("node2", REQUIRING)).isFalse();
    }

    @Test
    void a_founder_rises_without_the_members_that_have_never_run() {
        LevelMonitor watch = watch(TWO);
        watch.foundedAt(2);
        written();
        written();
        assertThat(done).containsExactly("directory 2", "uses 2, heard []", "risen to 2");
        assertThat(watch.holdingBack()).isEmpty();
    }

    @Test
    void a_founder_does_not_use_the_level_when_an_older_member_has_come_meanwhile() {
        LevelMonitor watch = watch(TWO);
        watch.foundedAt(2);
        watch.hear("node2", null);
        written();
        written();
        assertThat(disk).isEmpty();
        assertThat(told.own().uses()).isEqualTo(1);
    }

    @Test
    void what_a_disk_did_not_take_is_tried_again() {
        LevelMonitor watch = watch(ALONE);
        watch.advance();
        disk.remove(0).fail("full");
        assertThat(told.own().requires()).isEqualTo(1);
        watch.advance();
        written();
        assertThat(told.own().requires()).isEqualTo(2);
    }

    @Test
    void silent_member_does_not_hold_back_a_level_that_another_one_uses() {
        LevelMonitor watch = watch(TWO.join(new Member("node3", "node3:8080")));
        watch.hear("node2", "build=2,speaks=2,requires=2,uses=2");
        written();

        assertThat(watch.levels().own().uses()).isEqualTo(1);
        assertThat(watch.holdingBack()).isEmpty();
    }

    @Test
    void joining_node_that_has_heard_no_member_yet_blames_nobody() {
        Topology members = Topology.initial(List.of(new Member("node2", "kv2:1")));

        assertThat(watch(members.apply(new Member("node1", "kv1:1"))).holdingBack())
                .isEmpty();
    }

    @Test
    void the_members_rise_when_the_last_one_that_held_them_back_is_let_go() {
        LevelMonitor watch = watch(TWO);
        watch.hear("node2", null);
        written();
        assertThat(watch.holdingBack()).containsExactly("node2 runs a version that supports only level 1");
        watch.changed(TWO.leave("node2"), null, null);
        assertThat(done).last().isEqualTo("directory 2");
    }
}
