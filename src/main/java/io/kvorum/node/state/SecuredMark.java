package io.kvorum.node.state;

import io.kvorum.port.Disk;
import io.kvorum.storage.metadata.SealedJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record that a node has required accounts. It consists of two files, of which either is enough and only the
 * existence counts, so no damage to one file can open the node. All methods block.
 */
public final class SecuredMark {
    private static final Logger LOG = LoggerFactory.getLogger(SecuredMark.class);
    private static final List<String> FILES = List.of("secured.json", "secured-copy.json");

    private SecuredMark() {}

    public static boolean exists(Disk disk) throws IOException {
        for (String name : FILES) {
            if (disk.exists(name)) {
                return true;
            }
        }
        return false;
    }

    /** Only warns of a failure, because a node with a full disk must still start. */
    public static void write(Disk disk) {
        try {
            for (String name : FILES) {
                if (!disk.exists(name)) {
                    create(disk, name);
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "Could not record in the data directory that this node requires accounts, so a restart without"
                            + " them might not be refused. The next start will try again. Cause: {}",
                    e.getMessage());
        }
    }

    /** The name comes first, since a full disk often still takes an empty file. */
    private static void create(Disk disk, String name) throws IOException {
        try (Disk.DiskFile file = disk.open(name)) {
            disk.syncDirectory();
            file.write(
                    0,
                    ByteBuffer.wrap(new SealedJson().put("accounts", "required").seal()));
            file.sync();
        }
    }

    public static void clear(Disk disk) throws IOException {
        if (exists(disk)) {
            for (String name : FILES) {
                disk.delete(name);
            }
            disk.syncDirectory();
        }
    }
}
