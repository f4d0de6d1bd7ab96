package io.kvorum.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;

/**
 * A small file that a setting or flag names, such as a key, a certificate or the accounts. All methods block. Messages never include the
 * file's content.
 *
 * @param name the setting or flag, for messages
 * @param isSecret whether other users must not be able to read it
 * @param onInvalidBytes what to do with bytes that are no text. A secret or the comments in a PEM file may have them
 */
public record NamedFile(String name, Path path, boolean isSecret, CodingErrorAction onInvalidBytes) {
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** A file that anyone may read. A leading {@code ~} means the home directory. */
    public static NamedFile open(String name, String path) {
        return new NamedFile(name, expanded(path), false, CodingErrorAction.REPLACE);
    }

    /** Like {@link #open}, for a file in which every character counts. */
    public static NamedFile text(String name, String path) {
        return new NamedFile(name, expanded(path), false, CodingErrorAction.REPORT);
    }

    /** A file that other users must not read. A leading {@code ~} means the home directory. */
    public static NamedFile secret(String name, String path) {
        return new NamedFile(name, expanded(path), true, CodingErrorAction.REPLACE);
    }

    private static Path expanded(String path) {
        return path.startsWith("~/") ? Path.of(System.getProperty("user.home"), path.substring(2)) : Path.of(path);
    }

    /**
     * Reads the text, with LF line endings and without a byte order mark. Accepts UTF-16 with such a mark, as PowerShell writes it.
     *
     * @throws IllegalArgumentException if the file cannot be read
     */
    public String read() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw unusable("it is larger than " + MAX_BYTES + " bytes. Check that the path is correct");
            }
            boolean isWide = bytes.length > 1 && (bytes[0] & 0xFE) == 0xFE && (bytes[0] ^ bytes[1]) == 1;
            CharsetDecoder decoder = (isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).newDecoder();
            String text = decoder.onMalformedInput(onInvalidBytes)
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return (text.startsWith("\uFEFF") ? text.substring(1) : text).replace("\r\n", "\n");
        } catch (CharacterCodingException e) {
            throw unusable("it is not valid UTF-8. Save it as UTF-8");
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Whether it is a pipe or a device, whose reader waits until somebody writes. */
    boolean isPipe() {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).isOther();
        } catch (IOException leftToTheRead) {
            return false;
        }
    }

    private IllegalArgumentException unreadable(IOException cause) {
        if (cause instanceof AccessDeniedException) {
            return unusable("the user " + System.getProperty("user.name") + " does not have permission to read it");
        }
        if (Files.exists(path)) {
            return new IllegalArgumentException(name + " (" + path + ") cannot be read: " + cause.getMessage());
        }
        return isSecret
                ? new IllegalArgumentException(name
                        + " does not name an existing file (the value is hidden in case it is a secret)."
                        + " Specify the path to a file that contains the secret, not the secret itself")
                : unusable("no such file");
    }

    /** Creates an error that names the file and its problem. */
    public IllegalArgumentException unusable(String why) {
        return new IllegalArgumentException(name + " (" + path + ") cannot be used: " + why);
    }

    /** A warning, with the command that fixes it, if the file is world-writable or is a world-readable secret. */
    public Optional<String> exposure() {
        Set<PosixFilePermission> allowed;
        try {
            allowed = Files.getPosixFilePermissions(path);
        } catch (IOException | UnsupportedOperationException unknown) {
            return Optional.empty();
        }
        String quoted = "'" + path.toAbsolutePath().toString().replace("'", "'\\''") + "'";
        if (isSecret && allowed.contains(PosixFilePermission.OTHERS_READ)) {
            return Optional.of("Other users can read the secret in " + name + ". Fix it with: chmod 600 " + quoted);
        }
        return allowed.contains(PosixFilePermission.OTHERS_WRITE)
                ? Optional.of(name + " can be modified by other users. Fix it with: chmod o-w " + quoted)
                : Optional.empty();
    }
}
