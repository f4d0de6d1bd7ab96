package io.kvorum.cli.backup;

import io.kvorum.cli.command.FileReplacement;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** The name of a scheduled backup, such as {@code kvorum-20301224T020000Z.backup.gz}. */
record BackupName(Instant began, boolean isCompressed) {
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                    "'kvorum-'uuuuMMdd'T'HHmmss'Z.backup'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String GZIP = ".gz";

    /** Empty if the file is not named like a backup. */
    static Optional<BackupName> of(Path file) {
        return parse(file.getFileName().toString());
    }

    static boolean isPart(Path file) {
        return file.getFileName().toString().endsWith(FileReplacement.PART)
                && parse(withoutPart(file)).isPresent();
    }

    /** The final name of an unfinished backup. The file must satisfy {@link #isPart}. */
    static BackupName ofPart(Path file) {
        return parse(withoutPart(file)).orElseThrow();
    }

    private static String withoutPart(Path file) {
        String name = file.getFileName().toString();
        return name.substring(0, name.length() - FileReplacement.PART.length());
    }

    private static Optional<BackupName> parse(String name) {
        boolean isCompressed = name.endsWith(GZIP);
        String plain = isCompressed ? name.substring(0, name.length() - GZIP.length()) : name;
        try {
            return Optional.of(new BackupName(FORMAT.parse(plain, Instant::from), isCompressed));
        } catch (DateTimeException otherName) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return FORMAT.format(began) + (isCompressed ? GZIP : "");
    }
}
