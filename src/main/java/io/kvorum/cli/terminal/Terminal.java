package io.kvorum.cli.terminal;

import io.kvorum.cli.windows.ConsoleOutput;
import io.kvorum.cli.windows.Kernel32;
import io.kvorum.runtime.OperatingSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether a stream of this process is connected to a terminal. */
public final class Terminal {
    public static final int IN = 0;
    static final int OUT = 1;
    public static final int ERR = 2;

    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    private Terminal() {}

    /**
     * Whether a standard stream is connected to a terminal.
     *
     * @param descriptor {@link #IN}, {@link #OUT} or {@link #ERR}
     */
    public static boolean isBehind(int descriptor) {
        if (OperatingSystem.isWindows()) {
            return Kernel32.get().map(windows -> windows.isConsole(descriptor)).orElseGet(Terminal::hasConsole);
        }
        try {
            return isTerminal(Files.readSymbolicLink(DESCRIPTORS.resolve(Integer.toString(descriptor))));
        } catch (IOException | UnsupportedOperationException e) {
            return hasConsole();
        }
    }

    /** Wraps standard output to escape control characters if it is a terminal. Files and pipes get the exact bytes. */
    public static OutputStream guarded(OutputStream standardOutput) {
        return isBehind(OUT) ? new TerminalOutput(ConsoleOutput.of(OUT, standardOutput)) : standardOutput;
    }

    /** Escapes control characters if the named file is a terminal, as {@code /dev/tty} or {@code /dev/stdout} may be. */
    public static OutputStream guarded(OutputStream out, Path file) {
        try {
            return isTerminal(file.toRealPath()) ? new TerminalOutput(out) : out;
        } catch (IOException namelessPipe) {
            return out;
        }
    }

    private static boolean isTerminal(Path file) {
        String device = file.toString();
        return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty") || device.equals("/dev/console");
    }

    /** Java's own check, which cannot test input and output separately. */
    @SuppressWarnings("SystemConsoleNull") // it still is null in Java 17
    private static boolean hasConsole() {
        java.io.Console console = System.console();
        if (console == null) {
            return false;
        }
        try {
            // Newer Java versions provide a console even without a terminal.
            return (boolean) java.io.Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }
}
