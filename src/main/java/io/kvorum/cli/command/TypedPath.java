package io.kvorum.cli.command;

import io.kvorum.failure.FailureCode.Exit;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Names of files on the command line. Java spells them by the locale, and under that of cron it knows only ASCII. A path that is
 * made from a URI has the right bytes all the same, as long as it does not pass through a string or a {@code java.io.File}.
 */
public final class TypedPath {
    /** What Java writes names of files in. */
    private static final Charset LOCALE = Charset.forName(System.getProperty("sun.jnu.encoding"));

    /** Linux's name for the working directory, which every locale can spell. */
    private static final Path WORKING_DIRECTORY = Path.of("/proc/self/cwd");

    private TypedPath() {}

    /** The file whose name has the bytes that were typed, which the locale may read as another text than UTF-8 does. */
    public static Path of(String typed) {
        if (!Files.isDirectory(WORKING_DIRECTORY)) {
            return Path.of(typed);
        }
        if (!LOCALE.newEncoder().canEncode(typed)) {
            return inUtf8(typed);
        }
        boolean knowsWorkingDirectory = System.getProperty("user.dir").indexOf('\uFFFD') < 0;
        Path inLocale = knowsWorkingDirectory ? Path.of(typed) : WORKING_DIRECTORY.resolve(typed);
        if (new String(typed.getBytes(StandardCharsets.UTF_8), LOCALE).equals(typed)) {
            return inLocale;
        }
        Path inUtf8 = inUtf8(typed);
        return Files.exists(inUtf8) || !Files.exists(inLocale.toAbsolutePath().getParent()) ? inUtf8 : inLocale;
    }

    /**
     * The same file, for code that takes its name as a string.
     *
     * @throws CliException when the locale cannot spell it
     */
    public static String asText(String typed) {
        String text = of(typed).toString();
        if (!LOCALE.newEncoder().canEncode(text)) {
            throw new CliException(
                    Exit.USAGE,
                    "usage",
                    "Cannot open " + typed + " because the current locale cannot encode the path."
                            + " Set LC_ALL=C.UTF-8");
        }
        return text;
    }

    private static Path inUtf8(String typed) {
        StringBuilder uri = new StringBuilder("file://").append(typed.startsWith("/") ? "" : WORKING_DIRECTORY);
        for (String name : typed.split("/", -1)) {
            if (!name.isEmpty()) {
                uri.append('/').append(HexFormat.of().withPrefix("%").formatHex(name.getBytes(StandardCharsets.UTF_8)));
            }
        }
        return Path.of(URI.create(uri.toString()));
    }

    /**
     * Java 17 cannot initialize {@code FilePermission} in a working directory that the locale has no name for. Its own logging needs that
     * class, and so does TLS.
     */
    public static void tolerateWorkingDirectory() {
        String directory = System.getProperty("user.dir");
        if (directory.indexOf('\uFFFD') >= 0) {
            System.setProperty("user.dir", "/");
            try {
                System.LoggerFinder.getLoggerFinder();
            } finally {
                System.setProperty("user.dir", directory);
            }
        }
    }
}
