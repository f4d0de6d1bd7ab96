package io.kvorum.testing;

/** How many event loops a real node has in a test. */
public final class TestLoops {
    private TestLoops() {}

    /** {@code -Dkvorum.loops} for all nodes. Without it clusters are mixed: nodes with an even number have three, the others one. */
    public static int of(String nodeId) {
        return Integer.getInteger("kvorum.loops", nodeId.matches(".*[02468]") ? 3 : 1);
    }

    /** The same as a setting, as {@code --set} takes it. */
    public static String setting(String nodeId) {
        return "node.eventLoops=" + of(nodeId);
    }
}
