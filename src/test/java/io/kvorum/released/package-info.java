/**
 * Compatibility with released builds: file and wire formats, data directories, and mixed clusters. Start at
 * {@code Release}. A failure here means that an upgrade could cut users off from their data.
 */
package io.kvorum.released;
