package io.kvorum.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what was made of some files in step with them. It compares contents, for times and events say nothing reliable where a
 * link is turned, as Kubernetes does it. Files that are of no use leave in force what was. Callable from any thread that may block.
 */
public final class FileWatch {
    private static final Logger LOG = LoggerFactory.getLogger(FileWatch.class);

    private final List<Watched> all = new CopyOnWriteArrayList<>();

    /**
     * Reads files that belong together now, and again whenever one of them has changed.
     *
     * @param take gets their texts, in their order, and puts them in force; or throws {@link IllegalArgumentException} with a
     *     message that holds no secret
     * @throws IllegalArgumentException when they are of no use now
     */
    public void add(List<NamedFile> files, Consumer<List<String>> take) {
        Watched watched = new Watched(files, take);
        watched.read();
        all.add(watched);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** To be called every second. */
    public synchronized void look() {
        all.forEach(Watched::look);
    }

    /** How many of the things that are watched are not as their files say. Does not block. */
    public long stale() {
        return all.stream().filter(watched -> watched.reported != null).count();
    }

    private static final class Watched {
        private final List<NamedFile> files;
        private final Consumer<List<String>> take;
        private List<String> inForce;
        private String lastFault;
        private volatile String reported;

        Watched(List<NamedFile> files, Consumer<List<String>> take) {
            this.files = List.copyOf(files);
            this.take = take;
        }

        void read() {
            List<String> texts = files.stream().map(NamedFile::read).toList();
            if (!texts.equals(inForce)) {
                take.accept(texts);
                inForce = texts;
                files.forEach(file -> file.exposure().ifPresent(LOG::warn));
            }
        }

        void look() {
            try {
                read();
                lastFault = null;
                reported = null;
            } catch (RuntimeException e) {
                String fault = String.valueOf(e.getMessage());
                // At the first look somebody may be halfway through a copy.
                if (fault.equals(lastFault) && !fault.equals(reported)) {
                    reported = fault;
                    LOG.warn("What was read before stays in force until this is mended: {}", fault);
                }
                lastFault = fault;
            }
        }
    }
}
