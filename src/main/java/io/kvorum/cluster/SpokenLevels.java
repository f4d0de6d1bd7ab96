package io.kvorum.cluster;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The levels that a node reports in every call: {@code build=2,speaks=2,requires=2,uses=1}. They are plain numbers
 * here, because the other node may know levels that this build does not. {@link Levels} explains how they rise.
 *
 * @param build the highest level that the node's build knows
 * @param speaks the highest level that the node is ready for: that of its build, or less if a setting limits it
 * @param requires the node admits no new member that speaks less than this level
 * @param uses the level whose formats the node writes and sends
 */
public record SpokenLevels(int build, int speaks, int requires, int uses) {
    private static final Pattern TEXT =
            Pattern.compile("build=(\\d{1,6}),speaks=(\\d{1,6}),requires=(\\d{1,6}),uses=(\\d{1,6})(,.*)?");

    /** The levels of a node that reports none. */
    static final SpokenLevels SILENCE = new SpokenLevels(1, 1, 1, 1);

    /**
     * Parses another node's report, ignoring fields that later builds append.
     *
     * @param textOrNull null if the node sent no report
     */
    public static SpokenLevels parse(String textOrNull) {
        Matcher told = TEXT.matcher(textOrNull == null ? "" : textOrNull);
        return told.matches()
                ? new SpokenLevels(number(told, 1), number(told, 2), number(told, 3), number(told, 4))
                : SILENCE;
    }

    private static int number(Matcher told, int group) {
        return Integer.parseInt(told.group(group));
    }

    /**
     * The error message for a node whose level is too low for the cluster, including what to do about it.
     *
     * @param min the level that the node would have to speak
     * @param version a version of Kvorum that speaks that level
     */
    public String tooLittle(String node, int min, String version) {
        return "This cluster requires protocol level " + min + ", but " + node
                + (build < min
                        ? " supports only level " + speaks + ". Upgrade " + node + " to version " + version
                                + " or later"
                        : " is limited to level " + speaks + ". Remove the cluster.maxLevel setting on " + node);
    }

    @Override
    public String toString() {
        return "build=" + build + ",speaks=" + speaks + ",requires=" + requires + ",uses=" + uses;
    }
}
