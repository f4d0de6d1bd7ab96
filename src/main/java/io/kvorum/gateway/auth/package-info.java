/**
 * Authentication: {@link io.kvorum.gateway.auth.Authenticator} identifies a caller from the node's account and key
 * files.
 */
package io.kvorum.gateway.auth;
