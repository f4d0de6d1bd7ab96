/**
 * Resolving host names, for clients and nodes. Start at {@code AddressCache}.
 */
package io.kvorum.runtime.dns;
