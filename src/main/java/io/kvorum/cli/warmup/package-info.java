/**
 * Keeps an application's calls away from cold code. One run of sample calls, on a throwaway cluster, both warms up a restarted node's JVM
 * and trains the class archive.
 */
package io.kvorum.cli.warmup;
