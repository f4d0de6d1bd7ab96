/** The routes that read, write and list keys. Start at {@code KeyRoutes}. */
package io.kvorum.http.keys;
