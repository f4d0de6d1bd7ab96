/**
 * Stores Spring Session's HTTP sessions in Kvorum. Both repositories are thin layers over {@code SessionStore}, and
 * {@code SessionTracker} produces the events. The manual's {@code internals/sessions.md} explains the design.
 */
package io.kvorum.spring.session;
