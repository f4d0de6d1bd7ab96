package io.kvorum.config;

/** Whether the node's port speaks TLS. */
public enum TlsMode {
    /** Plain HTTP only. */
    OFF,
    /** Both TLS and plain HTTP, while a cluster and its clients migrate. */
    OPTIONAL,
    /** TLS only, except for health probes. */
    REQUIRED
}
