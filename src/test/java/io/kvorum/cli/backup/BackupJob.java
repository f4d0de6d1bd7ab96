package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.BackupDigest;
import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.cli.bulk.BackupPages;
import io.kvorum.cli.bulk.BackupRun;
import io.kvorum.cli.bulk.Cluster;
import io.kvorum.cli.bulk.Report;
import io.kvorum.cli.entry.Item;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Runs backups as the command does, and lets a test watch and interrupt them. */
public final class BackupJob {
    /** The keys whose values the last run received. */
    public final List<String> read = new ArrayList<>();
    /** What the last run said. */
    public final List<String> told = new ArrayList<>();
    /** Gets the number of each page, from 1, before it is requested. Requests that are repeated count again. */
    public IntConsumer beforePage = page -> {};
    /** Takes the place of a pause between two attempts. */
    public LongConsumer rest = millis -> {};

    /** The bytes of each step that the last run reported to its task. */
    final List<Long> steps = new ArrayList<>();

    /** Answers a request for a page of {@code GET /kv}. */
    Supplier<String> listPage = () -> {
        throw new AssertionError("the cluster has refused the route of backups");
    };

    public boolean compress;
    String prefix = "";
    Instant now = Instant.now();

    private final BackupPages cluster;
    private int pages;

    /** Stands for the end of the process. */
    public static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public BackupJob(BackupPages cluster) {
        this.cluster = cluster;
    }

    /** Makes the next run end before this page. */
    public void killAt(int fatal) {
        beforePage = page -> {
            if (page == fatal) {
                beforePage = later -> {};
                throw new Killed();
            }
        };
    }

    public Path toDirectory(Path directory) throws IOException {
        return new BackupDirectory(directory, now)
                .add(begin(BackupDigest.Kind.XXH3), 9, told::add)
                .file();
    }

    Path toFile(Path file) throws IOException {
        new NamedBackup(begin(BackupDigest.Kind.SHA_256), told::add).writeTo(file);
        return file;
    }

    /** Takes a backup that is stored nowhere. */
    void toStream(Predecessor predecessor) throws IOException {
        NewBackup backup = begin(BackupDigest.Kind.SHA_256);
        backup.content().writeTo(backup.beginIn(OutputStream.nullOutputStream()), predecessor, OptionalLong.empty());
    }

    private NewBackup begin(BackupDigest.Kind digest) {
        read.clear();
        told.clear();
        steps.clear();
        pages = 0;
        Watched watched = new Watched();
        BackupRun run = new BackupRun(watched, watched, prefix, Report.IGNORED);
        return new NewBackup(
                new BackupHeader(digest, now.toString(), prefix, run.origin()),
                compress,
                run.hasVersions(),
                steps::add,
                (writer, predecessor, formerKeys) -> run.writeTo(writer, predecessor, steps::add));
    }

    /** Verifies a backup, and returns the write that would restore each key. */
    public static Map<String, JsonObject> writes(Path file) throws IOException {
        Map<String, JsonObject> writes = new LinkedHashMap<>();
        try (BackupReader reader = new BackupReader(Files.newInputStream(file))) {
            for (Item item = reader.next(); item != null; item = reader.next()) {
                if (writes.put(
                                item.key(),
                                new JsonObject(((Item.Entry) item).puts().get(0)))
                        != null) {
                    throw new AssertionError(item.key() + " is in the backup twice");
                }
            }
        }
        return writes;
    }

    public static Map<String, String> values(Path file) throws IOException {
        Map<String, String> values = new LinkedHashMap<>();
        writes(file).forEach((key, write) -> values.put(key, write.getString("value")));
        return values;
    }

    private final class Watched implements Cluster, BackupPages {
        @Override
        public Supplier<byte[]> backupPage(Request request) {
            boolean isProbe = "".equals(request.upTo());
            if (!isProbe) {
                beforePage.accept(++pages);
            }
            Supplier<byte[]> coming = cluster.backupPage(request);
            return () -> {
                byte[] page = coming.get();
                new String(page, StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith("{\"key\":"))
                        .forEach(line -> read.add(line.split("\"", 5)[3]));
                return page;
            };
        }

        @Override
        public Origin origin() {
            return cluster.origin();
        }

        @Override
        public long beganMillis() {
            throw new AssertionError("a backup writes nothing");
        }

        @Override
        public void rest(long millis) {
            rest.accept(millis);
        }

        @Override
        public Supplier<String> page(String keysPrefix, String after) {
            return listPage;
        }

        @Override
        public Supplier<List<String>> batch(List<String> puts) {
            throw new AssertionError("a backup writes nothing");
        }
    }
}
