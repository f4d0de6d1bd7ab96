/**
 * Rebuilds a store from its snapshot and log at startup, and salvages a damaged directory. Start at {@code Recovery}.
 *
 * <p>Three techniques keep startup fast:
 *
 * <ul>
 *   <li>Simple records are packed directly from file bytes, without creating objects ({@code FastLine},
 *       {@code RecordLine}).
 *   <li>The store reuses the snapshot's hash seed, so records load in cache-friendly table order.
 *   <li>{@code deploy/jvm.options} prevents inlining of hot recovery methods, which would otherwise be compiled twice.
 * </ul>
 */
package io.kvorum.storage.recovery;
