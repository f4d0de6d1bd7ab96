package io.kvorum.runtime.rocks;

import io.kvorum.runtime.OperatingSystem;
import io.kvorum.storage.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Loads RocksDB, which is optional. JNI binds to the names of its classes, so no jar of Kvorum holds a relocated copy. */
final class RocksLibrary {
    static final String ARTIFACT = "org.rocksdb:rocksdbjni:11.14.0";

    private static final long UNPACKED_BYTES = 32L << 20;

    private static final String COPY_PREFIX = "kvorum-rocksdb";

    /** The name of a directory with an unpacked library. It has its process's pid, except in releases up to 0.7.0. */
    private static final Pattern COPY = Pattern.compile(COPY_PREFIX + "(?:-(\\d{1,18})-)?\\d+");

    private static boolean loaded;

    private RocksLibrary() {}

    /** @throws StorageException IO, with advice, if the library is missing or does not fit this machine */
    static synchronized void load() {
        if (loaded) {
            return;
        }
        try {
            loadNativeCode();
            loaded = true;
        } catch (NoClassDefFoundError e) {
            throw new StorageException(
                    StorageException.Kind.IO,
                    "The disk engine needs RocksDB, which is not on the class path. Put rocksdbjni.jar next to"
                            + " kvorum.jar, or add the dependency "
                            + ARTIFACT + " to the application",
                    e);
        } catch (IOException | RuntimeException | LinkageError e) {
            throw new StorageException(StorageException.Kind.IO, adviceFor(e), e);
        }
    }

    private static String adviceFor(Throwable failure) {
        if (!hasNativeCode()) {
            return "This RocksDB jar has no native code for " + System.getProperty("os.name") + " on "
                    + System.getProperty("os.arch")
                    + ", or was built for a different C library. Use the all-platform jar instead: " + ARTIFACT
                    + " without a classifier";
        }
        return "RocksDB's native library cannot be loaded (" + failure + "). "
                + (failure.toString().contains("libstdc++")
                        ? "Install libstdc++"
                        : "Set -Djava.io.tmpdir to a writable directory that is not mounted noexec");
    }

    private static boolean hasNativeCode() {
        try {
            return RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb")) != null;
        } catch (UnsupportedOperationException unknownSystem) {
            return false;
        }
    }

    private static void loadNativeCode() throws IOException {
        try {
            // The container image ships the library unpacked, because its file system may be read-only.
            System.loadLibrary(Environment.getJniLibraryName("rocksdb"));
        } catch (UnsatisfiedLinkError notInstalled) {
            unpackAndLoad();
        }
        RocksDB.loadLibrary();
    }

    /** The temporary directory often shares its disk with the data, and a node must start when that is full. */
    private static Path placeWithRoom() {
        File usual = new File(System.getProperty("java.io.tmpdir"));
        File inMemory = new File("/dev/shm");
        boolean isFull = usual.getTotalSpace() > 0 && usual.getUsableSpace() < UNPACKED_BYTES;
        return (isFull && inMemory.getUsableSpace() >= UNPACKED_BYTES ? inMemory : usual).toPath();
    }

    /** RocksDB would delete its copy only at a normal exit, and leave 17 MB behind at each crash. */
    private static void unpackAndLoad() throws IOException {
        long ownPid = ProcessHandle.current().pid();
        Path place = placeWithRoom();
        Path directory = Files.createTempDirectory(place, COPY_PREFIX + "-" + ownPid + "-");
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } finally {
            deleteCopy(directory);
        }
        if (OperatingSystem.isWindows()) {
            // An earlier process may have had this pid. Our own copy is loaded by now, and so cannot be deleted.
            deleteAbandonedCopies(
                    place, pid -> pid != ownPid && ProcessHandle.of(pid).isPresent());
        }
    }

    /** Spares the copy of a running process, which may not have loaded it yet. */
    static void deleteAbandonedCopies(Path place, LongPredicate isRunning) {
        try (DirectoryStream<Path> copies = Files.newDirectoryStream(place, COPY_PREFIX + "*")) {
            for (Path copy : copies) {
                Matcher name = COPY.matcher(copy.getFileName().toString());
                boolean isAbandoned =
                        name.matches() && (name.group(1) == null || !isRunning.test(Long.parseLong(name.group(1))));
                if (isAbandoned) {
                    deleteCopy(copy);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // The copies only take space, and the next start tries again.
        }
    }

    private static void deleteCopy(Path directory) {
        try {
            BasicFileAttributes kind =
                    Files.readAttributes(directory, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            // A junction, which counts as both, could lead to anybody's files.
            if (kind.isDirectory() && !kind.isOther()) {
                RocksTables.deleteDirectory(directory);
            }
        } catch (IOException inUse) {
            // Windows cannot delete a library that is loaded, so a later start does.
        }
    }
}
