package io.kvorum.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.runtime.OwnerOnly;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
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
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Replaces a file atomically and durably. The new version is written next to it, accessible only to its owner, and then renamed. An
 * existing file keeps its owner, group, mode and symbolic links.
 */
public final class FileReplacement implements AutoCloseable {
    public static final String PART = ".part";

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int MAX_LINKS = 40;
    /** The locked position is past all content, because on Windows and its shares a lock also blocks readers. */
    private static final long LOCKED_BYTE = Long.MAX_VALUE - 1;

    private static final Set<PosixFilePermission> OF_GROUP =
            Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE, PosixFilePermission.GROUP_EXECUTE);

    private final Path file;
    private final Path next;
    private final FileChannel channel;
    /** Whether to fail if the owner cannot be preserved or the directory cannot be synced. */
    private final boolean isStrict;

    /** Null where the file system has no locks. */
    private FileLock inUse;

    private boolean isReplaced;
    private boolean isKept;

    private FileReplacement(Path file, Path next, FileChannel channel, boolean isStrict) {
        this.file = file;
        this.next = next;
        this.channel = channel;
        this.isStrict = isStrict;
    }

    /**
     * Waits for the exclusive right to replace the file. Read the file only after this call.
     *
     * <p>As in Git, the new version is written to {@code NAME.lock}, which only one process can create. A separate lock file could stay
     * behind after a {@code sudo}, and the next user could not open it.
     */
    public static FileReplacement locked(Path named, Duration patience) throws IOException {
        Path file = behindLinks(named.toAbsolutePath());
        Path next = withSuffix(file, ".lock");
        return new FileReplacement(file, next, lock(next, patience), true);
    }

    /**
     * Starts a replacement that works even if the previous run was killed or was another user's, as backups require. The new version is
     * written to {@code NAME.part}, under a lock that the operating system releases when the process exits.
     *
     * @throws IOException if another command is writing that file, or on an I/O error
     */
    public static FileReplacement viaPart(Path named) throws IOException {
        Path file = behindLinks(named.toAbsolutePath());
        Path next = withSuffix(file, PART);
        requireIdle(next);
        // A leftover file may have any mode, or be a link.
        Files.deleteIfExists(next);
        FileReplacement replacement = new FileReplacement(file, next, create(next), false);
        replacement.markInUse();
        return replacement;
    }

    /** Fails if a running command is writing this part, which must then be neither moved nor deleted. */
    public static void requireIdle(Path part) throws IOException {
        if (Files.isRegularFile(part, LinkOption.NOFOLLOW_LINKS) && isInUse(part)) {
            throw new IOException("another command is writing this file. Wait until it ends, or choose another name");
        }
    }

    private static boolean isInUse(Path part) {
        try (FileChannel other = FileChannel.open(part)) {
            return other.tryLock(LOCKED_BYTE, 1, true) == null;
        } catch (OverlappingFileLockException inThisProcess) {
            return true;
        } catch (IOException unknown) {
            // The file is another user's, or cannot be locked. If a command is writing it, that command's commit fails.
            return false;
        }
    }

    private void markInUse() {
        try {
            if (inUse != null) {
                inUse.release();
            }
            inUse = channel.tryLock(LOCKED_BYTE, 1, false);
        } catch (IOException unsupported) {
            inUse = null;
        }
    }

    /** Where {@link #viaPart} writes the next version of a file. */
    public static Path partOf(Path named) throws IOException {
        return withSuffix(behindLinks(named.toAbsolutePath()), PART);
    }

    /** Appends through a URI, which preserves the bytes of a name that the locale cannot encode. */
    public static Path withSuffix(Path file, String suffix) {
        return Path.of(URI.create(file.toUri() + suffix));
    }

    /** Follows symbolic links, even if their target does not exist yet. */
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

    /** An unbuffered stream for writing the new version. */
    public OutputStream stream() {
        return Channels.newOutputStream(channel);
    }

    /** The owner of the files that this process creates in the directory. */
    public UserPrincipal owner() throws IOException {
        return Files.getOwner(next);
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

    /** Replaces the file with what has been written. */
    public void commit() throws IOException {
        boolean isPosix = OwnerOnly.hasModes(file);
        if (isPosix && Files.exists(file)) {
            keep(Files.readAttributes(file, PosixFileAttributes.class));
        }
        // POSIX drops a lock when the process closes any descriptor of the file, as reading it back or changing its
        // mode does.
        markInUse();
        channel.force(true);
        requireOwnFile();
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        isReplaced = true;
        channel.close();
        syncDirectory(file, isStrict);
    }

    /** Detects that another command has replaced the temporary file. */
    private void requireOwnFile() throws IOException {
        if (Files.size(next) != channel.size()) {
            keepPart();
            throw new IOException("another command has begun to write this file");
        }
    }

    /** Makes the name of a file that was written in place durable, where its directory can be synced. */
    public static void syncName(Path named) throws IOException {
        syncDirectory(behindLinks(named.toAbsolutePath()), false);
    }

    private static void syncDirectory(Path file, boolean isStrict) throws IOException {
        if (!OwnerOnly.hasModes(file)) {
            return;
        }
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
                // These permissions were meant for a different group.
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
        try (channel) {
            // After the rename, a file with this name may be another command's lock.
            if (!isReplaced && !isKept) {
                Files.deleteIfExists(next);
            }
        }
    }
}
