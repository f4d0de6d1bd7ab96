/** Sockets and what they cost: connections, bodies, clients that fall silent. Nothing here knows a route. */
package io.kvorum.http.server;
