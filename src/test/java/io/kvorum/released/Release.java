package io.kvorum.released;

import java.nio.file.Path;

/** The released builds. Today's source cannot make their jars, so whoever runs the tests says where these are. */
public enum Release {
    VERSION_0_1("91de7ba", "0.1.0", 1),
    VERSION_0_2("4588799", "0.2.0", 4),
    VERSION_0_3("950d0d0", "0.3.0", 5),
    VERSION_0_4("69a770a", "0.4.0", 5),
    VERSION_0_5("dd0e708", "0.5.0", 6),
    VERSION_0_6("c56ca48", "0.6.0", 7),
    VERSION_0_7("26fd858", "0.7.0", 7),
    VERSION_0_8("c0eba14", "0.8.0", 7),
    VERSION_0_9("cb23314", "0.9.0", 8),
    VERSION_0_10("71b25d8", "0.10.0", 8),
    VERSION_0_11("4bd94df", "0.11.0", 9);

    /** The only release that runs beside this build. Of the others, only the stored files matter. */
    public static final Release LAST = values()[values().length - 1];

    private static final String PROPERTY = "kvorum.released.jars";

    /** What to do when the jars are not given. */
    public static final String HOW =
            "Name the directory with the kvorum-<commit>.jar of the last release: -D" + PROPERTY + "=<directory>";

    private final String commit;
    private final String version;
    private final int level;

    Release(String commit, String version, int level) {
        this.commit = commit;
        this.version = version;
        this.level = level;
    }

    public static boolean areJarsGiven() {
        return System.getProperty(PROPERTY) != null;
    }

    String version() {
        return version;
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
        return level;
    }

    public boolean knowsConditions() {
        return level() >= 4;
    }

    /** Level 5 brought moves, the promise floor, watches, directories, add and take. */
    boolean knowsLevel5() {
        return level() >= 5;
    }

    /** Level 6 brought writes with ids, the purge horizon, and incarnations that advance while a node runs. */
    boolean knowsLevel6() {
        return level() >= 6;
    }

    /** Level 7 brought scheduled backups that name the version of each key, and may be compressed. */
    public boolean knowsLevel7() {
        return level() >= 7;
    }

    boolean hasDiskEngine() {
        return compareTo(VERSION_0_4) >= 0;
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
