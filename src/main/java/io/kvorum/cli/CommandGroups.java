package io.kvorum.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The headings under which {@code kvorum --help} lists the commands. A command that is in no group is not listed. */
final class CommandGroups {
    private static final int INDENT = 2;
    private static final int NAME_WIDTH = 14;

    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Key commands",
                    List.of("put", "get", "delete", "expire", "add", "rate-limit", "take", "list", "count", "usage")),
            new Group("Coordination commands", List.of("watch", "lock")),
            new Group("Backup and transfer commands", List.of("backup", "restore", "backups", "export", "import")),
            new Group("Administration commands", List.of("server", "cluster", "health", "explain", "token")),
            new Group("Other commands", List.of("version", "completion", "help")));

    private CommandGroups() {}

    /** Replaces the flat list of commands in the help of the top-level command. */
    static void applyTo(CommandLine root) {
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    }

    private static String render(Help help) {
        Map<String, CommandLine> commands = help.commandSpec().subcommands();
        int width = help.commandSpec().usageMessage().width();
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            // Fixed columns, so that the summaries of all groups line up.
            TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(NAME_WIDTH, INDENT, Overflow.SPAN),
                    new Column(width - NAME_WIDTH, 0, Overflow.WRAP));
            group.commands().stream()
                    .filter(commands::containsKey)
                    .forEach(name -> table.addRowValues(name, summary(commands.get(name))));
            if (table.rowCount() > 0) {
                text.append(help.createHeading("%n" + group.heading() + ":%n")).append(table);
            }
        }
        return text.toString();
    }

    private static String summary(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        return usage.header().length > 0 ? usage.header()[0] : usage.description()[0];
    }
}
