package io.kvorum.config;

/** The kernel interface that a node uses for socket I/O. */
public enum SocketTransport {
    /** The best available transport: io_uring, then epoll, then the JDK's. */
    AUTO,
    /** Linux only. Submits all I/O of one event loop iteration in a single system call. Containers often forbid it. */
    IO_URING,
    /** Linux only. */
    EPOLL,
    /** Java NIO, which works everywhere. */
    JDK
}
