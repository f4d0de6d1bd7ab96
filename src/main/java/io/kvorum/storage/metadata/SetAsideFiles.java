package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.storage.StoragePorts;
import io.kvorum.version.Record;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The writer of {@code set-aside-<millis>.ndjson}, which receives the records from outdated data files that the node no
 * longer serves. Used on the store's thread.
 */
public final class SetAsideFiles {
    private static final Pattern NAME = Pattern.compile("set-aside-[0-9]+\\.ndjson");

    private final StoragePorts ports;
    private final SmallFiles files;
    private final Consumer<String> notices;

    /** The file's name, or null until this process first sets a record aside. */
    private String asideFile;

    /** The length of the file's complete lines. Used only in the background. */
    private long asideBytes;

    public SetAsideFiles(StoragePorts ports, SmallFiles files, Consumer<String> notices) {
        this.ports = ports;
        this.files = files;
        this.notices = notices;
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Saves these records for the operator. {@code done} behaves as in {@link SmallFiles#replace}. */
    public void setAside(List<Record> records, Consumer<Throwable> done) {
        if (asideFile == null) {
            asideFile = "set-aside-" + ports.clock().wallMillis() + ".ndjson";
            notices.accept(
                    "This node's data is out of date: some of its values appear to have been deleted on the"
                            + " other replicas, so they are being moved to " + asideFile
                            + ". List them with \"kvorum restore FILE --dry-run\", restore any that you still need, and then delete the file");
        }
        String name = asideFile;
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Record record : records) {
            lines.writeBytes(record.line());
            lines.write('\n');
        }
        files.change(name, () -> append(name, lines.toByteArray()), done);
    }

    private void append(String name, byte[] lines) throws IOException {
        try (Disk.DiskFile file = ports.disk().open(name)) {
            // The operator may have deleted the file meanwhile.
            asideBytes = Math.min(asideBytes, file.size());
            // An earlier attempt may have left half a line on a full disk.
            file.truncate(asideBytes);
            file.write(asideBytes, ByteBuffer.wrap(lines));
            Durable.sync(file, name);
        }
        Durable.syncDirectory(ports.disk());
        asideBytes += lines.length;
    }
}
