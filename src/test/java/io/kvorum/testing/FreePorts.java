package io.kvorum.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Allocates ports for nodes that must know each other's addresses before they start. The ports are below the ephemeral range, so no
 * outgoing connection can take one in the meantime. Each test JVM reserves its own block, so parallel tests cannot either.
 */
public final class FreePorts {
    private static final int FIRST_PORT = 10_000;
    private static final int END_PORT = 32_000;
    private static final int BLOCK_SIZE = 250;

    /** Listens on the port below the block until the process ends, which tells other processes that the block is taken. */
    private static final ServerSocket CLAIM = claimBlock();

    /** The offset in the block of the next port to try. */
    private static int next;

    private FreePorts() {}

    /** Returns the given number of distinct free ports. */
    public static List<Integer> allocate(int count) {
        return Stream.generate(() -> allocateRange(1)).limit(count).toList();
    }

    /** Finds a range of consecutive free ports, and returns the first. */
    public static synchronized int allocateRange(int count) {
        for (int tried = 0; tried < BLOCK_SIZE; tried++) {
            int offset = next + count > BLOCK_SIZE ? 0 : next;
            next = offset + count;
            int first = CLAIM.getLocalPort() + 1 + offset;
            if (IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
        throw new IllegalStateException("The " + BLOCK_SIZE + " ports above " + CLAIM.getLocalPort() + " are taken");
    }

    private static ServerSocket claimBlock() {
        IOException lastFailure = null;
        for (int port = FIRST_PORT; port + BLOCK_SIZE < END_PORT; port += BLOCK_SIZE + 1) {
            try {
                return listen(port);
            } catch (IOException taken) {
                lastFailure = taken;
            }
        }
        throw new IllegalStateException(
                "No block of ports is free from " + FIRST_PORT + " to " + END_PORT, lastFailure);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
