package io.kvorum.cli.command;

import io.kvorum.cli.bulk.StoppedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Turns errors from file I/O and bulk runs into command failures. */
public final class FileFailures {
    private FileFailures() {}

    /** Something that reads or writes a file. */
    public interface Work {
        void run() throws IOException;
    }

    /**
     * Runs the work, and names the action and the file in any I/O error.
     *
     * @param doing the action, such as {@code Reading}
     */
    public static void named(String doing, String file, Work work) {
        try {
            work.run();
        } catch (StoppedException e) {
            int exit =
                    FailureCode.fromCode(e.code()).map(FailureCode::exitStatus).orElse(Exit.ERROR);
            throw new CliException(exit, e.code(), e.getMessage());
        } catch (NoSuchFileException e) {
            throw failure(doing, file, "no such file or directory");
        } catch (NotDirectoryException e) {
            throw failure(doing, file, "not a directory");
        } catch (AccessDeniedException e) {
            throw failure(doing, file, "permission denied");
        } catch (InvalidPathException | IOException e) {
            throw failure(doing, file, e.getMessage());
        }
    }

    private static CliException failure(String doing, String file, String why) {
        return new CliException(Exit.ERROR, "error", doing + " " + file + " failed: " + why);
    }
}
