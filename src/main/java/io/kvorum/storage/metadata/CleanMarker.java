package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;

/**
 * The proof of a clean shutdown, {@code clean.json}. It shows that no dot minted by this actor was lost, so the next
 * start may continue as the same actor. That start removes the file before serving any request, so the marker is
 * trusted only once.
 *
 * @param counter the highest counter that the actor used
 * @param lastCommit the last group commit in the log
 */
public record CleanMarker(String actor, long counter, long lastCommit) {
    public static final String FILE = "clean.json";

    public void write(Disk disk) throws IOException {
        byte[] line = new SealedJson()
                .put("actor", actor)
                .put("counter", counter)
                .put("lastCommit", lastCommit)
                .seal();
        Durable.replace(disk, FILE, line);
    }

    /**
     * Reads the marker.
     *
     * @return null if the file does not exist
     * @throws MalformedRecordException if the file is damaged
     */
    public static CleanMarker read(Disk disk) throws IOException, MalformedRecordException {
        if (!disk.exists(FILE)) {
            return null;
        }
        SealedJson json = SealedJson.parse(Identity.content(disk, FILE));
        return new CleanMarker(json.text("actor"), json.number("counter"), json.number("lastCommit"));
    }

    public static void consume(Disk disk) throws IOException {
        disk.delete(FILE);
        Durable.syncDirectory(disk);
    }
}
