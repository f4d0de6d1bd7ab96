package io.kvorum.cluster;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.ConflictPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The conflict policies that the nodes of a cluster have stated. Neither policy is a safe guess: {@code lww} drops
 * siblings on all replicas, and {@code siblings} refuses every conditional write. Versions before 0.7.0 state none.
 */
public final class StatedConflicts {
    private final Map<String, ConflictPolicy> byNode;

    private StatedConflicts(Map<String, ConflictPolicy> byNode) {
        this.byNode = byNode;
    }

    /** What the members have stated in their attributes, which covers members that are down. */
    public static StatedConflicts of(Topology list) {
        Map<String, ConflictPolicy> byNode = new TreeMap<>();
        list.memberIds()
                .forEach(id -> byNode.computeIfAbsent(
                        id, member -> parse(list.attributesOf(member).get(MemberEntry.CONFLICTS))));
        return new StatedConflicts(byNode);
    }

    /** The policy with this name; null for any other text. */
    public static ConflictPolicy parse(String nameOrNull) {
        return Arrays.stream(ConflictPolicy.values())
                .filter(policy -> policy.configName().equals(nameOrNull))
                .findAny()
                .orElse(null);
    }

    /** Adds what a node states at present, which may be newer than its attribute. */
    public StatedConflicts with(String node, ConflictPolicy policy) {
        Map<String, ConflictPolicy> more = new TreeMap<>(byNode);
        more.put(node, policy);
        return new StatedConflicts(more);
    }

    /** The policy of all other nodes; empty if they differ, as during a rolling change, or have stated none. */
    private Optional<ConflictPolicy> agreedBeside(String node) {
        List<ConflictPolicy> policies = byNode.keySet().stream()
                .filter(id -> !id.equals(node))
                .map(byNode::get)
                .distinct()
                .toList();
        return policies.size() == 1 ? Optional.of(policies.get(0)) : Optional.empty();
    }

    /** The policy for an empty node without the setting: that of the others, or else the one it had before it lost its disk. */
    public Optional<ConflictPolicy> toAdopt(String node) {
        return agreedBeside(node).or(() -> Optional.ofNullable(byNode.get(node)));
    }

    /** The policy for a node with records but without the setting: the one that it stated, or else that of the others. */
    public Optional<ConflictPolicy> toResume(String node) {
        return Optional.ofNullable(byNode.get(node)).or(() -> agreedBeside(node));
    }

    /** Refuses, with MEMBER_CONFLICT, a newcomer that differs from members that agree. */
    public void requireFit(String newcomer, ConflictPolicy policyOrNull) {
        ConflictPolicy agreed = agreedBeside(newcomer).orElse(null);
        if (agreed != null && policyOrNull != null && agreed != policyOrNull) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    "The cluster has conflicts=" + agreed.configName() + ", but " + newcomer
                            + " has conflicts=" + policyOrNull.configName()
                            + ". All members must resolve concurrent writes in the same way. Restart "
                            + newcomer + " with \"--set conflicts=" + agreed.configName() + "\"");
        }
    }
}
