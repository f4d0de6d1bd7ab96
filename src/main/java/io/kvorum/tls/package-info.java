/**
 * Certificates and keys: read from PEM, judged, and renewed while the node runs.
 *
 * <p>Package rule: it knows no connection, and no message holds any part of a key.
 */
package io.kvorum.tls;
