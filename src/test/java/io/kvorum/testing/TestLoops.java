package io.kvorum.testing;

/** Chooses the number of event loops for each test node, so that clusters cover both threading modes. */
public final class TestLoops {
    private TestLoops() {}

    /** Returns 3 for even-numbered nodes and 1 for the others, unless {@code -Dkvorum.loops} overrides it for all. */
    public static int of(String nodeId) {
        return Integer.getInteger("kvorum.loops", nodeId.matches(".*[02468]") ? 3 : 1);
    }

    /** Returns the node's number of event loops as a setting, in the syntax of {@code --set}. */
    public static String setting(String nodeId) {
        return "node.eventLoops=" + of(nodeId);
    }
}
