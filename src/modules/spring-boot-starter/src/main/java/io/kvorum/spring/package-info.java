/**
 * The auto-configuration of Kvorum for Spring Boot 3.5 and 4. It is compiled once, so a class that names a type of only
 * one version, or of an optional library, is loaded only under a condition on that type.
 *
 * <p>Start at {@code KvorumAutoConfiguration}, and see {@code develop/spring.md} in the manual.
 */
package io.kvorum.spring;
