package io.kvorum.mutant;

import java.util.List;
import java.util.stream.Stream;

/** All bugs that are planted. */
final class Mutants {
    static final List<Mutant> ALL = Stream.of(
                    StorageMutants.ALL,
                    DiskMutants.ALL,
                    BadBlockMutants.ALL,
                    VersionMutants.ALL,
                    QuorumMutants.ALL,
                    MemberMutants.ALL,
                    MistakeMutants.ALL,
                    HealingMutants.ALL,
                    RepairMutants.ALL,
                    PurgeMutants.ALL,
                    TaskMutants.ALL,
                    TuningMutants.ALL,
                    PaxosMutants.ALL,
                    AddMutants.ALL,
                    QueueMutants.ALL,
                    PromiseMutants.ALL,
                    RetryMutants.ALL,
                    ClientMutants.ALL,
                    ReservedPurgeMutants.ALL,
                    ExclusionMutants.ALL,
                    ClockMutants.ALL,
                    VoterMutants.ALL,
                    WatchMutants.ALL,
                    BackupMutants.ALL,
                    RestoreMutants.ALL,
                    MoveMutants.ALL)
            .flatMap(List::stream)
            .toList();

    private Mutants() {}
}
