package io.kvorum.runtime.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Verifies a table's files by name. The open database would not notice damage to what it read only when it opened them. */
final class RocksFileCheck {
    private static final String MANIFEST = "MANIFEST-";

    private RocksFileCheck() {}

    /** The manifest and the SST files, with their sizes. */
    static Map<String, Long> sizes(RocksDB db) throws RocksDBException {
        Map<String, Long> sizes = new TreeMap<>();
        RocksDB.LiveFiles live = db.getLiveFiles(false);
        live.files.stream()
                .map(RocksFileCheck::withoutSlash)
                .filter(name -> name.startsWith(MANIFEST))
                .forEach(name -> sizes.put(name, live.manifestFileSize));
        db.getLiveFilesMetaData().forEach(file -> sizes.put(withoutSlash(file.fileName()), file.size()));
        return sizes;
    }

    private static String withoutSlash(String name) {
        return name.replace("/", "");
    }

    /** Verifies a file to which the database has written this many bytes. */
    static void verify(Path file, long size) throws IOException {
        if (Files.notExists(file)) {
            throw new IOException("the file is missing");
        }
        // RocksDB would take a shortened manifest for a torn write.
        if (Files.size(file) < size) {
            throw new IOException("the file is truncated");
        }
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            if (file.getFileName().toString().startsWith(MANIFEST)) {
                // This reads CURRENT, and then every record of the manifest.
                if (RocksDB.listColumnFamilies(options, file.getParent().toString())
                        .isEmpty()) {
                    // The binding drops the cause. If it was a lack of descriptors, this reports it.
                    Files.newInputStream(file).close();
                    throw new IOException("the file or CURRENT is damaged");
                }
            } else {
                reader.open(file.toString());
                reader.verifyChecksum();
            }
        } catch (RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
