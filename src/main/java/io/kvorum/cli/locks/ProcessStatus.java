package io.kvorum.cli.locks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Process details that Linux provides and Java does not. On other systems, and for a process that is gone, they are {@link #UNKNOWN}.
 *
 * @param zombie whether the process has exited but has not been reaped
 * @param ignored a bit mask of the ignored signals, with signal 1 in the lowest bit
 */
record ProcessStatus(boolean zombie, long group, long session, long ignored) {
    static final ProcessStatus UNKNOWN = new ProcessStatus(false, 0, 0, 0);

    static final int SIGHUP = 1;
    static final int SIGINT = 2;
    static final int SIGQUIT = 3;

    static ProcessStatus of(ProcessHandle process) {
        String stat = read(process, "stat");
        // The name of the program comes before these fields, in parentheses, and may hold any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length < 31) {
            return UNKNOWN;
        }
        // A process whose main thread has exited shows as a zombie, even while its other threads are running.
        boolean zombie = fields[0].equals("Z") && Long.parseLong(fields[17]) <= 1;
        return new ProcessStatus(
                zombie, Long.parseLong(fields[2]), Long.parseLong(fields[3]), Long.parseUnsignedLong(fields[30]));
    }

    /** Whether a process was started with this {@code NAME=value}. False when that cannot be seen, as for other users. */
    static boolean hasVariable(ProcessHandle process, String assignment) {
        return read(process, "environ").contains(assignment);
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), ISO_8859_1);
        } catch (IOException goneOrHidden) {
            return "";
        }
    }

    boolean ignores(int signal) {
        return (ignored >>> (signal - 1) & 1) != 0;
    }
}
