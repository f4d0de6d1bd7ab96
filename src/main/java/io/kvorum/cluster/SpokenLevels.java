package io.kvorum.cluster;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node tells of levels with every call: {@code build=2,speaks=2,requires=2,uses=1}. Levels are numbers here, for a
 * node may know more of them than this one.
 *
 * @param build the highest level that its build knows
 * @param speaks the highest that it is ready for: that of its build, or less where its setting holds it back
 * @param requires it takes no node into the cluster that speaks less
 * @param uses it writes and sends the forms of this level
 */
public record SpokenLevels(int build, int speaks, int requires, int uses) {
    private static final Pattern TEXT =
            Pattern.compile("build=(\\d{1,6}),speaks=(\\d{1,6}),requires=(\\d{1,6}),uses=(\\d{1,6})(,.*)?");

    /** What a node means that says nothing: the first released build knows no levels. */
    static final SpokenLevels SILENCE = new SpokenLevels(1, 1, 1, 1);

    /**
     * Reads what another node told. Later builds may add to it.
     *
     * @param textOrNull null when it told nothing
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
     * What to do about a node that speaks too little to be among the others, as a sentence.
     *
     * @param least what it would have to speak
     * @param version one that does
     */
    public String tooLittle(String node, int least, String version) {
        return "This cluster requires protocol level " + least + ", but " + node
                + (build < least
                        ? " supports only level " + speaks + ". Upgrade " + node + " to version " + version
                                + " or later"
                        : " is limited to level " + speaks + ". Remove the cluster.maxLevel setting on " + node);
    }

    @Override
    public String toString() {
        return "build=" + build + ",speaks=" + speaks + ",requires=" + requires + ",uses=" + uses;
    }
}
