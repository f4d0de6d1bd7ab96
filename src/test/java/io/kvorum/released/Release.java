package io.kvorum.released;

import io.kvorum.version.Level;
import java.nio.file.Path;

/** The released builds. Today's source cannot make their jars, so whoever runs the tests says where these are. */
public enum Release {
    VERSION_0_1("91de7ba", Level.RELEASED),
    VERSION_0_2("4588799", Level.CONDITIONAL_WRITES);

    private static final String PROPERTY = "kvorum.released.jars";

    /** What to do when the jars are not given. */
    public static final String HOW =
            "Name the directory with a kvorum-<commit>.jar of each released build: -D" + PROPERTY + "=<directory>";

    private final String commit;
    private final Level level;

    Release(String commit, Level level) {
        this.commit = commit;
        this.level = level;
    }

    public static boolean areJarsGiven() {
        return System.getProperty(PROPERTY) != null;
    }

    public Path jar() {
        if (!areJarsGiven()) {
            throw new IllegalStateException(HOW);
        }
        return Path.of(System.getProperty(PROPERTY), "kvorum-" + commit + ".jar")
                .toAbsolutePath();
    }

    /** Where the files are that it wrote. Nobody changes them. */
    public Path files() {
        return Forms.DIRECTORY.resolve(commit);
    }

    /** Whether its files are to be written now, as {@code -Dkvorum.released.write=<commit>} asks. */
    public boolean isToWrite() {
        return commit.equals(System.getProperty("kvorum.released.write"));
    }

    /** The highest that it knows. */
    public int level() {
        return level.number();
    }

    public boolean knowsConditions() {
        return level() >= Level.CONDITIONAL_WRITES.number();
    }

    /** Those that ask most of it. */
    SampleKeys keys() {
        return knowsConditions() ? new LwwKeys() : new SiblingKeys();
    }

    @Override
    public String toString() {
        return commit;
    }
}
