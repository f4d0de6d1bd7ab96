package io.kvorum.vertx.cluster;

/** Up to 0.7.0, members wrote their documents with the application's mapper, which may have quoted the numbers. */
final class StoredNumbers {
    private StoredNumbers() {}

    static long read(Object stored) {
        return stored instanceof String quoted ? Long.parseLong(quoted) : ((Number) stored).longValue();
    }
}
