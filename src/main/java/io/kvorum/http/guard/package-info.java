/** Who gets in over HTTP. {@link io.kvorum.http.guard.Guard} sees every request before its route does. */
package io.kvorum.http.guard;
