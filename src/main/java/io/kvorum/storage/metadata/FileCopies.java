package io.kvorum.storage.metadata;

import io.kvorum.json.fast.Checksum;
import io.kvorum.port.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The contents of the small files, kept in memory so that a damaged file can be rewritten. Runs only in the background. */
final class FileCopies {
    /**
     * The files that a start may have written. The snapshot has a check of its own, the markers are deleted or overwritten in place, and
     * any other name is the operator's.
     */
    private static final Set<String> ADOPTED = Set.of(
            Identity.FILE,
            PromiseFloor.FILE,
            PurgeFiles.FILE,
            "cleanup.json",
            "cluster.json",
            "levels.json",
            "lives.json",
            "placement.json",
            "secured.json",
            "secured-copy.json",
            "settled.json",
            "siblings.json",
            "transfer.json",
            "voters.json");

    private static final int MAX_BYTES = 1 << 20;

    private final Disk disk;
    private final Map<String, byte[]> contents = new TreeMap<>();

    FileCopies(Disk disk) {
        this.disk = disk;
    }

    /** Reads the intact files that have no copy yet. From now on they must change only through {@link #replace}. */
    void adoptExisting() throws IOException {
        for (String name : disk.list()) {
            if (ADOPTED.contains(name)) {
                adopt(name);
            }
        }
    }

    private void adopt(String name) {
        try (InputStream in = disk.read(name)) {
            byte[] content = in.readNBytes(MAX_BYTES);
            if (Checksum.matches(content, 0, content.length)) {
                contents.putIfAbsent(name, content);
            }
        } catch (IOException e) {
            // The start has done without this file's content, and the other files still need their copies.
        }
    }

    void replace(String name, byte[] content) throws IOException {
        disk.requireNotReplaced();
        // After a failure, the file may have either content.
        contents.remove(name);
        Durable.replace(disk, name, content);
        contents.put(name, content);
    }

    /** Rewrites each file that differs from its copy, after adding its name to the list. */
    void repair(Disk target, List<String> damaged) throws IOException {
        for (Map.Entry<String, byte[]> copy : contents.entrySet()) {
            if (!target.exists(copy.getKey()) || !holds(target.read(copy.getKey()), copy.getValue())) {
                damaged.add(copy.getKey());
                Durable.replace(target, copy.getKey(), copy.getValue());
            }
        }
    }

    private static boolean holds(InputStream file, byte[] content) {
        try (file) {
            return Arrays.equals(file.readNBytes(content.length + 1), content);
        } catch (IOException unreadable) {
            return false;
        }
    }
}
