/**
 * The production implementations of the ports, such as {@code SystemClock}, {@code SecureEntropy}, {@code FileDisk} and
 * {@code DiskThread}.
 *
 * <p>Package rule: makes no decisions; time, randomness and files reach the core only through this package.
 */
package io.kvorum.runtime;
