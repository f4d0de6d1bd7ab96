package io.kvorum.cli.backupfile;

import io.kvorum.cli.backupfile.BackupReader.DamagedException;
import io.kvorum.cli.entry.RawJson;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;

/**
 * The first line of a backup. Older commands ignore unknown fields in it.
 *
 * @param digest stored as the format version
 * @param created when the backup began, by the command's clock
 * @param prefix the prefix of all its keys; empty for a backup of the whole cluster
 */
public record BackupHeader(BackupDigest.Kind digest, String created, String prefix, Origin origin) {
    private static final String BEGINS = "{\"" + BackupForm.MARK + "\":";

    /** The header of a backup that every release can read. */
    public BackupHeader(String created, String prefix, Origin origin) {
        this(BackupDigest.Kind.SHA_256, created, prefix, origin);
    }

    /** @throws DamagedException if the line is not a backup header, or has a format that this version cannot read */
    static BackupHeader read(String line) throws DamagedException {
        if (!line.startsWith(BEGINS)) {
            throw new DamagedException("the file is not a backup. Use \"kvorum import\" for other formats");
        }
        for (BackupDigest.Kind digest : BackupDigest.Kind.values()) {
            if (line.startsWith(BEGINS + digest.form() + ",")) {
                return new BackupHeader(
                        digest,
                        RawJson.textOfMember(line, "created"),
                        Objects.requireNonNullElse(RawJson.textOfMember(line, "prefix"), ""),
                        Origin.of(RawJson.textOfMember(line, "cluster"), RawJson.textOfMember(line, "clusterId")));
            }
        }
        throw new DamagedException("the backup was written by a newer version of kvorum. Upgrade to read it");
    }

    /** {@link #created} in milliseconds since 1970, or {@link Long#MAX_VALUE} if it is unreadable. */
    public long createdMillis() {
        try {
            return Instant.parse(String.valueOf(created)).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException unreadable) {
            return Long.MAX_VALUE;
        }
    }

    /** Whether both backups are known to cover the same cluster and prefix. */
    public boolean hasSameKeysAs(BackupHeader other) {
        return origin.isKnown() && origin.equals(other.origin) && prefix.equals(other.prefix);
    }

    public String json() {
        return BEGINS + digest.form() + member("created", created)
                + member("prefix", prefix.isEmpty() ? null : prefix)
                + member("cluster", origin.name())
                + member("clusterId", origin.id())
                + "}";
    }

    private static String member(String name, String textOrNull) {
        return textOrNull == null ? "" : ",\"" + name + "\":" + RawJson.string(textOrNull);
    }
}
