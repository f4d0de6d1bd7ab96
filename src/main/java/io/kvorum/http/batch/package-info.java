/** Many reads and writes in one request: {@code POST /kv}. */
package io.kvorum.http.batch;
