/**
 * Authentication: {@link io.kvorum.gateway.auth.Authenticator} identifies a caller from the node's account and key
 * files.
 *
 * <h2>Failed logins</h2>
 *
 * <p>After ten bad tokens from one address or IPv6 /64, each rejection is delayed by a further 50 ms. From the
 * thirtieth, it takes a second and returns 429 {@code too_many_failed_logins}. One failure is forgiven every five
 * seconds. Expired and not-yet-valid JWTs do not count, so clients can renew promptly.
 *
 * <p>Valid tokens are not delayed, even behind the same proxy. The exception is an address sending over ten forged JWTs
 * a second, which gets 429 for any JWT that the node has not seen before.
 */
package io.kvorum.gateway.auth;
