/**
 * The disk reserve, and the guards that refuse writes which the log or the table could not take. Start at
 * {@code SpaceGuard}.
 */
package io.kvorum.storage.space;
