/** Concurrency tests for state that one event loop writes and other threads read across packages. */
package io.kvorum.threads;
