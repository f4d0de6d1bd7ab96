package io.kvorum.cli.backupfile;

/** The cluster that a backup was taken from. Both fields are null where it is unknown, as with commands and nodes before 0.5.0. */
public record Origin(String name, String id) {
    public static final Origin UNKNOWN = new Origin(null, null);

    /** {@link #UNKNOWN} unless both are given: a name alone does not identify a cluster. */
    public static Origin of(String name, String id) {
        return name == null || id == null ? UNKNOWN : new Origin(name, id);
    }

    public boolean isKnown() {
        return id != null;
    }
}
