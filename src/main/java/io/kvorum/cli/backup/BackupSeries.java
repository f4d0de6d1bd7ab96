package io.kvorum.cli.backup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The backups of one cluster and prefix. Decides which of them have expired, and which are candidates for a restore.
 *
 * <p>A cluster that lost all its disks has a new id, so it starts a new series. After any other loss, such as a mistaken delete, the series
 * continues, and only the key count shows the loss.
 */
final class BackupSeries {
    private final List<Backup> newestFirst;

    /** Selects the series of a readable backup from all backups in its directory, given oldest first. */
    BackupSeries(Backup member, List<Backup> all) {
        newestFirst = new ArrayList<>(all);
        newestFirst.removeIf(other ->
                !member.origin().equals(other.origin()) || !member.prefix().equals(other.prefix()));
        Collections.reverse(newestFirst);
    }

    /** The backups to remove. Backups of unknown origin are all kept, because they may come from several clusters. */
    List<Backup> expired(int keep) {
        List<Backup> spared = beforeLosses(keep);
        return newestFirst.stream()
                .skip(keep)
                .filter(backup -> backup.origin().isKnown() && !spared.contains(backup))
                .toList();
    }

    /** The newest backup, followed by the last backup before each loss if that one has more keys. */
    List<Backup> candidates() {
        Backup newest = newestFirst.get(0);
        List<Backup> candidates = new ArrayList<>(List.of(newest));
        beforeLosses(newestFirst.size()).stream()
                .filter(backup -> backup.keys() > newest.keys())
                .forEach(candidates::add);
        return candidates;
    }

    /**
     * The last backup before each loss of more than half the keys. Beyond the newest {@code keep}, each has more than twice the keys of the
     * one after it, which limits their number.
     */
    private List<Backup> beforeLosses(int keep) {
        List<Backup> found = new ArrayList<>();
        long fewestSince = newestFirst.get(0).keys();
        for (int age = 1; age < newestFirst.size(); age++) {
            Backup backup = newestFirst.get(age);
            if (backup.keys() > 2 * fewestSince) {
                found.add(backup);
                fewestSince = backup.keys();
            } else if (age < keep) {
                fewestSince = Math.min(fewestSince, backup.keys());
            }
        }
        return found;
    }
}
