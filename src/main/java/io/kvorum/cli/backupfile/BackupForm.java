package io.kvorum.cli.backupfile;

import io.kvorum.cli.entry.RawJson;
import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.Checksum;
import io.kvorum.json.fast.FastJson;
import io.kvorum.request.BackupPageJson;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The backup format. A {@linkplain BackupHeader header line} is followed by one line per key, as in an export. The last line has the key
 * count and a {@linkplain BackupDigest digest} of everything before it. Each line ends with its own checksum, so that a line from a pipe
 * can be verified before it is restored.
 *
 * <p>A key's line may include its {@linkplain io.kvorum.request.KnownVersions version}. The field is called {@code clock}, because older
 * commands ignore that field but reject unknown ones.
 *
 * <p>The last line of a partial backup has {@code "incomplete":true}. Releases without partial backups reject it as damaged.
 */
public final class BackupForm {
    /** The header's first field, whose value is the format version. */
    public static final String MARK = "kvorumBackup";

    /** The start of the last line. No key's line starts this way. */
    static final String END = "{\"keys\":";

    /** What precedes the digits of a key's version. */
    static final String VERSION = ",\"clock\":\"";

    private static final byte[] END_BYTES = FastJson.ascii(END);
    private static final byte[] VERSION_BYTES = FastJson.ascii(VERSION);
    private static final byte[] KEY = FastJson.ascii("{\"key\":\"");

    /** The digits of a version, and their closing quote. */
    private static final int VERSION_LENGTH = BackupPageJson.VERSION_DIGITS + 1;

    private BackupForm() {}

    /** The last line, up to its checksum. */
    static String end(long keys, boolean incomplete, String digestMember) {
        return END + keys + (incomplete ? ",\"incomplete\":true," : ",") + digestMember;
    }

    static boolean isEnd(byte[] line) {
        return ByteScan.hasAt(line, 0, END_BYTES);
    }

    /** Turns a JSON object into a line by appending the checksum as its last field. */
    static byte[] line(String object) {
        byte[] bytes = object.getBytes(StandardCharsets.UTF_8);
        return Checksum.seal(bytes, bytes.length - 1);
    }

    /** Converts the entry between these indexes of a {@linkplain BackupPageJson page} into a backup line. */
    static byte[] line(byte[] page, int from, int to) {
        int digits = to - 1 - VERSION_LENGTH;
        int entry = digits - BackupPageJson.VERSION.length() - from;
        int open = entry + VERSION_BYTES.length + VERSION_LENGTH;
        byte[] line = Arrays.copyOfRange(page, from, from + open + Checksum.SUFFIX_LENGTH);
        System.arraycopy(VERSION_BYTES, 0, line, entry, VERSION_BYTES.length);
        System.arraycopy(page, digits, line, open - VERSION_LENGTH, VERSION_LENGTH);
        Checksum.sealInPlace(line, 0, open);
        return line;
    }

    /** Appends the digits of the key's version, or zeros if the line has none. */
    static void putVersion(byte[] line, FastJson digits) {
        int from = line.length - Checksum.SUFFIX_LENGTH - VERSION_LENGTH;
        if (from > VERSION_BYTES.length && ByteScan.hasAt(line, from - VERSION_BYTES.length, VERSION_BYTES)) {
            digits.put(line, from, from + BackupPageJson.VERSION_DIGITS);
        } else {
            digits.put(FastJson.ascii(HexFormat.of().toHexDigits(0L)));
        }
    }

    /** @throws BackupReader.DamagedException if the line does not begin with a key */
    static String key(byte[] line) throws BackupReader.DamagedException {
        int end = ByteScan.hasAt(line, 0, KEY) ? ByteScan.closingQuote(line, KEY.length, line.length) : 0;
        String key = RawJson.textOfMember(new String(line, 0, end, StandardCharsets.UTF_8) + "\"}", "key");
        if (key == null) {
            throw new BackupReader.DamagedException("a line has no key");
        }
        return key;
    }
}
