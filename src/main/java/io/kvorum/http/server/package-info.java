/** Sockets and their costs: connections, request bodies and idle clients. Nothing here knows about routes. */
package io.kvorum.http.server;
