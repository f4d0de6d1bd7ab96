package io.kvorum.vertx.cluster;

/** Reads the numbers of stored documents, some of which were written by an application's mapper that quotes numbers. */
final class StoredNumbers {
    private StoredNumbers() {}

    static long read(Object stored) {
        return stored instanceof String quoted ? Long.parseLong(quoted) : ((Number) stored).longValue();
    }
}
