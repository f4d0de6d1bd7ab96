package io.kvorum.cli.backupfile;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.GzipBlocks;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Lines;
import io.kvorum.cli.entry.Pace;
import io.kvorum.cli.entry.ResumePoint;
import io.kvorum.cli.entry.TextSource;
import io.kvorum.json.fast.Checksum;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipException;

/** Reads a {@linkplain BackupForm backup}, and verifies along the way that it is complete and unmodified. */
public final class BackupReader implements Items {
    private static final int TAIL_BYTES = 512;
    private static final int STEP_BYTES = 256 << 10;
    private static final byte[] LINE_END = {'\n'};
    private static final Pattern LAST_LINE =
            Pattern.compile("(?:^|\n)(" + Pattern.quote(BackupForm.END) + "(\\d{1,18}),.*)$");

    private final Lines lines;
    private final BackupHeader header;
    private final BackupDigest digest;
    private final String wanted;
    private Pace pace = Pace.UNLIMITED;
    private long unreportedBytes;
    private long keys;
    private boolean ended;
    private boolean incomplete;

    /** @throws DamagedException if the input is not a backup, or has a format that this version cannot read */
    public BackupReader(InputStream in) throws IOException {
        this(in, "");
    }

    /** Reads only the keys that begin with {@code wanted}. All lines are still checked. */
    public BackupReader(InputStream in, String wanted) throws IOException {
        this.wanted = wanted;
        lines = new Lines(TextSource.ownFile(in));
        byte[] first = read();
        if (first == null) {
            throw new DamagedException("the file is empty, so it is not a backup");
        }
        header = BackupHeader.read(new String(first, StandardCharsets.UTF_8));
        digest = header.digest().begin();
        check(first);
        count(first);
    }

    /** Reports reading as progress, even for skipped lines. Reading does not count against the rate limit. */
    public BackupReader reportingTo(Pace task) {
        pace = task;
        return this;
    }

    /** How many keys have been read so far, wanted or not. */
    public long keys() {
        return keys;
    }

    public BackupHeader header() {
        return header;
    }

    /** The prefix that the backup was made with; empty if it covers the whole cluster. */
    public String prefix() {
        return header.prefix();
    }

    /**
     * How many keys a backup holds according to its last line. The lines before it are not read.
     *
     * @throws DamagedException when that line is missing or was changed
     */
    public static long statedKeys(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            byte[] tail = ResumePoint.read(channel, Math.max(0, channel.size() - TAIL_BYTES), TAIL_BYTES);
            byte[] text = GzipBlocks.isFormatOf(channel) ? GzipBlocks.lastContent(tail) : tail;
            Matcher end = LAST_LINE.matcher(new String(text, StandardCharsets.UTF_8));
            byte[] line = end.find() ? end.group(1).getBytes(StandardCharsets.UTF_8) : null;
            if (line == null || !Checksum.matches(line, 0, line.length)) {
                throw new DamagedException("the backup's last line is missing or corrupt");
            }
            return Long.parseLong(end.group(2));
        }
    }

    /**
     * Reads and verifies the rest of the backup.
     *
     * @return the number of keys in it
     * @throws DamagedException if anything was changed or is missing
     */
    public long verify() throws IOException {
        while (nextLine() != null) {
            // Reading a line verifies it.
        }
        return keys;
    }

    /** Whether the backup is partial. This is known only after its last line has been read. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /**
     * Reads the next wanted key.
     *
     * @throws DamagedException if a line was changed or is missing
     */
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

    /** The line of the next key, with its checksum; null at the end. */
    byte[] nextLine() throws IOException {
        if (ended) {
            return null;
        }
        byte[] line = read();
        if (line == null) {
            throw new DamagedException("the backup is truncated after " + keys + " keys");
        }
        check(line);
        if (!BackupForm.isEnd(line)) {
            count(line);
            keys++;
            return line;
        }
        ended = true;
        String end = new String(line, StandardCharsets.UTF_8);
        String member = digest.member();
        incomplete = end.startsWith(BackupForm.end(keys, true, member));
        if (!incomplete && !end.startsWith(BackupForm.end(keys, false, member))) {
            throw new DamagedException("the backup is corrupt. Some lines are missing or out of order; " + keys
                    + (keys == 1 ? " key was read" : " keys were read"));
        }
        if (read() != null) {
            throw new DamagedException("the backup has extra data after its end marker");
        }
        return null;
    }

    /** Reads a line, and accepts CRLF because the backup may have passed through Windows. */
    private byte[] read() throws IOException {
        byte[] line;
        try {
            line = lines.next();
        } catch (EOFException | ZipException e) {
            throw new DamagedException("the compressed backup is truncated or corrupt after " + keys + " keys");
        }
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
        digest.update(line, line.length);
        digest.update(LINE_END, 1);
        unreportedBytes += line.length;
        if (unreportedBytes >= STEP_BYTES) {
            unreportedBytes = 0;
            pace.advanced(0);
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }

    /** A backup is damaged or unsupported. The message is a clause that ends a sentence. */
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedException(String reason) {
            super(reason);
        }
    }
}
