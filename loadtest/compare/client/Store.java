import java.util.concurrent.CompletionStage;

/** A store as one of its clients sees it. */
interface Store extends AutoCloseable {
    enum Op {
        GET,
        PUT,
        /** A PUT on the condition that the key is absent. */
        CREATE,
        /** A PUT on the condition that the key has a value. */
        REPLACE,
        ADD,
        /** An add to the one key that all such calls share. */
        ADD_TO_ONE,
        DELETE
    }

    /** Ends by a deadline. Also fails when a GET finds nothing, or a condition does not hold. */
    CompletionStage<?> call(Op op, String key, String value);

    @Override
    void close();

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
