/** A request and its answer as every route sees them, with the parsers that routes share. */
package io.kvorum.http.exchange;
