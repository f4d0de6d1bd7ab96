package io.kvorum.storage.metadata;

import io.kvorum.port.Tables;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;

/**
 * The first place of a file that does not read as it should.
 *
 * @param file its name
 * @param offset bytes from the start of the file
 * @param reason what is wrong there
 * @param proof why this was safely on disk once, which makes it corruption; null when it may be a torn tail
 */
public record Damage(String file, long offset, String reason, String proof) {
    public Damage provenBy(String quorumResult) {
        return proof != null ? this : new Damage(file, offset, reason, quorumResult);
    }

    public boolean isCorruption() {
        return proof != null;
    }

    /** The refusal to start, with the ways out. */
    public StorageException refusal() {
        return new StorageException(
                Kind.CORRUPT,
                file + " is corrupt at byte " + offset + ": " + reason + ". This is not a torn write: " + proof + ". "
                        + WAYS_OUT);
    }

    /** What an operator is told of a damaged table, with the ways out. */
    public static String ofTable(long number, String reason) {
        return Tables.name(number) + " is corrupt: " + reason + ". " + WAYS_OUT;
    }

    public static final String WAYS_OUT =
            "If the other replicas are healthy, move the data directory aside and restart to rebuild from them."
                    + " Otherwise, restore a backup, or start once with --salvage to keep what is readable";

    @Override
    public String toString() {
        return file + " at byte " + offset + " (" + reason + ")";
    }
}
