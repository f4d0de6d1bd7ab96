package io.kvorum.runtime;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.util.List;

/**
 * Classifies disk errors by their message, because the JDK provides only the system's localized text. Create this in advance: the messages
 * cannot be looked up once the process is out of descriptors.
 */
public final class DiskErrors {
    // errno(3) of Linux.
    private static final int EINVAL = 22;
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    private static final int ENOSPC = 28;
    private static final int ENOSYS = 38;
    private static final int ENOTSUP = 95;
    private static final int EDQUOT = 122;

    private final List<String> full = List.of(
            sentence(ENOSPC, "No space left on device"), sentence(EDQUOT, "quota exceeded"), "not enough space");
    private final List<String> noDescriptor =
            List.of(sentence(EMFILE, "Too many open files"), sentence(ENFILE, "Too many open files in system"));

    private final List<String> unsupported = List.of(
            sentence(EINVAL, "Invalid argument"),
            sentence(ENOSYS, "Function not implemented"),
            sentence(ENOTSUP, "Operation not supported"));

    /** Whether the disk is full or the user's disk quota is exceeded. */
    public boolean isFull(IOException e) {
        return speaksOf(full, e);
    }

    /** Whether a file could not be opened because too many are open. */
    public boolean isNoDescriptor(IOException e) {
        return speaksOf(noDescriptor, e);
    }

    /** Whether the file system does not support the operation. */
    boolean isUnsupported(IOException e) {
        return speaksOf(unsupported, e);
    }

    private static boolean speaksOf(List<String> sentences, IOException e) {
        String message = String.valueOf(e.getMessage());
        return sentences.stream().anyMatch(message::contains);
    }

    /** The system's localized message for an errno, obtained through the native transport. Falls back to English without that transport. */
    private static String sentence(int errno, String english) {
        if (!Epoll.isAvailable()) {
            return english;
        }
        String message = Errors.newIOException("", -errno).getMessage();
        return message.substring(message.indexOf(": ") + 2);
    }
}
