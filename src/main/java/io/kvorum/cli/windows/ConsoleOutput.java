package io.kvorum.cli.windows;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;

/** Shows UTF-8 on a Windows console, which would read bytes in its own code page. Each write must consist of whole characters. */
public final class ConsoleOutput extends OutputStream {
    private final Kernel32 windows;
    private final int descriptor;

    private ConsoleOutput(Kernel32 windows, int descriptor) {
        this.windows = windows;
        this.descriptor = descriptor;
    }

    /** The Windows console behind a standard stream, or the stream itself if it leads anywhere else. */
    public static OutputStream of(int descriptor, OutputStream stream) {
        return Kernel32.get()
                .filter(windows -> windows.isConsole(descriptor))
                .<OutputStream>map(windows -> new ConsoleOutput(windows, descriptor))
                .orElse(stream);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        windows.writeConsole(descriptor, new String(bytes, from, length, UTF_8));
    }
}
