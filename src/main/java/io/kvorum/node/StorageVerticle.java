package io.kvorum.node;

import io.kvorum.bus.Bus;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages;
import io.kvorum.bus.VertxBus;
import io.kvorum.node.meters.DiskMeters;
import io.kvorum.node.meters.StorageMeters;
import io.kvorum.node.storage.StorageQueue;
import io.kvorum.node.storage.StorageService;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Entropy;
import io.kvorum.port.Scheduler;
import io.kvorum.port.Tables;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.Retention;
import io.kvorum.runtime.DiskThread;
import io.kvorum.runtime.StoreThread;
import io.kvorum.runtime.VertxContexts;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.runtime.VertxScheduler;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.quota.Quota;
import io.kvorum.storage.quota.Quotas;
import io.netty.channel.EventLoop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The verticle that recovers the storage, serves {@link StorageMessages}, and closes the storage cleanly. A disk store
 * gets its own thread.
 */
final class StorageVerticle extends VerticleBase {
    /** With more reader threads, cold reads gain no throughput and only wait longer. */
    private static final int READERS = 16;

    private final StorageSettings settings;
    private final Retention retention;
    private final BiFunction<EventLoop, Consumer<Runnable>, Disk> disk;
    private final Tables tables;
    private final Clock clock;
    private final Entropy entropy;
    private final StorageMeters meters;
    private final DiskMeters diskMeters;
    /** Null for a memory store, which runs on this verticle's event loop. */
    private StoreThread storeThread;

    private DiskThread background;
    private DiskThread readers;
    private volatile StorageService service;
    private Bus.Registration registration;

    /**
     * Creates the verticle.
     *
     * @param disk returns the disk to use, given this verticle's event loop and an executor for the store's callbacks
     */
    StorageVerticle(
            StorageSettings settings,
            Retention retention,
            BiFunction<EventLoop, Consumer<Runnable>, Disk> disk,
            Tables tables,
            Clock clock,
            Entropy entropy,
            StorageMeters meters,
            DiskMeters diskMeters) {
        this.settings = settings;
        this.retention = retention;
        this.disk = disk;
        this.tables = tables;
        this.clock = clock;
        this.entropy = entropy;
        this.meters = meters;
        this.diskMeters = diskMeters;
    }

    @Override
    public Future<?> start() {
        if (settings.engine() == EngineType.DISK) {
            storeThread = new StoreThread("kvorum-store-" + settings.nodeId());
        }
        Consumer<Runnable> owner =
                storeThread != null ? storeThread::execute : task -> context.runOnContext(now -> task.run());
        Scheduler scheduler = storeThread != null ? storeThread : new VertxScheduler(vertx, context, clock);
        background = new DiskThread("kvorum-disk-" + settings.nodeId(), owner);
        readers = DiskThread.pool("kvorum-reader-" + settings.nodeId(), storeThread == null ? 1 : READERS, owner);
        Disk opened = disk.apply(VertxNetty.eventLoop(context), owner);
        StoragePorts ports = new StoragePorts(opened, background, clock, scheduler, entropy, tables, readers);
        return onStore(() -> open(ports)).onSuccess(this::serve).onFailure(failure -> endThreads());
    }

    private Future<StorageService> open(StoragePorts ports) {
        diskMeters.start(background, ports.scheduler());
        return StorageService.open(ports, settings, retention, meters)
                .onSuccess(StorageService::startScrub)
                .compose(opened -> storeThread == null
                        ? Future.succeededFuture(opened)
                        : diskMeters.watch(tables, background).map(opened))
                .onFailure(failure -> diskMeters.stop());
    }

    private void serve(StorageService recovered) {
        service = recovered;
        meters.showEngine(settings.engine());
        meters.watchTombstones(service::tombstoneCount);
        NodeBus bus = new NodeBus(new VertxBus(vertx), settings.nodeId());
        if (storeThread == null) {
            meters.watch(
                    service::keyCount, service::recordMemory, service::freeRecordMemory, service::recordMemoryLimit);
            registration = bus.serve(NodeBus.Part.STORAGE, service::handle);
        } else {
            meters.watchKeys(service::keyCount);
            StorageQueue queue = service.queue(
                    new VertxScheduler(vertx, context, clock),
                    storeThread,
                    settings.memory().queueBytes(),
                    retention.longestRequestMillis());
            registration = bus.serve(NodeBus.Part.STORAGE, queue::handle);
        }
    }

    /** Starts the work on the store's thread, and delivers its result on this verticle's event loop. */
    private <T> Future<T> onStore(Supplier<Future<T>> work) {
        if (storeThread == null) {
            return work.get();
        }
        Promise<T> done = VertxContexts.promise(context);
        storeThread.execute(() -> Coordinator.guarded(work).onComplete(done));
        return done.future();
    }

    /**
     * Replaces all quotas, and completes with them once they are in force. Callable from any thread after deployment.
     */
    Future<Quotas> setQuotas(List<Quota> quotas) {
        Promise<Quotas> inForce = Promise.promise();
        context.runOnContext(now -> onStore(() -> {
                    service.setQuotas(quotas);
                    return Future.succeededFuture(service.quotas());
                })
                .onComplete(inForce));
        return inForce.future();
    }

    private void endThreads() {
        if (storeThread != null) {
            storeThread.close();
        }
        readers.close();
        background.close();
    }

    /** Returns the service of the recovered storage, which exists once this verticle is deployed. */
    StorageService service() {
        return service;
    }

    @Override
    public Future<?> stop() {
        if (service == null) {
            return Future.succeededFuture();
        }
        registration.unregister();
        return onStore(this::close).onComplete(closed -> endThreads());
    }

    private Future<Void> close() {
        diskMeters.stop();
        // Meters and relays outlive the store, and a restart within the process needs its memory.
        return service.close().andThen(closed -> service.discard());
    }
}
