package io.kvorum.cli.backup;

import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.terminal.Console;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A command's input stream, with its read progress.
 *
 * @param file null for a pipe or a device, which has no length
 */
record Input(InputStream stream, FileChannel file) implements AutoCloseable {
    private static final String STANDARD_INPUT = "-";

    static Input open(String typed, Console console) throws IOException {
        if (isStandardInput(typed)) {
            return new Input(console.in(), null);
        }
        Path path = TypedPath.of(typed);
        if (!Files.exists(path)) {
            throw new NoSuchFileException(typed);
        }
        if (!Files.isRegularFile(path)) {
            // The stream of a channel would try to seek in a pipe.
            return new Input(new FileInputStream(TypedPath.asText(typed)), null);
        }
        FileChannel file = FileChannel.open(path);
        return new Input(Channels.newInputStream(file), file);
    }

    static boolean isStandardInput(String typed) {
        return typed.equals(STANDARD_INPUT);
    }

    /** The input's name for use in messages. */
    static String name(String typed) {
        if (typed.isEmpty()) {
            return "\"\"";
        }
        return isStandardInput(typed) ? "standard input" : typed;
    }

    /** The fraction read so far, from 0 to 1, or NaN if unknown. */
    double part() {
        try {
            return file == null ? Double.NaN : (double) file.position() / file.size();
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
