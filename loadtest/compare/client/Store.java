import java.time.Duration;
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
        DELETE,
        CREATE_TTL,
        /** A PUT on the condition that the key is as this client wrote it last. The first one creates the key. */
        CAS_TTL,
        ADD_TTL
    }

    /** Ends by a deadline. Also fails when a GET finds nothing, or a condition does not hold. */
    CompletionStage<?> call(Op op, String key, String value);

    /** The same for the operations that have a TTL. */
    default CompletionStage<?> call(Op op, String key, String value, Duration ttl) {
        throw new UnsupportedOperationException(op.name());
    }

    @Override
    void close();

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
