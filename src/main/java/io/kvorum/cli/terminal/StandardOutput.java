package io.kvorum.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The process's standard output. Writing to a closed pipe throws {@link ReaderGoneException}. */
public final class StandardOutput extends FilterOutputStream {
    private static final Path DESCRIPTOR = Path.of("/proc/self/fd/1");

    public StandardOutput() {
        this(new FileOutputStream(FileDescriptor.out));
    }

    StandardOutput(OutputStream out) {
        super(out);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        try {
            out.write(bytes, from, length);
        } catch (IOException e) {
            if (isPipe(e)) {
                throw new ReaderGoneException(e);
            }
            throw e;
        }
    }

    /** Whether the output is a pipe, which fails only when closed. The error message is just a fallback, because it is localized. */
    private static boolean isPipe(IOException failure) {
        try {
            return Files.readSymbolicLink(DESCRIPTOR).toString().startsWith("pipe:");
        } catch (IOException | UnsupportedOperationException e) {
            return String.valueOf(failure.getMessage()).contains("pipe");
        }
    }
}
