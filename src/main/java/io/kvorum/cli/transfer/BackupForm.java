package io.kvorum.cli.transfer;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The form of a backup: a line that says so, a line for each key as an export has it, and a last line with their number and the
 * SHA-256 of all before. Each line ends with its own checksum, so that one from a pipe can be judged before it is written.
 *
 * <p>The first line names the {@code prefix}, {@code cluster} and {@code clusterId}, if the backup has them. Older versions ignore these
 * fields and restore the keys.
 *
 * <p>The last line of a partial backup says {@code "incomplete":true}. Versions that know no such backups refuse it as damaged.
 */
final class BackupForm {
    /** The first member of the first line; its value is the version of the form. */
    static final String MARK = "kvorumBackup";

    static final int VERSION = 1;

    /** How the last line begins, and no line of a key. */
    static final String END = "{\"keys\":";

    private BackupForm() {}

    static String end(long keys, boolean incomplete, String sha256) {
        return END + keys + (incomplete ? ",\"incomplete\":true" : "") + ",\"sha256\":\"" + sha256 + "\"";
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }
}
