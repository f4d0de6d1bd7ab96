/**
 * The auto-configuration of Kvorum for Spring Boot 3.5 and 4. It is compiled once, so a class that names a type of only one version, or of
 * an optional library, is loaded only under a condition on that type.
 *
 * <p>Each feature backs off if you define its bean: {@code Kvorum}, {@code SessionRepository},
 * {@code ReactiveSessionRepository}, {@code KvorumCacheManager}, {@code LockProvider} or {@code kvorumHealthIndicator}.
 *
 * <p>The client uses your Jackson mapper, preferring Jackson 3, or a {@code JsonCodec} bean. A
 * {@code KvorumBuilderCustomizer} bean sets options that have no property, and a {@code KvorumConnectionDetails} bean
 * overrides the endpoints, and the token and TLS if it supplies them. The client closes last, so
 * <code>&#64;PreDestroy</code> methods can use it.
 */
package io.kvorum.spring;
