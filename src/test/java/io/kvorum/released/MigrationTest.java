package io.kvorum.released;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.migration.LevelMigration;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.state.ConflictSetting;
import io.kvorum.node.state.StateDirectory;
import io.kvorum.node.state.StoredState;
import io.kvorum.node.storage.StorageService;
import io.kvorum.replication.Retention;
import io.kvorum.storage.StoragePorts;
import io.kvorum.testing.Configs;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.SimTables;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.StoredLevels;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrates the stored directories on a simulated disk, which crashes and fills up. {@link StoredNodesTest} runs real nodes on them. */
class MigrationTest {
    private static final int OLDEST = Level.OLDEST.number();
    private static final String SIBLINGS = "conflicts=siblings";

    /** The part of a node's start that ends with the migration. */
    private static final class Start implements Bus {
        private final VirtualTime time = new VirtualTime();
        private final ManualBackground background = new ManualBackground();
        private final FaultyDisk disk;
        private final ConflictSetting conflicts;
        private final Future<StorageService> storage;

        Start(FaultyDisk disk, String... settings) throws IOException {
            this.disk = disk;
            KvorumConfig config = Configs.of(Stream.concat(Stream.of("limits.diskReserveBytes=0"), Stream.of(settings))
                    .toArray(String[]::new));
            conflicts = new ConflictSetting(config);
            conflicts.read(new StateDirectory(disk, time.clock(), false));
            storage = StorageService.open(
                    new StoragePorts(
                            disk,
                            background,
                            time.clock(),
                            time.scheduler(),
                            new SeededEntropy(1),
                            new SimTables(disk, new Random(1)),
                            background),
                    NodeOptions.storage(config, conflicts, false),
                    Retention.FOR_EVER,
                    new StorageMeters(new SimpleMeterRegistry(), time.clock(), failure -> {}));
            settle();
        }

        StoredState read() throws IOException {
            assertSucceeded(storage);
            return StoredState.read(
                    new StateDirectory(disk, time.clock(), false),
                    new SeededEntropy(2),
                    conflicts,
                    "localhost:8080",
                    storage.result());
        }

        Future<StoredState> migrate(StoredState stored) {
            Future<StoredState> migrated = LevelMigration.run(stored, new NodeBus(this, "node1"), this::blocking);
            settle();
            return migrated;
        }

        private Future<StoredState> blocking(Callable<StoredState> work) {
            return Future.future(done -> background.run(work::call, done::complete, done::fail));
        }

        private void settle() {
            try {
                do {
                    time.runDue();
                } while (!disk.isPoweredOff() && background.runOne());
            } catch (FaultyDisk.PowerLoss expected) {
                assertThat(disk.isPoweredOff()).isTrue();
            }
        }

        @Override
        public <A> Future<A> ask(String address, BusMessage<A> message, long timeoutMillis) {
            return storage.result().handle(message);
        }

        <A> A ask(BusMessage<A> message) {
            Future<A> answer = storage.result().handle(message);
            settle();
            assertSucceeded(answer);
            return answer.result();
        }

        @Override
        public Registration serve(String address, Function<BusMessage<?>, Future<?>> handler) {
            throw new UnsupportedOperationException("A migration serves no messages");
        }
    }

    private static Stream<Release> belowOldestLevel() {
        return Stream.of(Release.values()).filter(release -> release.level() < OLDEST);
    }

    /** One of each level. */
    private static Stream<Release> ofEachOldLevel() {
        return Stream.of(
                Release.VERSION_0_1,
                Release.VERSION_0_2,
                Release.VERSION_0_3,
                Release.VERSION_0_5,
                Release.VERSION_0_8,
                Release.VERSION_0_10);
    }

    private static FaultyDisk diskOf(Release release) throws IOException {
        return FaultyDisk.withFiles(new StoredNodes(release, 3, true).filesOf("node1"));
    }

    private static String[] settingsOf(Release release) {
        return release.keys().policy() == ConflictPolicy.SIBLINGS ? new String[] {SIBLINGS} : new String[0];
    }

    /** Migrates what is missing, and then looks at the files that a power loss would leave. */
    private static void assertMigratesWhole(Release release, FaultyDisk disk) throws IOException {
        Start start = new Start(disk, settingsOf(release));
        assertSucceeded(start.migrate(start.read()));

        Map<String, byte[]> files = disk.afterPowerLoss(() -> false).files();
        StoredState stored = new Start(FaultyDisk.withFiles(files)).read();
        assertThat(stored.levels().own().uses()).isEqualTo(OLDEST);
        assertThat(stored.conflicts().policy()).isEqualTo(release.keys().policy());
        assertThat(stored.incarnations().uncheckedLevel())
                .isEqualTo(release.level() < StoredLevels.MARKED_TOMBSTONES ? release.level() : 0);
        release.keys().assertHeld(StoredNodes.SETS, new MemoryStore("node1", files));
    }

