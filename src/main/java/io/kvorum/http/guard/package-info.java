/** Access control for HTTP. {@link io.kvorum.http.guard.Guard} checks every request before it reaches its route. */
package io.kvorum.http.guard;
