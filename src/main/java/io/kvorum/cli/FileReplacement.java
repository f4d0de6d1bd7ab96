package io.kvorum.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Replaces a small file, atomically and durably, one process at a time. As in Git, the next version is written as {@code NAME.lock},
 * which only one can create. So no file stays behind that the next user could not open after a {@code sudo}.
 */
final class FileReplacement implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int MOST_LINKS = 40;

    private final Path file;
    private final Path next;
    private final FileChannel channel;
    private boolean isReplaced;

    /** Waits until nobody else replaces the file. Read it after this. */
    FileReplacement(Path named, Duration patience) throws IOException {
        this.file = behindLinks(named.toAbsolutePath());
        this.next = file.resolveSibling(file.getFileName() + ".lock");
        this.channel = create(patience);
    }

    /** Also where the file is yet to be made. */
    private static Path behindLinks(Path named) throws IOException {
        Path path = named;
        for (int links = 0; Files.isSymbolicLink(path); links++) {
            if (links == MOST_LINKS) {
                throw new IOException("its symbolic links go in a circle");
            }
            path = path.resolveSibling(Files.readSymbolicLink(path));
        }
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new IOException("it is not a regular file");
        }
        return path;
    }

    private boolean isPosix() {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private FileChannel create(Duration patience) throws IOException {
        FileAttribute<?>[] mode = isPosix()
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
        for (long pauses = patience.dividedBy(PAUSE); ; pauses--) {
            try {
                return FileChannel.open(next, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode);
            } catch (FileAlreadyExistsException taken) {
                if (pauses == 0) {
                    throw new IOException(
                            "another command is changing it. If none runs, one was killed: remove " + next, taken);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** A file that was there keeps its owner, group and mode. A new one is for its owner only. */
    void commit(String text) throws IOException {
        Channels.newOutputStream(channel).write(text.getBytes(UTF_8));
        if (isPosix() && Files.exists(file)) {
            keep(Files.readAttributes(file, PosixFileAttributes.class));
        }
        channel.force(true);
        channel.close();
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        isReplaced = true;
        if (isPosix()) {
            try (FileChannel directory = FileChannel.open(file.getParent())) {
                directory.force(true);
            }
        }
    }

    private void keep(PosixFileAttributes old) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(next, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
            view.setGroup(old.group());
            view.setOwner(old.owner());
        } catch (FileSystemException e) {
            throw new IOException(
                    "it would no longer belong to " + old.owner().getName() + ":"
                            + old.group().getName() + "; run the command with sudo",
                    e);
        }
        view.setPermissions(old.permissions());
    }

    @Override
    public void close() throws IOException {
        channel.close();
        // After the move the name may be somebody else's lock.
        if (!isReplaced) {
            Files.deleteIfExists(next);
        }
    }
}
