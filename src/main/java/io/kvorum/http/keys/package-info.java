/** The routes that read, write and list keys. */
package io.kvorum.http.keys;
