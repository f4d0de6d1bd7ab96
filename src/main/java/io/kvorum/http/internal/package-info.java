/** The routes under {@code /internal}, by which nodes call each other. Start at {@code InternalRoutes}. */
package io.kvorum.http.internal;
