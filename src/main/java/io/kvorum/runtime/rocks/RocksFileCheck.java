package io.kvorum.runtime.rocks;

import io.kvorum.port.DamagedTableException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Verifies a table's files by name. The open database would not notice damage to what it read only when it opened them. */
final class RocksFileCheck {
    private static final String MANIFEST = "MANIFEST-";
    private static final Pattern FAILED_OPEN = Pattern.compile("open a file for random read: .*?([0-9]+\\.sst)");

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

    /** Whether a read has failed for lack of an SST file. RocksDB opens most files late, and calls that an I/O error. */
    static boolean isMissingFile(RocksDBException e, Path directory) {
        Matcher open = FAILED_OPEN.matcher(String.valueOf(e.getMessage()));
        return open.find() && Files.isDirectory(directory) && Files.notExists(directory.resolve(open.group(1)));
    }

    private static String withoutSlash(String name) {
        return name.replace("/", "");
    }

    /**
     * Verifies a file to which the database has written this many bytes.
     *
     * @throws DamagedTableException unless the failure is an I/O error
     */
    static void verify(Path file, long size) throws IOException {
        if (Files.notExists(file)) {
            throw new DamagedTableException("the file is missing", null);
        }
        // RocksDB would take a shortened manifest for a torn write.
        if (Files.size(file) < size) {
            throw new DamagedTableException("the file is truncated", null);
        }
        // A reader without a filter policy would leave out the partitions of the Bloom filter.
        try (BloomFilter filter = new BloomFilter(RocksOptions.BLOOM_BITS_PER_KEY);
                Options options =
                        new Options().setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
                SstFileReader reader = new SstFileReader(options)) {
            if (file.getFileName().toString().startsWith(MANIFEST)) {
                // This reads CURRENT, and then every record of the manifest.
                if (RocksDB.listColumnFamilies(options, file.getParent().toString())
                        .isEmpty()) {
                    // The binding drops the cause. If it was an I/O error, this reports it.
                    Files.copy(file, OutputStream.nullOutputStream());
                    throw new DamagedTableException("the file or CURRENT is damaged", null);
                }
            } else {
                reader.open(file.toString());
                reader.verifyChecksum();
            }
        } catch (RocksDBException e) {
            throw RocksFile.translated(e);
        }
    }
}
