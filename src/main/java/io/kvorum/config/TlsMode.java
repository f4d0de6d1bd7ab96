package io.kvorum.config;

/** Whether the node's port speaks TLS. */
public enum TlsMode {
    /** Plain HTTP only. */
    OFF,
    /** Both, for the time in which a cluster and its clients change over. */
    OPTIONAL,
    /** TLS only, but for the probes. */
    REQUIRED
}
