package io.kvorum.testing;

import io.kvorum.port.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The ways in which a test can damage a file in place, even while a running node has it open. */
public enum FileCorruption {
    FLIPPED,
    HALVED,
    EMPTIED,
    DELETED;

    /** Damages the file durably. A bit flip or a cut hits the middle of the content, not counting a log's trailing padding. */
    public void inject(FaultyDisk disk, String name) {
        String content = new String(disk.files().get(name), StandardCharsets.ISO_8859_1).stripTrailing();
        int middle = content.length() / 2;
        try (Disk.DiskFile file = disk.open(name)) {
            switch (this) {
                case FLIPPED -> file.write(middle, ByteBuffer.wrap(new byte[] {(byte) (content.charAt(middle) ^ 1)}));
                case HALVED -> file.truncate(middle);
                case EMPTIED -> file.truncate(0);
                case DELETED -> disk.delete(name);
            }
            file.sync();
            disk.syncDirectory();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
