package io.kvorum.cli.backupfile;

import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.FastJson;
import io.kvorum.request.BackupPageJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A {@linkplain BackupPageJson response} converted to backup lines, with unchanged lines filled in from the predecessor.
 *
 * @param next the key after which the next page begins; null after the last page
 */
public record BackupPage(List<byte[]> lines, String next, boolean incomplete) {
    private static final byte[] KNOWN = FastJson.ascii(BackupPageJson.KNOWN);
    private static final byte[] END = FastJson.ascii(BackupPageJson.END);
    private static final byte[] VERSION = FastJson.ascii(BackupPageJson.VERSION);

    /** The length from the start of the version field to the end of its line. */
    private static final int VERSION_SUFFIX = VERSION.length + BackupPageJson.VERSION_DIGITS + 2;

    /** Converts a response. {@code known} are the lines whose versions were sent in the request. */
    public static BackupPage read(byte[] response, List<byte[]> known) throws IOException {
        List<byte[]> lines = new ArrayList<>();
        int at = 0;
        while (!ByteScan.hasAt(response, at, END)) {
            int end = ByteScan.indexOf(response, at, response.length, (byte) '\n');
            if (end == response.length) {
                throw malformed("its last line is missing");
            } else if (ByteScan.hasAt(response, at, KNOWN)) {
                lines.addAll(range(text(response, at + KNOWN.length, end), known));
            } else if (end - at > VERSION_SUFFIX && ByteScan.hasAt(response, end - VERSION_SUFFIX, VERSION)) {
                lines.add(BackupForm.line(response, at, end));
            } else {
                throw malformed("a key has no version");
            }
            at = end + 1;
        }
        try {
            Map<String, String> last = RawJson.members(text(response, at, response.length));
            if (!Integer.toString(lines.size()).equals(last.get("keys"))) {
                throw malformed("some of its lines are missing");
            }
            return new BackupPage(lines, RawJson.text(last.get("next")), "true".equals(last.get("incomplete")));
        } catch (NotReadable e) {
            throw malformed(e.getMessage());
        }
    }

    /** @param numbers for example {@code 0,12]} */
    private static List<byte[]> range(String numbers, List<byte[]> known) throws IOException {
        int comma = numbers.indexOf(',');
        try {
            int first = Integer.parseInt(numbers, 0, comma, 10);
            return known.subList(first, first + Integer.parseInt(numbers, comma + 1, numbers.indexOf(']'), 10));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed("it refers to versions that were not in the request");
        }
    }

    private static String text(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
    }

    private static IOException malformed(String cause) {
        return new IOException("the node returned a malformed list of keys. Cause: " + cause);
    }
}
