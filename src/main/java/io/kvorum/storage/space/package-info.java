/** Keeps disk space in reserve, and refuses writes that the log or the table could not take. Begin at {@code SpaceGuard}. */
package io.kvorum.storage.space;
