package io.kvorum.replication.paxos.voters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.ring.Placement;
import io.kvorum.testing.Seeds;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters with different wishes propose at once. Messages come late, twice or never, disks refuse, and nodes crash or lose their data. */
class ElectionTest {
    private static final Placement PLACEMENT = new Placement(3, 1);

    private static final class Run {
        private final Random random;
        private final List<Runnable> underWay = new ArrayList<>();
        private final Map<String, Life> nodes = new TreeMap<>();
        private final Set<VoterList> elected = new HashSet<>();
        private boolean calm;

        /** A node from a start to a crash. */
        private final class Life {
            private final String id;
            private final VoterFile file;
            private final Election election;
            private VoterState onDisk;

            Life(VoterState stored) {
                id = stored.voter().id();
                onDisk = stored;
                file = new VoterFile(id, PLACEMENT, stored, this::save, random::nextLong, () -> {});
                election = new Election(file, this::send);
            }

            private void later(Runnable event) {
                underWay.add(() -> {
                    if (equals(nodes.get(id))) {
                        event.run();
                    }
                });
            }

            /** An elected list is noted and never saved, so that all voters go on electing. */
            private Future<Void> save(VoterState state) {
                if (state.lists().last() == 2) {
                    elected.add(state.lists().inForce());
                    return Future.failedFuture("full");
                }
                Promise<Void> saved = Promise.promise();
                later(() -> {
                    boolean fails = isUnlucky();
                    onDisk = !fails || random.nextBoolean() ? state : onDisk;
                    saved.complete(null, fails ? new IOException("full") : null);
                });
                return saved.future();
            }

            private Future<ElectionReply> send(ElectionRequest request) {
                Promise<ElectionReply> answer = Promise.promise();
                for (int copies = isUnlucky() ? 2 * random.nextInt(2) : 1; copies > 0; copies--) {
                    underWay.add(() -> nodes.get(request.to().id())
                            .election
                            .consider(request)
                            .onComplete(said -> later(() -> answer.tryComplete(isUnlucky() ? null : said.result()))));
                }
                return answer.future();
            }

            void propose() {
                if (file.state() != null) {
                    election.propose(StatusTallyTest.list(id + "z"));
                }
            }
        }

        Run(Random random) {
            this.random = random;
        }

        private boolean isUnlucky() {
            return !calm && random.nextInt(10) == 0;
        }

        void play() {
            VoterList voters = StatusTallyTest.list("abcde".substring(0, 2 + random.nextInt(4)));
            VoterLists lists = VoterLists.founded(0, voters, random::nextLong).asSettled();
            voters.voters().forEach(voter -> start(new VotingRights(voter, lists, Map.of())));
            for (int move = 0; move < 250; move++) {
                Life node = nodes.get(voters.ids().get(random.nextInt(nodes.size())));
                int dice = random.nextInt(100);
                if (dice < 5 || underWay.isEmpty()) {
                    node.propose();
                } else if (dice < 7) {
                    nodes.put(node.id, new Life(node.onDisk));
                } else if (dice == 7 && node.id.equals("c")) {
                    start(VotingRights.fresh(node.id, lists, random::nextLong));
                } else {
                    underWay.remove(random.nextInt(underWay.size())).run();
                }
            }
            calm = true;
            for (int attempt = 0; attempt < 3; attempt++) {
                nodes.get("a").propose();
                while (!underWay.isEmpty()) {
                    underWay.remove(0).run();
                }
            }
        }

        private void start(VotingRights rights) {
            nodes.put(rights.voter().id(), new Life(new VoterState(PLACEMENT, rights, AcceptorState.NONE)));
        }
    }

    @Test
    @Tag("medium")
    void exactly_one_list_is_elected() {
        Seeds.forEach(500, (random, number) -> {
            Run run = new Run(random);
            run.play();
            assertThat(run.elected).hasSize(1);
        });
    }
}
