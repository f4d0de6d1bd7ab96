/**
 * Loads certificates and keys from PEM, validates them, and reloads them while the node runs. Start at
 * {@code NodeCertificates}.
 *
 * <p>Package rule: handles no connections; key material never appears in messages.
 */
package io.kvorum.tls;
