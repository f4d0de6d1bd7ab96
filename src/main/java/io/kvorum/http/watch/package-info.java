/** Watches as server-sent events. */
package io.kvorum.http.watch;
