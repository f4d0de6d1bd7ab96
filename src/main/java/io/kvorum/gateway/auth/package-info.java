/**
 * Authentication: {@link io.kvorum.gateway.auth.Authenticator} identifies a caller from the node's account and key
 * files.
 *
 * @see <a href="../../../../../../docs/operate/security.md">src/docs/operate/security.md</a>
 */
package io.kvorum.gateway.auth;
