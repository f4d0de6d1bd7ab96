package io.kvorum.cli.bulk;

/** A run cannot continue, for example because the cluster keeps rejecting the same writes. */
public final class StoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;

    StoppedException(String code, String sentence) {
        super(sentence, null, false, false);
        this.code = code;
    }

    /** The code of the last failure. */
    public String code() {
        return code;
    }
}
