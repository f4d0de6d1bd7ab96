/**
 * Resolving host names, for clients and nodes. Begin at {@code AddressCache}.
 */
package io.kvorum.runtime.dns;
