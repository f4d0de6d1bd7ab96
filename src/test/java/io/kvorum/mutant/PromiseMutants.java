package io.kvorum.mutant;

import java.util.List;

/** How a node keeps the Paxos promises that it has not synced. */
final class PromiseMutants {
    private static final String PROMISES = "storage/engine/UnsyncedPromises.java";
    private static final String ACCEPTOR = "storage/engine/DurableAcceptor.java";
    private static final String STORE = "storage.engine.UnsyncedPromisesTest";
    private static final String SCHEDULES = "sim.moves.UnsyncedPromiseSchedulesTest";
    private static final String READ = "replication/paxos/ReadPhase.java";
    private static final String RESTARTS = "sim.moves.RestartPromiseSchedulesTest";
    private static final String FAULTS = "sim.moves.PromiseFaultSchedulesTest";

    static final List<Mutant> ALL = List.of(
            Mutant.of("promise-beyond-horizon", "A promise above the horizon is not synced.")
                    .in(PROMISES, "ballot.millis() >= horizon.durableMillis()", "false")
                    .caughtByTest(STORE, "a crash must fall between two competing rounds"),
            Mutant.of("horizon-used-before-fsync", "A horizon counts before it is on disk.")
                    .in(PROMISES, "ballot.millis() >= horizon.durableMillis()", "ballot.millis() >= horizon.millis()")
                    .caughtByTest(STORE, "a crash must fall between two competing rounds"),
            Mutant.of("first-promise-unsynced", "The promise that reserves a key is not synced.")
                    .in(ACCEPTOR, "maySkipSync && before.isReserved()", "maySkipSync")
                    .caughtByTest(STORE, "a crash must fall between two competing rounds"),
            Mutant.of("unsynced-promise-over-pending", "A key counts as reserved before that is on disk.")
                    .in(ACCEPTOR, "!appender.awaitsCommit(prepare.key()) && ", "")
                    .caughtByTest(STORE, "a crash must fall between two competing rounds"),
            Mutant.of("no-restart-promise", "A start ignores the horizon.")
                    .in(PROMISES, "raiseRestartPromise(horizon.millis());", "")
                    .caughtByTest(FAULTS, "a crash must fall between two competing rounds"),
            Mutant.of("stop-forgets-restart-promise", "A clean stop forgets the restart promise.")
                    .in(PROMISES, "horizon.save(boundMillis(), failure", "horizon.save(0, failure")
                    .caughtByTest(STORE, "a crash must fall between two competing rounds"),
            Mutant.of("vote-ignores-unsynced-promise", "A vote heeds only the promise in the record.")
                    .in(ACCEPTOR, "Acceptor.breaks(message, after.promised(), promised)", "false")
                    .caughtByTest(FAULTS, "two rounds must compete"),
            Mutant.of("read-misses-unsynced-promise", "A linearizable read sees only the promise in the record.")
                    .in(ACCEPTOR, "stored.map(this::asReported)", "stored")
                    .caughtByTest(STORE, "the history stays linearizable"),
            Mutant.of("read-misses-restart-promise", "A linearizable read does not see the restart promise.")
                    .in(ACCEPTOR, "wallMillis, hasRestartPromise,", "wallMillis, false,")
                    .caughtByTest(RESTARTS, "the history stays linearizable"),
            Mutant.of("restart-promise-seen-briefly", "Reads see the restart promise for only ten seconds.")
                    .in(
                            ACCEPTOR,
                            "wallMillis, hasRestartPromise,",
                            "wallMillis, hasRestartPromise && wallMillis < unsynced.restartMillis() + 10_000,")
                    .caughtByTest(RESTARTS, "the history stays linearizable"),
            Mutant.of("agreement-hides-restart-promise", "A read skips its round whenever all replicas agree.")
                    .in(READ, "(votes.hasRoomForRound() || (", "((")
                    .caughtByTest(RESTARTS, "the history stays linearizable"),
            Mutant.of(
                            "full-disk-hides-restart-promise",
                            "On full disks, a linearizable read ignores an absent replica.")
                    .in(READ, "votes.isGrantedByAll()", "true")
                    .caughtByTest(RESTARTS, "the history stays linearizable"),
            Mutant.of("restart-promise-blocks-full-reads", "After a crash, reads need a round even on full disks.")
                    .in(ACCEPTOR, "capacity.refusesValues()", "false")
                    .caughtByTest(RESTARTS, "requests may fail during faults"),
            Mutant.of("plain-read-ignores-restart-promise", "A plain read ignores a restart promise.")
                    .in(READ, "return votes.mayMissPromise()", "return !isPlain && votes.mayMissPromise()")
                    .caughtByTest(RESTARTS, "the history stays linearizable"),
            Mutant.of("one-crash-costs-rounds", "A read does not wait for a majority without a restart promise.")
                    .in(READ, "votes.awaitsVotes()", "false")
                    .caughtByTest(RESTARTS, "it only costs time"),
            Mutant.of("restart-promise-blocks-purge", "The floor never rises to the restart promise.")
                    .in("replication/purge/ReservedRecords.java", "restartMillis <= highestMillis", "false")
                    .caughtByTest(RESTARTS, "simulated tombstones are soon purged anyway"),
            Mutant.of("copy-ignores-unsynced-promise", "A copy heeds only the promise in the record.")
                    .in("paxos/Acceptor.java", "return areBelow &&", "return false &&")
                    .caughtByTest(STORE, "a crash must fall between two competing rounds"),
            Mutant.of(
                            "earlier-transfer-opens-no-promise",
                            "A record that lacks a promise is ignored if a later write came first.")
                    .in("storage/engine/Appender.java", " || (received && limits.isReserved(copy))", "")
                    .caughtByTest(STORE, "a replica must change while a promise is lost"),
            Mutant.of("expiry-hides-restart-promise", "A read takes a dropped value for gone despite a lost promise.")
                    .in(ACCEPTOR, "= wasDropped ?", "= false ?")
                    .caughtByTest(STORE, "a renewal must stay on one replica until the value has expired"),
            Mutant.of("crash-reserves-plain-keys", "The restart promise also applies to plain keys.")
                    .in("storage/engine/Appender.java", "limits.isReserved(held) && ", "")
                    .caughtByTest(STORE, "the history stays linearizable"),
            Mutant.of("full-disk-forgets-promises", "A dropped batch takes the unsynced promises with it.")
                    .in(
                            "storage/engine/Appender.java",
                            "pending.clear();",
                            "pending.clear(); unsynced.copy().keySet().forEach(unsynced::remove);")
                    .caughtByTest(FAULTS, "the disk must fill between two competing rounds"),
            Mutant.of("purge-under-unsynced-promise", "A key with an unsynced promise is purged.")
                    .in("storage/engine/Appender.java", " || unsynced.contains(key)", "")
                    .caughtByTest(FAULTS, "a round must begin during the purge"),
            Mutant.of(
                            "purge-under-restart-promise",
                            "A reserved key is purged while the floor is below the restart promise.")
                    .in(
                            "replication/purge/ReservedRecords.java",
                            "engine.unsyncedPromises().restartMillis() <= floorMillis",
                            "true")
                    .caughtByTest(FAULTS, "a round must begin during the purge"),
            Mutant.of(
                            "tombstone-purge-under-restart-promise",
                            "A reserved tombstone is purged under a recent restart promise.")
                    .in("replication/purge/TombstoneGuard.java", "!mayHaveRecentPromise(held, now)", "true")
                    .caughtByTest(STORE, "a round must begin during the purge"),
            Mutant.of(
                            "handover-omits-unsynced-promises",
                            "The bound for a transfer or a stop omits the promises in memory.")
                    .in(PROMISES, "ballot -> ballot.millis() + 1", "ballot -> 0")
                    .caughtByTest(FAULTS, "a replica must change while a promise is lost"),
            Mutant.of("move-inherits-no-promises", "A range transfer brings no restart promise.")
                    .in("node/coordinator/CoordinatorService.java", ".compose(storage::inheritPromises)", "")
                    .caughtByTest(SCHEDULES, "a replica must change while a promise is lost"),
            Mutant.of("voter-inherits-no-promises", "A transfer of reserved keys brings no restart promise.")
                    .in("node/coordinator/ClusterVoters.java", ".compose(storage::inheritPromises)", "")
                    .caughtByTest(SCHEDULES, "a replica must change while a promise is lost"),
            Mutant.of("reported-promise-not-repaired", "Read repair skips a replica that only reports its promise.")
                    .in("replication/paxos/PaxosReadRepair.java", "isOpen ? responded", "false ? responded")
                    .caughtByTest(SCHEDULES, "the replica with the promise must respond last"));

    private PromiseMutants() {}
}
