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
    /** The snapshot has a check of its own, and the markers are deleted or overwritten in place. */
    private static final Set<String> EXCLUDED = Set.of("snapshot.json", CleanMarker.FILE, LossMark.FILE, SyncMark.FILE);

    private static final int MAX_BYTES = 1 << 20;

    private final Disk disk;
    private final Map<String, byte[]> contents = new TreeMap<>();

    FileCopies(Disk disk) {
        this.disk = disk;
    }

    /** Reads the intact files that have no copy yet. From now on they must change only through {@link #replace}. */
    void adoptExisting() throws IOException {
        for (String name : disk.list()) {
            if (name.endsWith(".json") && !EXCLUDED.contains(name)) {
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
            // The start has just read the node's own files, so this one is somebody else's.
        }
    }

    void replace(String name, byte[] content) throws IOException {
        // After a failure, the file may have either content.
        contents.remove(name);
        Durable.replace(disk, name, content);
        contents.put(name, content);
    }

    /** Rewrites each file that differs from its copy, after adding its name to the list. */
    void repair(List<String> damaged) throws IOException {
        for (Map.Entry<String, byte[]> copy : contents.entrySet()) {
            if (!disk.exists(copy.getKey()) || !holds(disk.read(copy.getKey()), copy.getValue())) {
                damaged.add(copy.getKey());
                Durable.replace(disk, copy.getKey(), copy.getValue());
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