    @ParameterizedTest
    @MethodSource("belowOldestLevel")
    void a_directory_rises_with_all_its_records(Release release) throws IOException {
        assertMigratesWhole(release, diskOf(release));
    }

    @ParameterizedTest
    @MethodSource("ofEachOldLevel")
    @Tag("medium")
    void the_next_start_finishes_what_a_power_loss_at_any_write_has_left(Release release) throws IOException {
        Random random = new Random(Seeds.seed());
        int operation = 0;
        for (; ; operation++) {
            Start start = new Start(diskOf(release), settingsOf(release));
            StoredState stored = start.read();
            start.disk.losePowerAt(operation);
            start.migrate(stored);
            if (!start.disk.isPoweredOff()) {
                break;
            }
            for (FaultyDisk left : List.of(
                    start.disk.afterPowerLoss(() -> true),
                    start.disk.afterPowerLoss(() -> false),
                    start.disk.afterPowerLoss(random))) {
                assertPolicyIsRecordedIfRaised(release, FaultyDisk.withFiles(left.files()));
                assertMigratesWhole(release, left);
            }
        }
        assertThat(operation).as("operations of a migration").isGreaterThan(10);
    }

    private static void assertPolicyIsRecordedIfRaised(Release release, FaultyDisk disk) throws IOException {
        if (release.keys().policy() == ConflictPolicy.SIBLINGS) {
            Start forgetful = new Start(disk);
            assertThat(forgetful.storage.failed() || forgetful.conflicts.policy() == ConflictPolicy.SIBLINGS)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"VERSION_0_1", "VERSION_0_5", "VERSION_0_10"})
    @Tag("medium")
    void a_disk_that_fills_up_at_any_write_delays_the_migration_and_says_so(Release release) throws IOException {
        Coverage coverage = new Coverage();
        Start whole = new Start(diskOf(release), settingsOf(release));
        StoredState unhindered = whole.read();
        int before = whole.disk.operations();
        whole.migrate(unhindered);
        for (int operation = 0; operation < whole.disk.operations() - before; operation++) {
            Start start = new Start(diskOf(release), settingsOf(release));
            StoredState stored = start.read();
            start.disk.fillUpAt(operation, 0);
            Future<StoredState> migrated = start.migrate(stored);
            if (!migrated.succeeded()) {
                assertThat(assertFailed(migrated)).hasMessageContainingAll("Cannot migrate", "disk is full");
            }
            coverage.count(migrated.succeeded() ? "started" : "refused");
            assertMigratesWhole(release, FaultyDisk.withFiles(start.disk.files()));
        }
        coverage.requireAll("started", "refused");
    }

    @Test
    void a_directory_of_the_last_release_needs_no_write() throws IOException {
        Start start = new Start(diskOf(Release.LAST));
        StoredState stored = start.read();
        int before = start.disk.operations();

        assertSucceeded(start.migrate(stored));

        assertThat(start.disk.operations()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void released_siblings_are_kept_when_their_setting_is_forgotten(boolean killed) throws IOException {
        FaultyDisk disk = FaultyDisk.withFiles(new StoredNodes(Release.VERSION_0_1, 1, killed).filesOf("node1"));

        assertThat(assertFailed(new Start(disk).storage)).hasMessageContaining("--set conflicts=siblings");

        assertSucceeded(new Start(FaultyDisk.withFiles(disk.files()), "conflicts=lww").storage);
        assertMigratesWhole(Release.VERSION_0_1, disk);
    }

    /** Such a directory would have recorded {@code conflicts=siblings}, so its siblings are from before a change to lww. */
    @Test
    void a_directory_of_level_8_is_not_searched_for_siblings() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        Start old = new Start(disk, SIBLINGS);
        long now = old.time.clock().wallMillis();
        old.ask(new StorageMessages.Merge(List.of(
                Versions.first("cart", "node2@1", now, "apples"), Versions.first("cart", "node3@1", now, "pears"))));
        old.ask(new StorageMessages.RaiseLevel(8));

        assertSucceeded(new Start(disk.afterKill()).storage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"storage.engine=disk", "storage.engine=memory"})
    void so_are_siblings_that_only_a_table_holds(String engine) throws IOException {
        FaultyDisk disk = new FaultyDisk();
        Start old = new Start(disk, SIBLINGS, "storage.engine=disk");
        assertSucceeded(old.storage);
        long now = old.time.clock().wallMillis();
        List<Record> concurrent = List.of(
                Versions.first("cart", "node2@1", now, "apples"), Versions.first("cart", "node3@1", now, "pears"));
        old.ask(new StorageMessages.Merge(concurrent));
        old.ask(new StorageMessages.TakeSnapshot());
        FaultyDisk left = disk.afterKill();

        assertThat(assertFailed(new Start(left, engine).storage)).hasMessageContaining("--set conflicts=siblings");

        assertSucceeded(new Start(left, SIBLINGS, "storage.engine=memory").storage);
        assertThat(new MemoryStore("node1", left.files()).values("cart")).hasSize(2);
    }
}
