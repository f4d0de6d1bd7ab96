package io.kvorum.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads files when they change. It compares contents, because timestamps and events are unreliable when a symbolic link is swapped, as
 * Kubernetes does. If new contents are invalid, the previous ones stay in effect. Callable from any thread that may block.
 */
public final class FileWatch {
    private static final Logger LOG = LoggerFactory.getLogger(FileWatch.class);

    /** A read that outlasts this many polls is reported. */
    private static final int PATIENT_LOOKS = 5;

    private static final long IDLE_THREAD_SECONDS = 2;

    private final List<Watched> all = new CopyOnWriteArrayList<>();
    private final Map<Path, NamedPipe> pipes = new ConcurrentHashMap<>();
    /** At most one thread for each group of files and each pipe. They are daemons, because a hung read cannot be cancelled. */
    private final Executor threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_THREAD_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "kvorum-files");
                thread.setDaemon(true);
                return thread;
            });

    /**
     * Reads a group of related files now, and again whenever one of them changes.
     *
     * @param take receives their contents in order and applies them, or throws {@link IllegalArgumentException} with a message that
     *     contains no secret
     * @throws IllegalArgumentException if the files are unusable now
     */
    public void add(List<NamedFile> files, Consumer<List<String>> take) {
        for (NamedFile file : files) {
            if (file.isPipe()) {
                LOG.info("{} is a pipe; waiting for input. To change the value, write to the pipe again", file.name());
                pipe(file).awaitFirst();
            }
        }
        Watched watched = new Watched(files, take);
        watched.read();
        all.add(watched);
    }

    /** Stops watching all files. It keeps the pipes' contents for a later {@link #add}, because nobody writes them again. */
    public void clear() {
        all.clear();
    }

    private NamedPipe pipe(NamedFile file) {
        return pipes.computeIfAbsent(file.path(), path -> new NamedPipe(file, threads));
    }

    private String text(NamedFile file) {
        return file.isPipe() ? pipe(file).latest() : file.read();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Polls the files without blocking; call this every second. Each group is read on its own thread, so none delays another. */
    public void lookInBackground() {
        all.forEach(watched -> watched.lookOn(threads));
    }

    /** Polls the files once, on the calling thread. */
    public void look() {
        all.forEach(watched -> watched.lookOn(Runnable::run));
    }

    /** The number of file groups that could not be reloaded. Does not block. */
    public long stale() {
        return all.stream().filter(watched -> watched.reported != null).count();
    }

    /** Reads the files now, because a poll reports a fault only later. Names the first group that is unusable, with the reason. */
    public Optional<String> firstFault() {
        return all.stream().flatMap(watched -> watched.fault().stream()).findFirst();
    }

    private final class Watched {
        private final List<NamedFile> files;
        private final Consumer<List<String>> take;
        /** Counts the poll in progress and the polls skipped because of it. */
        private final AtomicInteger looks = new AtomicInteger();

        private List<String> inForce;
        private String lastFault;
        private volatile String reported;

        Watched(List<NamedFile> files, Consumer<List<String>> take) {
            this.files = List.copyOf(files);
            this.take = take;
        }

        Optional<String> fault() {
            String fault = reported;
            if (fault == null) {
                try {
                    read();
                } catch (RuntimeException e) {
                    fault = String.valueOf(e.getMessage());
                }
            }
            return Optional.ofNullable(fault).map(reason -> names() + ". " + reason);
        }

        private String names() {
            return String.join(" or ", files.stream().map(NamedFile::name).toList());
        }

        synchronized void read() {
            List<String> texts = files.stream().map(FileWatch.this::text).toList();
            if (!texts.equals(inForce)) {
                take.accept(texts);
                inForce = texts;
                files.forEach(file -> file.exposure().ifPresent(LOG::warn));
            }
        }

        void lookOn(Executor executor) {
            int before = looks.getAndIncrement();
            if (before == 0) {
                executor.execute(this::look);
            } else if (before == PATIENT_LOOKS) {
                report("Timed out reading " + names() + ". Check the file system");
            }
        }

        private void look() {
            try {
                read();
                lastFault = null;
                reported = null;
            } catch (RuntimeException e) {
                String fault = String.valueOf(e.getMessage());
                // Report only a repeated fault, because the first poll may have caught a copy in progress.
                if (fault.equals(lastFault) && !fault.equals(reported)) {
                    report(fault);
                }
                lastFault = fault;
            } finally {
                looks.set(0);
            }
        }

        private void report(String fault) {
            reported = fault;
            LOG.warn("Reload failed; keeping the previous configuration. {}", fault);
        }
    }
}
