package io.kvorum.request;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32;

/**
 * Lets a node detect that a proxy has changed the key in a path, for example from {@code a/../b} to {@code b}. The checksum is sent in a
 * header. The key itself might not fit in a header.
 */
public final class KeyChecksum {
    public static final String HEADER = "X-Kvorum-Key-Checksum";

    private KeyChecksum() {}

    /** The CRC-32 of the key's UTF-8, as eight hex digits. */
    public static String of(String key) {
        CRC32 crc = new CRC32();
        crc.update(key.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
