package io.kvorum.cli.transfer;

import io.kvorum.json.fast.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a {@linkplain BackupForm backup}, and finds out on the way whether it is whole and unchanged. */
public final class BackupReader implements Items {
    private static final int TAIL_BYTES = 256;
    private static final Pattern LAST_LINE =
            Pattern.compile("\n(" + Pattern.quote(BackupForm.END) + "(\\d{1,18}),.*)$");

    private final Lines lines;
    private final MessageDigest digest = BackupForm.sha256();
    private final String header;
    private final String wanted;
    private long keys;
    private boolean ended;
    private boolean incomplete;

    /** @throws DamagedException when it is no backup, or one that this version cannot read */
    public BackupReader(InputStream in) throws IOException {
        this(in, "");
    }

    /** Reads only the keys that begin with {@code wanted}. All lines are still checked. */
    public BackupReader(InputStream in, String wanted) throws IOException {
        this.wanted = wanted;
        lines = new Lines(TextSource.utf8(in, null));
        byte[] first = read();
        if (first == null) {
            throw new DamagedException("the file is empty, so it is not a backup");
        }
        String begins = "{\"" + BackupForm.MARK + "\":";
        header = new String(first, StandardCharsets.UTF_8);
        if (!header.startsWith(begins)) {
            throw new DamagedException("the file is not a backup. Use \"kvorum import\" for other formats");
        }
        if (!header.startsWith(begins + BackupForm.VERSION + ",")) {
            throw new DamagedException("the backup was written by a newer version of kvorum. Upgrade to read it");
        }
        check(first);
        count(first);
    }

    /** The prefix that the backup was made with; empty if it covers the whole cluster. */
    public String prefix() {
        return Objects.requireNonNullElse(RawJson.textOfMember(header, "prefix"), "");
    }

    public Origin origin() {
        return Origin.of(RawJson.textOfMember(header, "cluster"), RawJson.textOfMember(header, "clusterId"));
    }

    /**
     * How many keys a backup holds according to its last line. The lines before it are not read.
     *
     * @throws DamagedException when that line is missing or was changed
     */
    public static long statedKeys(Path file) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            channel.position(Math.max(0, channel.size() - TAIL_BYTES));
            byte[] tail = Channels.newInputStream(channel).readNBytes(TAIL_BYTES);
            Matcher end = LAST_LINE.matcher(new String(tail, StandardCharsets.UTF_8));
            byte[] line = end.find() ? end.group(1).getBytes(StandardCharsets.UTF_8) : null;
            if (line == null || !Checksum.matches(line, 0, line.length)) {
                throw new DamagedException("the backup's last line is missing or corrupt");
            }
            return Long.parseLong(end.group(2));
        }
    }

    /** When the backup began, for people. */
    public String created() {
        return RawJson.textOfMember(header, "created");
    }

    /**
     * Reads all of it.
     *
     * @return how many keys it holds
     * @throws DamagedException when something was changed or is missing
     */
    public long verify() throws IOException {
        while (nextLine() != null) {
            // Each line is checked where it is read.
        }
        return keys;
    }

    /** Whether it is a partial backup; known once all of it was read. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** @throws DamagedException instead of what was changed, or when something is missing before the end */
    @Override
    public Item next() throws IOException {
        for (byte[] line = nextLine(); line != null; line = nextLine()) {
            Item item = EntryForm.read(lines.number(), line);
            if (Objects.requireNonNullElse(item.key(), "").startsWith(wanted)) {
                return item;
            }
        }
        return null;
    }

    private byte[] nextLine() throws IOException {
        if (ended) {
            return null;
        }
        byte[] line = read();
        if (line == null) {
            throw new DamagedException("the backup is truncated after " + keys + " keys");
        }
        check(line);
        String start = new String(line, 0, Math.min(line.length, 200), StandardCharsets.UTF_8);
        if (!start.startsWith(BackupForm.END)) {
            count(line);
            keys++;
            return line;
        }
        ended = true;
        String sha256 = HexFormat.of().formatHex(digest.digest());
        incomplete = start.startsWith(BackupForm.end(keys, true, sha256));
        if (!incomplete && !start.startsWith(BackupForm.end(keys, false, sha256))) {
            throw new DamagedException("the backup is corrupt. Some lines are missing or out of order; " + keys
                    + (keys == 1 ? " key was read" : " keys were read"));
        }
        if (lines.next() != null) {
            throw new DamagedException("the backup has extra data after its end marker");
        }
        return null;
    }

    /** On its way through Windows a backup may have got other line ends. */
    private byte[] read() throws IOException {
        byte[] line = lines.next();
        boolean hasReturn = line != null && line.length > 0 && line[line.length - 1] == '\r';
        return hasReturn ? Arrays.copyOf(line, line.length - 1) : line;
    }

    private void check(byte[] line) throws IOException {
        if (!Checksum.matches(line, 0, line.length)) {
            throw new DamagedException(
                    lines.ended()
                            ? "line " + lines.number() + " is corrupt or was edited; its checksum does not match"
                            : "the backup is truncated at line " + lines.number());
        }
    }

    private void count(byte[] line) {
        digest.update(line);
        digest.update((byte) '\n');
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }

    /** What is wrong with a backup, as the end of a sentence. */
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedException(String reason) {
            super(reason);
        }
    }
}
