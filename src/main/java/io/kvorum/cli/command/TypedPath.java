package io.kvorum.cli.command;

import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.OperatingSystem;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Turns file names from the command line into paths. Java encodes file names with the locale's charset, which under cron is ASCII. A path
 * built from a URI still has the right bytes, unless it passes through a string or a {@code java.io.File}.
 */
public final class TypedPath {
    /** The charset in which Java encodes file names, except on Windows, whose names are Unicode. */
    private static final Charset LOCALE = Charset.forName(System.getProperty("sun.jnu.encoding"));

    /** Linux's alias for the working directory, which every locale can encode. */
    private static final Path WORKING_DIRECTORY = Path.of("/proc/self/cwd");

    private TypedPath() {}

    /** The path with the bytes that were typed, even if the locale decodes them differently from UTF-8. */
    public static Path of(String typed) {
        if (OperatingSystem.isWindows() || !Files.isDirectory(WORKING_DIRECTORY)) {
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
     * The typed path, for code that needs it as a string.
     *
     * @throws CliException if the locale cannot encode it
     */
    public static String asText(String typed) {
        String text = of(typed).toString();
        if (!OperatingSystem.isWindows() && !LOCALE.newEncoder().canEncode(text)) {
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
     * Works around Java 17, which cannot initialize {@code FilePermission} if the locale cannot encode the working directory. The JDK's
     * logging and TLS both need that class.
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
