/** A request and its response as every route sees them, with the parsers that routes share. */
package io.kvorum.http.exchange;
