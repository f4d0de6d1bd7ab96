package io.kvorum.spring.shedlock;

import io.kvorum.api.FencedLock;
import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumException;
import io.kvorum.api.LockLostException;
import io.kvorum.api.LockOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;

/**
 * A ShedLock provider backed by the client's locks, so a job named {@code report} also excludes
 * {@code kv.lock("report")}. This class is thread-safe.
 */
public final class KvorumLockProvider implements ExtensibleLockProvider, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(KvorumLockProvider.class);
    private static final Duration SHUTDOWN_WAIT = Duration.ofSeconds(5);
    private static final Duration SHORTEST_LEASE = Duration.ofMillis(1);

    private final Kvorum kv;
    private final LockOptions options;

    /** The names of the locks that jobs hold. Guarded by its own monitor. */
    private final Map<FencedLock, String> held = new HashMap<>();

    /** Creates a provider. The caller remains responsible for closing the client. */
    public KvorumLockProvider(Kvorum kv) {
        this.kv = Objects.requireNonNull(kv, "kv");
        // ShedLock promises that a lock ends after lockAtMostFor, even while its holder lives.
        this.options = LockOptions.DEFAULT
                .renew(false)
                .margin(Duration.ZERO)
                .holder("process " + ProcessHandle.current().pid() + " on " + hostName());
    }

    /** ShedLock resolves the name, so a silent name server would delay the application's start. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            return Utils.getHostname();
        }
    }

    /**
     * Acquires the job's lock, or returns empty only if it is held by someone else.
     *
     * @throws LockException if the cluster cannot decide, so that a skipped job does not go unnoticed
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        try {
            return kv.tryLock(job.getName(), options.lease(lease(job)).atLeast(job.getLockAtLeastFor()))
                    .map(lock -> hold(job, lock));
        } catch (KvorumException e) {
            throw new LockException(
                    "Could not acquire the lock \"" + job.getName() + "\". Cause: " + e.getMessage(), e);
        }
    }

    private JobLock hold(LockConfiguration job, FencedLock lock) {
        synchronized (held) {
            held.put(lock, job.getName());
        }
        lock.lost().thenRun(() -> forget(lock));
        return new JobLock(job, lock);
    }

    private void forget(FencedLock lock) {
        synchronized (held) {
            held.remove(lock);
            held.notifyAll();
        }
    }

    /**
     * Waits up to five seconds for running jobs to unlock, because most schedulers interrupt their jobs without waiting
     * for them. A job that is still running keeps its lock, because otherwise another server could run it at the same
     * time.
     */
    @Override
    public void destroy() throws InterruptedException {
        long deadline = System.nanoTime() + SHUTDOWN_WAIT.toNanos();
        synchronized (held) {
            while (!held.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(held, deadline - System.nanoTime());
            }
            if (!held.isEmpty()) {
                LOG.warn(
                        "Shutting down with jobs still running ({}). Each job stays locked until its"
                                + " lockAtMostFor has elapsed. To let jobs finish first, increase"
                                + " spring.lifecycle.timeout-per-shutdown-phase",
                        String.join(", ", held.values()));
            }
        }
    }

    private static Duration lease(LockConfiguration job) {
        return job.getLockAtMostFor().compareTo(SHORTEST_LEASE) < 0 ? SHORTEST_LEASE : job.getLockAtMostFor();
    }

    private final class JobLock extends AbstractSimpleLock {
        private final FencedLock lock;

        JobLock(LockConfiguration job, FencedLock lock) {
            super(job);
            this.lock = lock;
        }

        @Override
        protected void doUnlock() {
            try {
                lock.close();
            } catch (LockLostException e) {
                // ShedLock lets a job outlast its lock, and expects no exception then.
                LOG.warn("{}", e.getMessage());
            } finally {
                forget(lock);
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration job) {
            try {
                return lock.extend(lease(job), job.getLockAtLeastFor())
                        ? Optional.of(new JobLock(job, lock))
                        : Optional.empty();
            } catch (KvorumException e) {
                throw new LockException(
                        "Could not extend the lock \"" + job.getName() + "\". Cause: " + e.getMessage(), e);
            }
        }
    }
}
