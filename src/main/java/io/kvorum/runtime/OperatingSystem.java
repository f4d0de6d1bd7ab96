package io.kvorum.runtime;

import java.io.File;

/** The system that this JVM runs on. */
public final class OperatingSystem {
    private OperatingSystem() {}

    public static boolean isWindows() {
        return File.separatorChar == '\\';
    }
}
