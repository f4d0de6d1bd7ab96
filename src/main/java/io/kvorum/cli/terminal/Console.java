package io.kvorum.cli.terminal;

import io.kvorum.text.LineEnds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A command's standard streams and environment. Text is always UTF-8 and lines end with LF, whatever the locale and system.
 *
 * @param out a byte stream, because values may be binary
 * @param err escapes control characters
 * @param rawErr the same stream without escaping, for the carriage return of a progress bar
 * @param watched whether {@code err} is a terminal, so that a line can be overwritten
 * @param answered whether {@code in} is a terminal too, so that the user can answer a prompt
 */
public record Console(
        InputStream in,
        OutputStream out,
        PrintWriter err,
        PrintWriter rawErr,
        Map<String, String> env,
        boolean watched,
        boolean answered) {
    /** Matches a Kvorum token or a JWT, so that errors can mask one that was typed in place of a name or path. */
    private static final Pattern TOKEN = Pattern.compile("kvt_[\\w-]{43}|\\beyJ[\\w-]++\\.eyJ[\\w-]++\\.[\\w-]++");

    public Console {
        env = Map.copyOf(env);
    }

    public static Console of(InputStream in, OutputStream out, OutputStream err, Map<String, String> env) {
        return new Console(in, out, writer(new TerminalOutput(err)), writer(err), env, false, false);
    }

    /** A copy whose {@code err} is a terminal. {@code answering} says whether {@code in} is one too. */
    public Console watching(boolean answering) {
        return new Console(in, out, err, rawErr, env, true, answering);
    }

    private static PrintWriter writer(OutputStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true) {
            @Override
            public void write(String text) {
                super.write(LineEnds.normalize(text));
            }

            @Override
            public void println() {
                write('\n');
                flush();
            }
        };
    }

    /** A writer to {@link #out()} for help texts. */
    public PrintWriter outWriter() {
        return writer(out);
    }

    /** Prints a line. Control characters are escaped, because a terminal would interpret any that came from a node. */
    public void println(String text) {
        print((TerminalOutput.visible(LineEnds.normalize(text)) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Prints bytes, which reach a file or a pipe unchanged.
     *
     * @throws UncheckedIOException if the write fails, for example because the pipe is closed
     */
    public void print(byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("Writing to standard output failed: " + e.getMessage(), e);
        }
    }

    /** Prints a one-line status message to stderr, apart from the command's result. */
    public void tell(String sentence) {
        err.println("kvorum: " + sentence.strip().replaceAll("\\s*\\R\\s*", " "));
        err.flush();
    }

    /** Overwrites the start of the terminal's current line. */
    public void overwriteLine(String text) {
        rawErr.print("\r" + TerminalOutput.visible(text));
        rawErr.flush();
    }

    /** Asks the user for confirmation. Call this only if {@link #answered} is true. */
    public boolean agrees(String question) {
        err.print(question + " [y/N] ");
        err.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException e) {
            return false;
        }
    }

    /** Prints a failure in one line. */
    public void error(String sentence, String code) {
        tell(TOKEN.matcher(sentence.strip()).replaceAll("***") + " (" + code + ")");
    }
}
