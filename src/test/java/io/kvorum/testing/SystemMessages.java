package io.kvorum.testing;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Obtains the operating system's error messages by provoking the errors. They are localized, so tests cannot hard-code them. */
public final class SystemMessages {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private SystemMessages() {}

    /** Returns the localized "Address already in use". */
    public static String addressInUse() {
        return catchThrowableOfType(BindException.class, SystemMessages::listenTwice)
                .getMessage();
    }

    /** Returns the localized "Connection refused", without the system call that Java appends on Windows. */
    public static String connectionRefused() {
        return catchThrowableOfType(
                        ConnectException.class, () -> new Socket(LOOPBACK, FreePorts.allocateRange(1)).close())
                .getMessage()
                .replace(": connect", "");
    }

    private static void listenTwice() throws IOException {
        try (ServerSocket first = new ServerSocket(0, 1, LOOPBACK)) {
            new ServerSocket(first.getLocalPort(), 1, LOOPBACK).close();
        }
    }
}
