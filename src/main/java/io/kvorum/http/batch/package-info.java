/** The batch route, {@code POST /kv}, which runs many reads and writes in one request. */
package io.kvorum.http.batch;
