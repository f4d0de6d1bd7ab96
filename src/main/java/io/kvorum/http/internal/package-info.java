/** The routes under {@code /internal}, by which nodes call each other. */
package io.kvorum.http.internal;
