package io.kvorum.mutant;

import java.util.List;

/** What a backup takes from earlier files. */
final class BackupMutants {
    private static final String VERSIONS = "request/KnownVersions.java";
    private static final String HEADER = "cli/backupfile/BackupHeader.java";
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
                    .in("replication/list/ListCoordination.java", "!key.merged().isAlike()", "false")
                    .caughtByTest("replication.list.ListCoordinationTest", "the seeds take no backups"),
            Mutant.of(
                            "backup-reads-past-its-window",
                            "A page goes on behind the keys whose versions the backup has sent.")
                    .in("cli/bulk/BackupRun.java", "window.versions(), window.upTo()", "window.versions(), null")
                    .caughtByTest(PREDECESSOR, FILES),
            Mutant.of(
                            "backup-trusts-damaged-predecessor",
                            "Lines of a predecessor stay although its digest does not match.")
                    .in("cli/backupfile/Predecessor.java", "if (files.element().equals(complete)) {", "if (false) {")
                    .caughtByTest(PREDECESSOR, FILES),
            Mutant.of("backup-of-another-cluster-used", "Another cluster's files are reused.")
                    .in(HEADER, "origin.equals(other.origin)", "true")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-of-another-prefix-used", "The files of another prefix are reused.")
                    .in(HEADER, "prefix.equals(other.prefix)", "true")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of(
                            "backup-trusts-unfinished-values",
                            "A resumed backup takes over an earlier run's values without asking the cluster.")
                    .in(
                            "cli/bulk/BackupRun.java",
                            "new Asked(predecessor, null, FIRST_PAGE_KEYS);",
                            "new Asked(predecessor, null, FIRST_PAGE_KEYS);"
                                    + " for (byte[] line : asked.window.lines()) { backup.entry(line);"
                                    + " asked = new Asked(Predecessor.none(), io.kvorum.cli.entry.RawJson"
                                    + ".textOfMember(new String(line, \"UTF-8\"), \"key\"), FIRST_PAGE_KEYS); }")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-forgets-longer-attempt", "A short attempt replaces an earlier one that got further.")
                    .in(SCHEDULED, "part.bytes() <= longest", "longest > 0")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-moves-running-part", "A second backup to a file takes the part of one that is running.")
                    .in("cli/backup/NamedBackup.java", "FileReplacement.requireIdle(part);", "")
                    .caughtByTest(INTERRUPTED, FILES),
            Mutant.of("backup-commits-foreign-part", "Another command's unfinished file replaces a good backup.")
                    .in("cli/command/FileReplacement.java", "Files.size(next) != channel.size()", "false")
                    .caughtByTest("cli.command.FileReplacementTest", FILES),
            Mutant.of("backup-spans-two-clusters", "A backup ends well although its cluster came back empty.")
                    .in("cli/bulk/BackupRun.java", "!origin.equals(now)", "false")
                    .caughtByTest(INTERRUPTED, FILES));

    private BackupMutants() {}
}
