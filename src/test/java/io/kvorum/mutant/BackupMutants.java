package io.kvorum.mutant;

import java.util.List;

/** What a backup takes from earlier files. */
final class BackupMutants {
    private static final String VERSIONS = "request/KnownVersions.java";
    private static final String HEADER = "cli/transfer/BackupHeader.java";
    private static final String SCHEDULED = "cli/backup/ScheduledBackup.java";
    private static final String PREDECESSOR = "cli.backup.PredecessorTest";
    private static final String INTERRUPTED = "cli.backup.InterruptedBackupTest";
    private static final String FILES = "the command decides, not a node";

    static final List<Mutant> ALL = List.of(
            Mutant.of("backup-ignores-dots", "A changed value passes for unchanged if it has the same timestamp.")
                    .in(VERSIONS, "XXH3.hashCharsToLong(key), dots", "XXH3.hashCharsToLong(key), 0")
                    .caughtByTest("request.KnownVersionsTest", "two writes rarely share a timestamp"),
            Mutant.of("backup-ignores-timestamps", "A dot that a clone has repeated passes for the same write.")
                    .in(VERSIONS, "value.timestamp().packed()", "0")
                    .caughtByTest("request.KnownVersionsTest", "no simulated node is cloned"),
            Mutant.of("backup-ignores-expiry", "A version says nothing of when its values expire.")
                    .in(VERSIONS, "value.expiresMillis()", "0")
                    .caughtByTest("request.KnownVersionsTest", "a changed TTL usually changes the dot too"),
            Mutant.of("backup-trusts-one-replica", "A key passes for unchanged if one stale replica says so.")
                    .in("replication/ListCoordination.java", "!key.merged().isAlike()", "false")
                    .caughtByTest("replication.ListCoordinationTest", "the seeds take no backups"),
            Mutant.of(
                            "backup-reads-past-its-window",
                            "A page goes on behind the keys whose versions the backup has sent.")
                    .in("cli/transfer/BackupRun.java", "window.versions(), window.upTo()", "window.versions(), null")
                    .caughtByTest(PREDECESSOR, FILES),
            Mutant.of(
                            "backup-trusts-damaged-predecessor",
                            "Lines of a predecessor stay although its digest does not match.")
                    .in("cli/transfer/Predecessor.java", "if (!isUnfinished) {", "if (false) {")
                    .caughtByTest(PREDECESSOR, FILES),
            Mutant.of("backup-of-another-cluster-used", "Another cluster's files are reused and continued.")
                    .in(HEADER, "origin.equals(other.origin)", "true")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-of-another-prefix-continued", "The unfinished backup of another prefix is continued.")
                    .in(HEADER, "prefix.equals(other.prefix)", "true")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-continued-from-the-start", "A continued backup lists its first keys again.")
                    .in(
                            "cli/transfer/BackupRun.java",
                            "backup.resumesAfter(), FIRST_PAGE_KEYS",
                            "null, FIRST_PAGE_KEYS")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-continued-unchecked", "An unfinished backup is continued without checking its lines.")
                    .in("cli/transfer/BackupReader.java", "reader.check(line);", "")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-continued-after-days", "An unfinished backup is continued however old it is.")
                    .in(SCHEDULED, "        if (isOld(part)) {", "        if (false) {")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of(
                            "backup-continued-with-weaker-reads",
                            "What was read from one replica becomes part of a quorum backup.")
                    .in(SCHEDULED, "Objects.equals(part.header().readQuorum(), header.readQuorum())", "true")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of(
                            "backup-continued-behind-a-newer-one",
                            "An unfinished backup is continued although a later one is complete.")
                    .in(SCHEDULED, "!former.began()", "false && !former.began()")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-spans-two-clusters", "A backup ends well although its cluster came back empty.")
                    .in("cli/transfer/BackupRun.java", "!origin.equals(now)", "false")
                    .caughtByTest(INTERRUPTED, FILES));

    private BackupMutants() {}
}
