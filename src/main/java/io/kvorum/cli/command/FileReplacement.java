package io.kvorum.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.runtime.OwnerOnly;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Replaces a file, atomically and durably. Its next version is written beside it, for the owner alone, and then takes its name. A file
 * that was there keeps its owner, group, mode and symbolic links.
 */
public final class FileReplacement implements AutoCloseable {
    public static final String PART = ".part";

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int MAX_LINKS = 40;
    private static final Set<PosixFilePermission> OF_GROUP =
            Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE, PosixFilePermission.GROUP_EXECUTE);

    private final Path file;
    private final Path next;
    private final FileChannel channel;
    /** Whether it fails where the owner cannot be kept or the directory cannot be synced. */
    private final boolean isStrict;

    private boolean isReplaced;
    private boolean isKept;

    private FileReplacement(Path file, Path next, FileChannel channel, boolean isStrict) {
        this.file = file;
        this.next = next;
        this.channel = channel;
        this.isStrict = isStrict;
    }

    /**
     * Waits until nobody else replaces the file. Read it after this. As in Git, the next version is written as {@code NAME.lock}, which
     * only one can create. So no file stays behind that the next user could not open after a {@code sudo}.
     */
    public static FileReplacement locked(Path named, Duration patience) throws IOException {
        Path file = behindLinks(named.toAbsolutePath());
        Path next = withSuffix(file, ".lock");
        return new FileReplacement(file, next, lock(next, patience), true);
    }

    /**
     * For a backup, which must not fail because the one before was killed or was made by another user. The next version is written as
     * {@code NAME.part}.
     */
    public static FileReplacement unlocked(Path named) throws IOException {
        Path file = behindLinks(named.toAbsolutePath());
        Path next = withSuffix(file, PART);
        // One that was left behind may have any mode, or be a link.
        Files.deleteIfExists(next);
        return new FileReplacement(file, next, create(next), false);
    }

    /** Appends to the {@code NAME.part} of an earlier run. */
    public static FileReplacement continued(Path named) throws IOException {
        Path file = behindLinks(named.toAbsolutePath());
        Path next = withSuffix(file, PART);
        return new FileReplacement(
                file, next, FileChannel.open(next, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS), false);
    }

    /** Where {@link #unlocked} writes the next version of a file. */
    public static Path partOf(Path named) throws IOException {
        return withSuffix(behindLinks(named.toAbsolutePath()), PART);
    }

    /** A URI keeps the bytes of a name that the locale cannot spell. */
    public static Path withSuffix(Path file, String suffix) {
        return Path.of(URI.create(file.toUri() + suffix));
    }

    /** Also where the file is yet to be made. */
    private static Path behindLinks(Path named) throws IOException {
        Path path = named;
        for (int links = 0; Files.isSymbolicLink(path); links++) {
            if (links == MAX_LINKS) {
                throw new IOException("too many levels of symbolic links");
            }
            path = path.resolveSibling(Files.readSymbolicLink(path));
        }
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new IOException("not a regular file");
        }
        return path;
    }

    private static FileChannel create(Path next) throws IOException {
        return OwnerOnly.open(next, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    private static FileChannel lock(Path next, Duration patience) throws IOException {
        for (long pauses = patience.dividedBy(PAUSE); ; pauses--) {
            try {
                return create(next);
            } catch (FileAlreadyExistsException taken) {
                if (pauses == 0) {
                    throw new IOException(
                            "the file is locked. If no other kvorum command is running, remove the stale lock file "
                                    + next,
                            taken);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** Takes the next version, without a buffer. */
    public OutputStream stream() {
        return Channels.newOutputStream(channel);
    }

    /** What has been written so far. */
    public InputStream readBack() throws IOException {
        return Files.newInputStream(next);
    }

    /** Leaves what has been written for a later run, instead of deleting it. */
    public void keepPart() {
        isKept = true;
    }

    public void commit(String text) throws IOException {
        stream().write(text.getBytes(UTF_8));
        commit();
    }

    /** What was written becomes the file. */
    public void commit() throws IOException {
        boolean isPosix = OwnerOnly.hasModes(file);
        if (isPosix && Files.exists(file)) {
            keep(Files.readAttributes(file, PosixFileAttributes.class));
        }
        channel.force(true);
        channel.close();
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        isReplaced = true;
        if (isPosix) {
            syncDirectory();
        }
    }

    private void syncDirectory() throws IOException {
        try (FileChannel directory = FileChannel.open(file.getParent())) {
            directory.force(true);
        } catch (IOException e) {
            // Backups go to network shares and drop folders, whose directories cannot be synced or read.
            if (isStrict) {
                throw e;
            }
        }
    }

    private void keep(PosixFileAttributes old) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(next, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        Set<PosixFilePermission> mode = new HashSet<>(old.permissions());
        try {
            view.setGroup(old.group());
            view.setOwner(old.owner());
        } catch (FileSystemException e) {
            if (isStrict) {
                throw new IOException(
                        "cannot preserve the file's owner and group ("
                                + old.owner().getName() + ":" + old.group().getName() + "). Run the command with sudo",
                        e);
            }
            if (!view.readAttributes().group().equals(old.group())) {
                // These rights were given to another group.
                mode.removeAll(OF_GROUP);
            }
        }
        // Some file systems have one mode for all files, and refuse every chmod.
        if (!view.readAttributes().permissions().equals(mode)) {
            view.setPermissions(mode);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        // After the move the name may be somebody else's lock.
        if (!isReplaced && !isKept) {
            Files.deleteIfExists(next);
        }
    }
}
