package io.kvorum.protocol;

import io.kvorum.replication.watch.JournalMessages.Notice;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.RecordDigest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * The notices of a new view's sweep as one Base64 text. There is one for every key and member, and JSON objects are slow for that many.
 *
 * <pre>(key, fingerprint, flags, [digest], [voter list], [length, record])*</pre>
 *
 * <p>Numbers and texts are as {@link java.io.DataOutput} writes them. The flags say which of the optional parts follow.
 */
final class PackedNotices {
    private static final int DIGEST = 1;
    private static final int VOTE = 2;
    private static final int RECORD = 4;

    private PackedNotices() {}

    static String encode(List<Notice> notices) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            for (Notice notice : notices) {
                write(notice, out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Writing notices to memory failed", e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static void write(Notice notice, DataOutputStream out) throws IOException {
        out.writeUTF(notice.key());
        out.writeLong(notice.fingerprint());
        out.writeByte((notice.digest() == null ? 0 : DIGEST)
                | (notice.isReserved() ? VOTE : 0)
                | (notice.record() == null ? 0 : RECORD));
        if (notice.digest() != null) {
            out.writeLong(notice.digest().high());
            out.writeLong(notice.digest().low());
        }
        if (notice.isReserved()) {
            out.writeUTF(notice.voterList());
        }
        if (notice.record() != null) {
            byte[] line = notice.record().line();
            out.writeInt(line.length);
            out.write(line);
        }
    }

    /** @throws IllegalArgumentException if the text is malformed or truncated */
    static List<Notice> decode(String text) {
        DataInputStream in =
                new DataInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)));
        List<Notice> notices = new ArrayList<>();
        try {
            while (in.available() > 0) {
                notices.add(read(in));
            }
        } catch (IOException | MalformedRecordException e) {
            throw new IllegalArgumentException("the packed notices are malformed or truncated", e);
        }
        return notices;
    }

    private static Notice read(DataInputStream in) throws IOException, MalformedRecordException {
        String key = in.readUTF();
        long fingerprint = in.readLong();
        int flags = in.readByte();
        RecordDigest digest = (flags & DIGEST) == 0 ? null : new RecordDigest(in.readLong(), in.readLong());
        String voterList = (flags & VOTE) == 0 ? null : in.readUTF();
        Record record = (flags & RECORD) == 0 ? null : RecordCodec.decode(in.readNBytes(in.readInt()));
        if (record != null && !record.key().equals(key)) {
            throw new IllegalArgumentException("a notice has the record of another key");
        }
        return new Notice(key, fingerprint, digest, voterList != null, voterList, record);
    }
}
