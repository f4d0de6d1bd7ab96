package io.kvorum.cli.backup;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest.Outcome;
import io.kvorum.cli.Main;
import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.Cluster;
import io.kvorum.cli.bulk.ImportRun;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.client.KeyStream;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.runtime.SystemClock;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Http;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports, imports, backups and restores of three real nodes. */
class TransferCommandsTest {
    /** In the order of their bytes, with all that a value can be. */
    private static final String ODD = """
            {"key":" ","value":""}
            {"key":"..","value":"=1+1\\r\\n\\u0000"}
            {"key":"a/b?c=d&e#f%20+","value":{"z": 1.10,"a":[null,true,12345678901234567890]}}
            {"key":"b","valueBase64":"/9g=","contentType":"image/png"}
            {"key":"c","value":"ends","expires":"2099-12-24T20:15:30.123Z"}
            {"key":"d","value":"42","contentType":"text/csv"}
            {"key":"e","value":null}
            {"key":"line\\nend\\t\\u001b[2J","value":"\\"quoted\\""}
            {"key":"ü🙂","value":"🙂"}""";

    @TempDir
    private Path directory;

    private TestNodes nodes;

    @BeforeEach
    void start() {
        nodes = new TestNodes(directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Outcome kvorum(String... args) {
        return kvorum(InputStream.nullInputStream(), args);
    }

    private Outcome kvorum(InputStream in, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String servers = nodes.address("node1") + "," + nodes.address("node2") + "," + nodes.address("node3");
        int exit = Main.create(server -> 0).run(Console.of(in, out, err, Map.of("KVORUM_SERVER", servers)), args);
        return new Outcome(exit, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    private Path file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private static String lines(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> "{\"key\":\"k%05d\",\"value\":\"%d\"}\n".formatted(i, i))
                .collect(Collectors.joining());
    }

    /** An export without what differs from write to write. */
    private List<JsonObject> exported(String... options) {
        List<String> args = new ArrayList<>(List.of("export"));
        args.addAll(List.of(options));
        List<JsonObject> entries =
                parsed(kvorum(args.toArray(String[]::new)).succeeded().out());
        entries.forEach(entry -> {
            forget(entry);
            entry.getJsonArray("siblings", new JsonArray()).forEach(sibling -> forget((JsonObject) sibling));
        });
        return entries;
    }

    private static void forget(JsonObject entry) {
        List.of("timestamp", "bytes", "dot").forEach(entry::remove);
    }

    private static List<JsonObject> parsed(String lines) {
        return lines.lines().map(JsonObject::new).toList();
    }

    private void deleteAll() {
        for (String line : kvorum("export").succeeded().lines()) {
            kvorum("delete", "--", new JsonObject(line).getString("key")).succeeded();
        }
    }

    @Test
    @Tag("medium")
    void keys_and_values_of_every_kind_survive_an_export_and_a_backup() throws IOException {
        nodes.start(3);
        Path first = file("first", ODD);
        assertThat(kvorum("import", first.toString()).succeeded().out()).isEqualTo("imported 9 keys\n");
        assertThat(exported()).isEqualTo(parsed(ODD));
        assertThat(kvorum("export").out()).contains("\"value\":{\"z\": 1.10,\"a\":[null,true,12345678901234567890]}");
        assertThat(exported("--prefix", "a/b?c=d&")).isEqualTo(parsed(ODD).subList(2, 3));

        Path second = directory.resolve("second");
        assertThat(kvorum("export", second.toString()).succeeded().out()).isEqualTo("exported 9 keys\n");
        Path backup = directory.resolve("backup");
        assertThat(kvorum("backup", backup.toString()).succeeded().out()).isEqualTo("backed up 9 keys\n");
        assertThat(directory.resolve("backup.part")).doesNotExist();
        kvorum("import", second.toString()).succeeded();
        assertThat(exported()).as("imported once more").isEqualTo(parsed(ODD));

        deleteAll();
        assertThat(exported()).isEmpty();
        kvorum("import", second.toString()).succeeded();
        assertThat(exported()).as("imported again").isEqualTo(parsed(ODD));

        Path list = file(
                "list", kvorum("list", "--values", "-o", "json").succeeded().out());
        kvorum("delete", "--all", "--yes").succeeded();
        kvorum("import", list.toString()).succeeded();
        assertThat(exported()).as("imported from a list").isEqualTo(parsed(ODD));
        assertThat(kvorum("export").out()).contains("{\"z\":1.10,");

        deleteAll();
        assertThat(kvorum("restore", backup.toString()).succeeded().out())
                .isEqualTo("restored 9 keys, the entire backup\n");
        assertThat(exported()).as("restored").isEqualTo(parsed(ODD));
    }

    @Test
    @Tag("long")
    void a_node_that_dies_during_an_import_and_during_an_export_costs_nothing() throws Exception {
        nodes.with("quorum.n=3", "quorum.w=2", "quorum.r=2").start(3);
        PipedOutputStream feed = new PipedOutputStream();
        PipedInputStream in = new PipedInputStream(feed, 1 << 20);
        CompletableFuture<Outcome> importing = CompletableFuture.supplyAsync(() -> kvorum(in, "import", "-"));
        // More than is looked at before the first batch goes.
        feed.write(lines(0, 3000).getBytes(StandardCharsets.UTF_8));
        Awaitility.await().until(() -> kvorum("get", "k00000").exit() == 0);
        nodes.stop("node1");
        feed.write(lines(3000, 5000).getBytes(StandardCharsets.UTF_8));
        feed.close();
        assertThat(importing.get().succeeded().out()).isEqualTo("imported 5000 keys\n");
        assertThat(exported()).isEqualTo(parsed(lines(0, 5000)));

        nodes.start("node1");
        PipedInputStream out = new PipedInputStream(1000);
        OutputStream slow = new PipedOutputStream(out);
        String servers = nodes.address("node2") + "," + nodes.address("node3");
        CompletableFuture<Integer> exporting = CompletableFuture.supplyAsync(() -> {
            try (slow) {
                return Main.create(server -> 0)
                        .run(
                                Console.of(
                                        InputStream.nullInputStream(), slow, OutputStream.nullOutputStream(), Map.of()),
                                "export",
                                "--server",
                                servers);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        BufferedReader reader = new BufferedReader(new InputStreamReader(out, StandardCharsets.UTF_8));
        String firstLine = reader.readLine();
        nodes.stop("node2");
        assertThat(firstLine).contains("k00000");
        assertThat(reader.lines().count()).isEqualTo(4999);
        assertThat(exporting.get()).isZero();
    }

    @Test
    @NeedsPosix
    void an_export_syncs_its_file_and_directory() throws IOException {
        nodes.start(3);
        Path export = directory.resolve("export");
        Path syncs = directory.resolve("syncs.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            kvorum("export", export.toString()).succeeded();
            recording.dump(syncs);
        }

        assertThat(RecordingFile.readAllEvents(syncs))
                .map(sync -> sync.getString("path"))
                .contains(export.toString(), directory.toString());
    }

    @Test
    void an_export_that_was_interrupted_goes_on() throws IOException {
        nodes.start(3);
        kvorum("import", file("keys", lines(0, 50)).toString()).succeeded();
        Path whole = directory.resolve("whole");
        kvorum("export", whole.toString()).succeeded();
        String text = Files.readString(whole);
        Path part = file("part", text.substring(0, text.length() / 2));
        kvorum("export", part.toString(), "--resume", "--prefix", "x").failed(2, "usage");
        kvorum("export", part.toString(), "--resume").succeeded();
        assertThat(part).hasContent(text);
        kvorum("export", part.toString(), "--resume").succeeded();
        assertThat(part).hasContent(text);
        kvorum("export", file("notes", "notes\n").toString(), "--resume").failed(1, "error");
        kvorum("export", "--resume").failed(2, "usage");

        String nobody = "127.0.0.1:" + FreePorts.allocate(1).get(0);
        kvorum("export", whole.toString(), "--server", nobody).failed(5, "unavailable");
        assertThat(whole).as("after an export that could not begin").hasContent(text);
        kvorum("export", whole.toString(), "--prefix", "none").succeeded();
        assertThat(whole).isEmptyFile();
        kvorum("export", part.toString(), "--prefix", "k0001").succeeded();
        assertThat(kvorum("export", part.toString(), "--resume").err()).contains("--resume skips keys");
    }

    @Test
    @Tag("medium")
    void a_backup_that_is_not_whole_is_refused_before_anything_is_written() throws IOException {
        nodes.start(3);
        kvorum("import", file("keys", lines(0, 20)).toString()).succeeded();
        String backup = kvorum("backup").succeeded().out();
        Path whole = file("whole", backup);
        assertThat(kvorum("restore", whole.toString()).failed(4, "not_empty").err())
                .contains("--overwrite");
        deleteAll();
        Path changed = file("changed", backup.replace("\"value\":\"7\"", "\"value\":\"8\""));
        assertThat(kvorum("restore", changed.toString()).failed(1, "error").err())
                .contains("line 9 is corrupt");
        Path part = file("part", backup.substring(0, backup.length() / 2));
        assertThat(kvorum("restore", part.toString()).failed(1, "error").err()).contains("is truncated at line");
        kvorum("restore", file("other", lines(0, 1)).toString()).failed(1, "error");
        assertThat(exported()).isEmpty();

        Outcome piped = kvorum(new ByteArrayInputStream(Files.readAllBytes(changed)), "restore", "-");
        assertThat(piped.exit()).isEqualTo(1);
        assertThat(piped.err()).contains("stopped after 7 keys", "line 9 is corrupt");
        assertThat(exported()).isEqualTo(parsed(lines(0, 7)));
        kvorum("restore", whole.toString(), "--overwrite").succeeded();
        assertThat(exported()).isEqualTo(parsed(lines(0, 20)));
    }

    @Test
    @Tag("medium")
    void what_has_ended_in_a_file_does_not_delete_what_the_key_holds_today() throws IOException {
        nodes.start(3);
        kvorum("put", "lock:nightly", "today").succeeded();
        String ended = "{\"key\":\"lock:nightly\",\"value\":\"yesterday\",\"expires\":\"2020-01-01T00:00:00.000Z\"}";
        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupWriter writer = new BackupWriter(out, new BackupHeader("2019-12-31T23:59:50Z", "", Origin.UNKNOWN));
            writer.entry(ended);
            writer.end();
        }
        assertThat(kvorum("restore", backup.toString(), "--overwrite")
                        .succeeded()
                        .out())
                .isEqualTo("restored 0 keys, skipped 1 expired key\n");
        Path table = file("table", "id,until,value,TTL\nlock:nightly,2020-01-01T00:00:00Z,x,1\nb,, 2,1\n");
        String[] flags = {"--key-column=id", "--expires-column=until", "--ignore-column=TTL", "--spaces=trim"};
        assertThat(kvorum("import", table.toString(), flags[0], flags[1], flags[2], flags[3])
                        .succeeded()
                        .out())
                .isEqualTo("imported 1 key, skipped 1 expired key\n");
        assertThat(exported())
                .isEqualTo(parsed("{\"key\":\"b\",\"value\":\"2\"}\n{\"key\":\"lock:nightly\",\"value\":\"today\"}"));
    }

    @Test
    @Tag("medium")
    void the_last_node_that_lives_gives_a_backup_and_an_export() throws IOException {
        nodes.with("quorum.n=3", "quorum.w=3", "quorum.r=2").start(3);
        kvorum("import", file("keys", lines(0, 20)).toString()).succeeded();
        nodes.stop("node1");
        nodes.stop("node2");
        assertThat(kvorum("backup", directory.resolve("backup").toString(), "--r", "one")
                        .succeeded()
                        .out())
                .isEqualTo("backed up 20 keys\n");
        assertThat(exported("--r", "one")).isEqualTo(parsed(lines(0, 20)));
        assertThat(kvorum("export", file("part", lines(0, 5)).toString(), "--resume", "--r", "1")
                        .succeeded()
                        .out())
                .isEqualTo("exported 15 keys\n");
        kvorum("backup", "--r", "few").failed(2, "usage");
    }

    @Test
    @Tag("medium")
    void a_partial_list_is_marked_in_every_form() throws IOException {
        nodes.with("quorum.n=3", "quorum.w=3", "quorum.r=2").start(3);
        kvorum("import", file("keys", lines(0, 2)).toString()).succeeded();
        String keys = kvorum("list", "--partial").succeeded().out();
        nodes.stop("node1");
        nodes.stop("node2");

        Outcome listed = kvorum("list", "--partial");
        assertPartial(listed);
        assertThat(listed.out()).isEqualTo(keys);
        String document = kvorum("list", "--partial", "--values", "-o", "json").out();
        assertThat(kvorum("import", file("list.json", document).toString()).err())
                .contains("--partial");
        assertThat(Http.get(nodes.url("node3", "/kv?count=true")).status()).isEqualTo(503);
        assertThat(Http.get(nodes.url("node3", "/kv?count=true&partial=true")).json())
                .isEqualTo(JsonObject.of("count", 2, "incomplete", true));
        assertThat(Http.get(nodes.url("node3", "/kv?partial=true"), "Accept", "application/x-ndjson")
                        .body()
                        .lines())
                .hasSize(3)
                .startsWith("{\"incomplete\":true}");
        KvClient bus = KvClient.eventBus(nodes.vertx("node3"), "node3");
        ListOptions partial = ListOptions.DEFAULT.partial(true);
        assertThat(await(bus.list(partial))).matches(page -> page.incomplete() && page.partial());
        KeyStream stream = bus.stream(partial);
        CompletableFuture<Boolean> atEnd = new CompletableFuture<>();
        stream.endHandler(end -> atEnd.complete(stream.incomplete())).handler(entry -> {});
        assertThat(atEnd).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
    }

    @Test
    @Tag("long")
    void a_partial_backup_never_passes_for_a_whole_one() throws IOException {
        nodes.with("quorum.n=3", "quorum.w=3", "quorum.r=2").start(3);
        kvorum("import", file("keys", lines(0, 20)).toString()).succeeded();
        String whole = directory.resolve("whole").toString();
        kvorum("backup", whole, "--partial").succeeded();
        nodes.stop("node1");
        nodes.stop("node2");

        kvorum("backup", whole, "--partial").failed(2, "usage");
        Path part = directory.resolve("part");
        Outcome written = kvorum("backup", part.toString(), "--partial");
        assertPartial(written);
        assertThat(written.out()).isEqualTo("backed up 20 keys, as a partial backup\n");

        nodes.start("node1");
        nodes.start("node2");
        deleteAll();
        assertPartial(kvorum("restore", part.toString()));
        assertThat(exported()).isEmpty();
        assertThat(kvorum("restore", part.toString(), "--partial").succeeded().out())
                .isEqualTo("restored 20 keys (the backup is partial, so some keys may be missing)\n");
        assertThat(exported()).isEqualTo(parsed(lines(0, 20)));
        assertPartial(kvorum(new ByteArrayInputStream(Files.readAllBytes(part)), "restore", "-", "--overwrite"));
        kvorum("restore", whole, "--overwrite").succeeded();
    }

    private static void assertPartial(Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.err()).isEqualTo(3);
        assertThat(outcome.err()).endsWith("(incomplete)\n");
    }

    @Test
    @NeedsPosix
    void new_files_are_for_their_owner_alone_and_replaced_ones_keep_their_mode() throws IOException {
        nodes.start(3);
        kvorum("put", "a", "secret").succeeded();
        for (String command : List.of("backup", "export")) {
            Path file = directory.resolve(command);
            kvorum(command, file.toString()).succeeded();
            assertThat(mode(file)).as(command).isEqualTo("rw-------");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
            kvorum(command, file.toString()).succeeded();
            assertThat(mode(file)).as(command).isEqualTo("rw-r-----");
        }
        nodes.stop("node1");
        try (Stream<Path> stored = Files.walk(directory.resolve("data/node1"))) {
            assertThat(stored).hasSizeGreaterThan(2).allSatisfy(path -> assertThat(mode(path))
                    .endsWith("------"));
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    @Tag("long")
    void a_last_node_that_was_started_again_gives_a_backup_once_the_others_have_left() throws IOException {
        nodes.with("quorum.n=3", "quorum.w=3", "quorum.r=2").start(3);
        kvorum("import", file("keys", lines(0, 20)).toString()).succeeded();
        List.of("node2", "node3", "node1").forEach(nodes::stop);
        nodes.startWithoutAwaitingPeers("node1");
        assertThat(kvorum("cluster", "leave", "node2", "--force").exit()).isZero();
        assertThat(kvorum("cluster", "leave", "node3").exit()).isZero();
        assertThat(kvorum("backup", directory.resolve("backup").toString(), "--r", "one")
                        .out())
                .isEqualTo("backed up 20 keys\n");
    }

    @Test
    @Tag("medium")
    void siblings_survive_a_backup() throws IOException {
        nodes.with("conflicts=siblings").start(3);
        kvorum("put", "cart", "apple").succeeded();
        kvorum("put", "cart", "pear").succeeded();
        Path backup = directory.resolve("backup");
        kvorum("backup", backup.toString()).succeeded();
        List<JsonObject> before = exported();
        assertThat(before).hasSize(1).first().asString().contains("apple", "pear");
        kvorum("put", "cart", "plum").succeeded();
        kvorum("restore", backup.toString(), "--overwrite").succeeded();
        assertThat(exported()).isEqualTo(before);
        deleteAll();
        kvorum("restore", backup.toString()).succeeded();
        assertThat(exported()).isEqualTo(before);
    }

    @Test
    @Tag("medium")
    void documents_keep_their_line_ends_however_little_a_batch_may_hold() throws IOException {
        nodes.with("conflicts=siblings", "limits.valueBytes=1024", "limits.batchBytes=32768")
                .start(3);
        String document = "{\r\n  \"a\": \"" + "x".repeat(900) + "\"\n}";
        for (int i = 0; i < 50; i++) {
            kvorum("put", "k" + i, "--json", document).succeeded();
        }
        kvorum("put", "k0", "--json", "[\n]").succeeded();
        List<JsonObject> before = exported();
        Path backup = directory.resolve("backup");
        kvorum("backup", backup.toString()).succeeded();

        kvorum("delete", "--all", "--yes").succeeded();
        kvorum("restore", backup.toString()).succeeded();

        assertThat(kvorum("get", "k49", "-o", "raw").succeeded().out()).isEqualTo(document);
        assertThat(exported()).isEqualTo(before);
    }

    @Test
    @Tag("long")
    void documents_go_in_and_out_while_members_join_and_leave() throws Exception {
        nodes.start(4);
        String documents = lines(0, 1500).replaceAll("\"value\":\"(\\d+)\"", "\"value\":{\"n\":$1}");
        Path keys = file("keys", documents);
        CompletableFuture<Void> changed = CompletableFuture.runAsync(() -> {
            nodes.join("node5", "node2");
            assertThat(kvorum("cluster", "leave", "node4", "--wait").exit()).isZero();
        });
        do {
            kvorum("import", keys.toString()).succeeded();
            assertThat(exported()).isEqualTo(parsed(documents));
            assertThat(kvorum("backup", directory.resolve("backup").toString()).out())
                    .isEqualTo("backed up 1500 keys\n");
        } while (!changed.isDone());
        changed.get();
        nodes.stop("node4");
        assertThat(exported()).isEqualTo(parsed(documents));
    }

    @Test
    void lines_that_are_not_taken_are_named_and_the_others_written() throws IOException {
        nodes.start(3);
        String long1 = "x".repeat(2000);
        Path file = file(
                "keys",
                "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\"}\n{\"key\":\"" + long1 + "\",\"value\":\"1\"}\n");
        Outcome outcome = kvorum("import", file.toString());
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(outcome.err().lines())
                .hasSize(3)
                .anyMatch(line -> line.equals("kvorum: line 2: key \"b\": missing field \"value\" or \"valueBase64\""))
                .anyMatch(line -> line.startsWith("kvorum: line 3: key \"xxx") && line.endsWith("(invalid_key)"))
                .last()
                .isEqualTo("kvorum: Wrote 1 key. See the errors above for the 2 keys that failed (not_taken)");
        assertThat(exported()).isEqualTo(parsed("{\"key\":\"a\",\"value\":\"1\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"lww", "siblings"})
    @Tag("medium")
    void an_accident_is_undone_and_newer_writes_stay(String conflicts) throws IOException {
        nodes.with("conflicts=" + conflicts).start(3);
        kvorum("import", file("keys", lines(8, 13)).toString()).succeeded();
        String all = directory.resolve("all").toString();
        Path part = directory.resolve("part");
        kvorum("backup", all).succeeded();
        kvorum("backup", part.toString(), "--prefix", "k0001").succeeded();
        kvorum("put", "k00008", "--json", "[\n]").succeeded();
        List<JsonObject> before = exported();
        kvorum("delete", "--prefix", "k0001", "--yes").succeeded();

        assertThat(kvorum("restore", all, "--missing-only", "--dry-run")
                        .succeeded()
                        .out())
                .isEqualTo("would restore 3 keys, keep 2 already in the cluster\n");
        assertThat(kvorum("restore", all, "--overwrite", "--dry-run")
                        .succeeded()
                        .out())
                .startsWith("would restore 5 keys (overwriting 2 already in the cluster)");
        assertThat(kvorum("restore", part.toString(), "--dry-run").succeeded().out())
                .isEqualTo("would restore 3 keys with the prefix \"k0001\"\n");
        assertThat(kvorum("restore", all, "--prefix", "typo").err()).contains("warning: the backup has no keys");
        kvorum("restore", all, "--prefix", "k0000").failed(4, "not_empty");
        kvorum("restore", part.toString(), "--prefix", "k0000").failed(1, "error");
        assertThat(exported()).isEqualTo(before.subList(0, 2));

        kvorum("restore", all, "--prefix", "k00010").succeeded();
        assertThat(kvorum("restore", all, "--missing-only").succeeded().out())
                .isEqualTo("restored 2 keys, kept 3 already in the cluster\n");
        assertThat(exported()).isEqualTo(before);

        kvorum("delete", "k00010").succeeded();
        restoreMissing(part, () -> kvorum("put", "k00010", "meanwhile").succeeded());
        assertThat(exported("--prefix", "k00010")).asString().contains("meanwhile");
    }

    /** @param meanwhile runs once the restore has begun, and before it writes */
    private void restoreMissing(Path backup, Runnable meanwhile) throws IOException {
        Console silent = Console.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                Map.of());
        try (CommandSession session = new CommandSession();
                Progress progress = new Progress(silent, keys -> 0, "");
                BackupReader reader = new BackupReader(Files.newInputStream(backup))) {
            Cluster real = new ClusterCalls(session, KvClientOptions.of(nodes.url("node2", "")));
            Cluster overtaken = new Cluster() {
                @Override
                public Supplier<List<String>> batch(List<String> items) {
                    if (items.get(0).contains("absentSince")) {
                        meanwhile.run();
                    }
                    return real.batch(items);
                }

                @Override
                public long beganMillis() {
                    return real.beganMillis();
                }

                @Override
                public Supplier<String> page(String prefix, String after) {
                    return real.page(prefix, after);
                }

                @Override
                public void rest(long millis) {
                    real.rest(millis);
                }
            };
            ImportRun run = new ImportRun(overtaken, progress, new SystemClock(), Mode.MISSING_ONLY);
            run.run(reader);
            assertThat(run.refused()).isZero();
        }
    }
}
