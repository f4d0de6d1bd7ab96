package io.kvorum.cluster;

/** One exclusion of a member, under which the others purge without it; see {@link Exclusions}. */
public record Exclusion(String node, long number) {}
