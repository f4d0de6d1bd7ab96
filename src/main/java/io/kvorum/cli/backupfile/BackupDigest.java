package io.kvorum.cli.backupfile;

import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvorum.text.Sha256;
import java.security.MessageDigest;
import java.util.HexFormat;

/** The digest of all that precedes the last line of a backup. It has no key, so it reveals damage but not forgery. */
public interface BackupDigest {
    /** The digest algorithm, which is the only difference between the backup formats. */
    enum Kind {
        /** Every release reads this format. */
        SHA_256(1),
        /** A faster digest. Without hardware support, SHA-256 would take most of the time of a backup in which little has changed. */
        XXH3(2);

        private final int form;

        Kind(int form) {
            this.form = form;
        }

        int form() {
            return form;
        }

        BackupDigest begin() {
            return this == SHA_256 ? sha256() : xxh3();
        }
    }

    void update(byte[] bytes, int length);

    /** The digest as a JSON field for the last line. Call this only once. */
    String member();

    private static BackupDigest sha256() {
        MessageDigest digest = Sha256.newDigest();
        return new BackupDigest() {
            @Override
            public void update(byte[] bytes, int length) {
                digest.update(bytes, 0, length);
            }

            @Override
            public String member() {
                return "\"sha256\":\"" + HexFormat.of().formatHex(digest.digest()) + "\"";
            }
        };
    }

    private static BackupDigest xxh3() {
        HashStream128 stream = Hashing.xxh3_128().hashStream();
        return new BackupDigest() {
            @Override
            public void update(byte[] bytes, int length) {
                stream.putBytes(bytes, 0, length);
            }

            @Override
            public String member() {
                HashValue128 hash = stream.get();
                return "\"xxh128\":\"" + HexFormat.of().toHexDigits(hash.getMostSignificantBits())
                        + HexFormat.of().toHexDigits(hash.getLeastSignificantBits()) + "\"";
            }
        };
    }
}
