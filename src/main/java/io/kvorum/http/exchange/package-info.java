/** {@code Exchange}, which is a route's view of a request and its response, and the parsers that routes share. */
package io.kvorum.http.exchange;
