package io.kvorum.runtime;

import io.kvorum.failure.Invariant;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.port.Disk.Overwriting;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.unix.Buffer;
import io.netty.channel.uring.IoUringIoEvent;
import io.netty.channel.uring.IoUringIoHandle;
import io.netty.channel.uring.IoUringIoOps;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that an io_uring event loop overwrites directly. The loop submits durable writes (RWF_DSYNC, see pwritev2(2)) and receives their
 * completions together with its socket I/O. With a separate thread, each batch would wake that thread and then the loop again.
 *
 * <p>On first use, the file is opened a second time, through io_uring and without blocking. Used on the loop, except for {@link #close()}.
 */
final class UringFile implements IoUringIoHandle {
    private static final Logger LOG = LoggerFactory.getLogger(UringFile.class);

    // From io_uring_enter(2), openat(2), readv(2) and errno(3); the same on all platforms with a native transport.
    private static final byte OPENAT = 18;
    private static final byte CLOSE = 19;
    private static final byte WRITE = 23;
    /** Forces the use of a kernel thread, because some file systems would otherwise block the loop on the disk. */
    private static final byte IOSQE_ASYNC = 1 << 4;

    private static final byte NONE = 0;
    private static final int AT_FDCWD = -100;
    private static final int O_WRONLY_CLOEXEC = 0x80001;
    private static final int RWF_DSYNC = 2;

    /**
     * Errors that mean the write is unsupported or currently impossible. They are EPERM, EINTR, EAGAIN, ENOMEM, EINVAL, ENOSPC, EOPNOTSUPP,
     * EDQUOT and ECANCELED. The write is then repeated by a blocking call, which distinguishes a full disk from a failed one.
     */
    private static final Set<Integer> REFUSALS = Set.of(1, 4, 11, 12, 22, 28, 95, 122, 125);

    /** The result of submitting to a registration that has ended. */
    private static final long NOT_TAKEN = 0;

    /** The charset in which Java encodes paths. */
    private static final Charset NAMES = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));

    private final IoEventLoop loop;
    private final Consumer<Runnable> owner;
    private final Path path;
    private State state = State.NEW;
    private IoRegistration registration;
    /** The buffer that the kernel reads: first the path, and later the data to write. */
    private ByteBuffer memory;

    private int descriptor = -1;
    private Overwriting over;
    private boolean closing;

    private enum State {
        NEW,
        OPENING,
        READY,
        WRITING,
        /** Using io_uring for this file has failed. */
        REFUSED,
        CLOSED
    }

    /**
     * Creates the handle without opening the file.
     *
     * @param owner runs the callbacks of an overwrite, on the same loop
     */
    UringFile(IoEventLoop loop, Consumer<Runnable> owner, Path path) {
        this.loop = loop;
        this.owner = owner;
        this.path = path;
    }

    /** Whether the file can be overwritten now. The first call starts opening it, and returns false. */
    boolean isReady() {
        if (state == State.NEW) {
            state = State.OPENING;
            loop.register(this).addListener((Future<IoRegistration> registered) -> {
                if (registered.isSuccess()) {
                    registration = registered.getNow();
                    open();
                } else {
                    refuse("registration with the event loop failed (" + registered.cause() + ")");
                }
            });
        }
        return state == State.READY;
    }

    private void open() {
        try {
            byte[] name = path.toString().getBytes(NAMES);
            memory = ByteBuffer.allocateDirect(Math.max(DiskFile.MAX_OVERWRITTEN, name.length + 1));
            memory.put(name).put((byte) 0);
            submit(OPENAT, NONE, AT_FDCWD, 0, 0, O_WRONLY_CLOEXEC);
        } catch (RuntimeException | OutOfMemoryError e) {
            refuse("the file could not be opened (" + e + ")");
            registration.cancel();
        }
    }

    /** @throws RuntimeException if the loop or the kernel rejects the operation, in which case nothing was started */
    @SuppressWarnings("deprecation") // The only constructor that each Netty 4.2 has, and an application brings its own.
    private void submit(byte operation, byte how, int fd, long offset, int length, int flags) {
        long address = operation == CLOSE ? 0 : Buffer.memoryAddress(memory);
        long taken = registration.submit(
                new IoUringIoOps(operation, how, NONE, fd, offset, address, length, flags, NONE, NONE, NONE, 0, 0));
        if (taken == NOT_TAKEN) {
            throw new IllegalStateException("the event loop has stopped");
        }
    }

    /** Implements {@link DiskFile#overwrite}. The file must be ready. */
    void overwrite(long offset, byte[] bytes, Overwriting overwriting) {
        Invariant.check(state == State.READY, "a file that is ready", state);
        state = State.WRITING;
        over = overwriting;
        memory.clear().put(bytes);
        try {
            submit(WRITE, IOSQE_ASYNC, descriptor, offset, bytes.length, RWF_DSYNC);
        } catch (RuntimeException e) {
            over = null;
            refuse("the file could not be written (" + e + ")");
            owner.accept(overwriting::refused);
        }
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
        IoUringIoEvent done = (IoUringIoEvent) event;
        try {
            switch (done.opcode()) {
                case OPENAT -> opened(done.res());
                case WRITE -> written(done.res());
                default -> registration.cancel();
            }
        } finally {
            if (closing) {
                release();
            }
        }
    }

    private void opened(int result) {
        if (result < 0) {
            refuse("the file could not be opened (errno " + -result + ")");
            registration.cancel();
        } else {
            descriptor = result;
            state = State.READY;
        }
    }

    private void written(int result) {
        int length = memory.position();
        Overwriting told = over;
        over = null;
        if (result == length) {
            state = State.READY;
            owner.accept(told::completed);
        } else if (result >= 0) {
            refuse("only " + result + " of " + length + " bytes were written");
            owner.accept(told::refused);
        } else if (REFUSALS.contains(-result)) {
            refuse("the write failed with errno " + -result);
            owner.accept(told::refused);
        } else {
            state = State.REFUSED;
            IOException cause = new IOException("Writing to " + path.getFileName() + " failed with errno " + -result);
            owner.accept(() -> told.failed(cause));
        }
    }

    private void refuse(String why) {
        state = State.REFUSED;
        LOG.warn("Not using io_uring for {} because {}. Falling back to blocking I/O", path.getFileName(), why);
    }

    /** Closes the file once the pending operation has completed. Callable from any thread; the loop also calls it on shutdown. */
    @Override
    public void close() {
        if (loop.inEventLoop()) {
            release();
            return;
        }
        try {
            loop.execute(this::release);
        } catch (RejectedExecutionException ended) {
            LOG.debug("The event loop stopped before {} was closed", path.getFileName());
        }
    }

    private void release() {
        if (state == State.OPENING || state == State.WRITING) {
            closing = true;
            return;
        }
        closing = false;
        boolean open = state != State.CLOSED && descriptor >= 0;
        state = State.CLOSED;
        if (open) {
            try {
                submit(CLOSE, NONE, descriptor, 0, 0, 0);
            } catch (RuntimeException e) {
                LOG.warn("Could not close {}: {}", path.getFileName(), e.toString());
            }
        }
    }
}
