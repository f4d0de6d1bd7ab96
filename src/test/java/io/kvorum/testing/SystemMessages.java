package io.kvorum.testing;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** What the operating system calls a failure, in the language of the user who runs the tests. */
public final class SystemMessages {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private SystemMessages() {}

    /** In English "Address already in use". */
    public static String addressInUse() {
        return catchThrowableOfType(BindException.class, SystemMessages::listenTwice)
                .getMessage();
    }

    /** In English "Connection refused". Leaves out the system call, which Java appends on Windows. */
    public static String connectionRefused() {
        return catchThrowableOfType(ConnectException.class, () -> new Socket(LOOPBACK, FreePorts.row(1)).close())
                .getMessage()
                .replace(": connect", "");
    }

    private static void listenTwice() throws IOException {
        try (ServerSocket first = new ServerSocket(0, 1, LOOPBACK)) {
            new ServerSocket(first.getLocalPort(), 1, LOOPBACK).close();
        }
    }
}
