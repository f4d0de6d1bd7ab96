package io.kvorum.cli.terminal;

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
 * What a command sees of the process: its streams, always UTF-8 whatever the locale, and its environment.
 *
 * @param out bytes, because a value is bytes
 * @param err shows control characters as text
 * @param rawErr the same stream, for the carriage return of a progress bar
 * @param watched whether {@code err} is a terminal, so that a line may be written over
 * @param answered whether {@code in} is one too, so that somebody can answer a question
 */
public record Console(
        InputStream in,
        OutputStream out,
        PrintWriter err,
        PrintWriter rawErr,
        Map<String, String> env,
        boolean watched,
        boolean answered) {
    /** One of ours or a JWT, typed where a name or a path belongs. */
    private static final Pattern TOKEN = Pattern.compile("kvt_[\\w-]{43}|\\beyJ[\\w-]++\\.eyJ[\\w-]++\\.[\\w-]++");

    public Console {
        env = Map.copyOf(env);
    }

    public static Console of(InputStream in, OutputStream out, OutputStream err, Map<String, String> env) {
        return new Console(in, out, writer(new TerminalOutput(err)), writer(err), env, false, false);
    }

    /** The same, with a terminal behind {@code err}, and behind {@code in} when somebody can answer there. */
    public Console watching(boolean answering) {
        return new Console(in, out, err, rawErr, env, true, answering);
    }

    private static PrintWriter writer(OutputStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }

    /** A writer to {@link #out()} for help texts. */
    public PrintWriter outWriter() {
        return writer(out);
    }

    /** Prints text and a line end. What a node said stays text: a terminal would obey control characters in it. */
    public void println(String text) {
        print((TerminalOutput.visible(text) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Prints bytes, which reach a file or a pipe as they are.
     *
     * @throws UncheckedIOException when nobody reads any more
     */
    public void print(byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("Writing to standard output failed: " + e.getMessage(), e);
        }
    }

    /** Tells a person how a long command gets on, in one line that is no part of its result. */
    public void tell(String sentence) {
        err.println("kvorum: " + sentence.strip().replaceAll("\\s*\\R\\s*", " "));
        err.flush();
    }

    /** Writes over the beginning of the last line of a terminal. */
    public void overwriteLine(String text) {
        rawErr.print("\r" + TerminalOutput.visible(text));
        rawErr.flush();
    }

    /** Whether a person says yes. Nobody does where {@link #answered} is false. */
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
