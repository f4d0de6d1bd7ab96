/**
 * Trains a node's class archive with sample calls on a throwaway cluster, so that later starts warm up sooner. The scripts in
 * {@code deploy} also run {@code ClassArchiver} from released jars, so its full name must not change.
 */
package io.kvorum.cli.warmup;
